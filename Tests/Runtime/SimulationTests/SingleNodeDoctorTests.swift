import TernBackup
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

/// The doctor and the readiness probe of a node without a quorum.
@Suite struct SingleNodeDoctorTests {
  private let world = World(seed: 1)
  private let node: SimulatedNode

  init() throws {
    let configuration = try Configuration.parse("dir /data\nsave ''\nappendonly yes".utf8, environment: .init())
    node = SimulatedNode(world, host: 0, name: "alone", configuration: configuration)
    world.processes.append(node)
    world.restart(0)
    world.run(for: 500)
  }

  private var diagnosis: String { node.core?.status.diagnosis.joined(separator: "\n") ?? "" }

  @Test func `it is safe only with a synced log and a backup that works`() throws {
    let core = try #require(node.core)
    #expect(diagnosis.hasPrefix("AT RISK: this node has no backup"))
    core.startBackup(restorePoint: nil, clock: { [now = node.now] in now })
    #expect(diagnosis.hasPrefix("AT RISK: this node has not finished the first snapshot"))
    core.backup.status.isCurrent = true
    #expect(diagnosis.hasPrefix("SAFE"))
    #expect(Terminal(world, to: node)("CONFIG SET appendfsync everysec") == "OK")
    #expect(diagnosis.hasPrefix("AT RISK: this node acknowledges writes before they are on its disk"))
  }

  @Test func `a full disk is named before a write fails, and then makes the node unready`() {
    let terminal = Terminal(world, to: node)
    world.fillDisk(of: node, true)
    world.run(for: 3000)
    #expect(diagnosis.hasPrefix("AT RISK: this node has a full disk"))
    #expect(terminal("SET k " + String(repeating: "x", count: 100_000)).hasPrefix("-UNCERTAIN the disk"))
    #expect(diagnosis.hasPrefix("DOWN: this node takes no writes, because it cannot write to its disk"))
    #expect(terminal("TERN READY").hasPrefix("-NOTREADY this node cannot write to its disk"))
    world.fillDisk(of: node, false)
    world.run(for: 3000)
    #expect(terminal("TERN READY") == "OK")
    #expect(!diagnosis.contains("full disk"))
  }

  @Test func `a node whose directory is deleted takes no writes`() {
    world.deleteDirectory(of: node)
    world.run(for: 3000)
    #expect(diagnosis.hasPrefix("DOWN: this node takes no writes, because it has lost appendonly.aof.manifest"))
    #expect(Terminal(world, to: node)("SET k v").hasPrefix("-MISCONF This node has lost"))
  }

  @Test func `a node without memory is down, but stays ready for reads and deletions`() {
    let terminal = Terminal(world, to: node)
    #expect(terminal.pipeline("SET k v", "CONFIG SET maxmemory 1") == ["OK", "OK"])
    world.run(for: 300)
    #expect(diagnosis.hasPrefix("DOWN: this node takes no writes, because it is out of memory"))
    #expect(terminal("TERN READY") == "OK")
  }
}
