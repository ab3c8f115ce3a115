import TernEngine
import TernNode
import Testing

/// The same random Lua scripts for a node of ours and for the real redis-server 7.0: replies and data agree.
@Suite(.serialized) struct LuaScriptTests {
  @Test func `scripts in Lua get the replies and leave the data of redis-server`() throws {
    let real = try RealServer()
    let node = try NodeUnderTest(seed: 1)
    // The table's memory is the node's.
    let targets = withExtendedLifetime(node) {
      node.core.engine.table.records.map {
        CommandWriter.Target(spec: $0.spec, name: $0.fullName, group: $0.spec.group)
      }
    }
    for seed: UInt64 in 1...20 {
      var writer = LuaWriter(seed: seed, targets: targets)
      #expect(writer.targets.count == LuaWriter.commands.count)
      let script = writer.script(steps: 100)
      guard let mismatch = try Runner.run(script, on: real, seed: seed) else { continue }
      let small = try Shrinker { try Runner.run($0, on: real, seed: seed) != nil }.shrink(
        Script(Array(script.steps.prefix(mismatch.step + 1))))
      let again = try Runner.run(small, on: real, seed: seed) ?? mismatch
      Issue.record("\(again.report(small, seed: seed))")
      return
    }
  }
}
