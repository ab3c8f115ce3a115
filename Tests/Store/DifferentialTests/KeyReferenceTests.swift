import TernEngine
import TernNode
import Testing

/// ACL rules, client tracking and the expiry of keys in other databases rely on the keys that are found in a command's
/// arguments. A key that a command uses without being found would be open to every user.
///
/// Two nodes get the same random commands. One has all keys, the other only those found in the command. Their replies
/// must agree.
struct KeyReferenceTests {
  private static let client = 1
  /// Random results, or other databases.
  private static let leftOut: Set<String> = [
    "spop", "srandmember", "hrandfield", "zrandmember", "move", "migrate", "object", "memory", "dump",
  ]

  private func targets(_ node: NodeUnderTest) -> [CommandWriter.Target] {
    node.core.engine.table.records.compactMap { record in
      let spec = record.spec
      guard !record.hasSubcommands, !spec.keys.isEmpty, spec.group != .transactions, spec.group != .scripting else {
        return nil
      }
      let parent = record.fullName.split(separator: "|").first.map(String.init) ?? ""
      guard !Self.leftOut.contains(parent) else { return nil }
      if case .skip = ReplyRule.table[record.fullName] ?? ReplyRule.table[parent] ?? .exact { return nil }
      return CommandWriter.Target(
        spec: spec, name: record.fullName, group: parent.hasPrefix("x") ? .stream : spec.group)
    }
  }

  private func keys(_ node: NodeUnderTest) -> Set<[UInt8]> {
    Set((node.value([Array("KEYS".utf8), Array("*".utf8)]).elements ?? []).compactMap(\.bytes))
  }

  private func found(_ node: NodeUnderTest, _ words: [[UInt8]]) -> Set<[UInt8]> {
    let names = node.value(["COMMAND", "GETKEYS"].map { Array($0.utf8) } + words)
    return Set((names.elements ?? []).compactMap(\.bytes))
  }

  /// The keys that SORT reads by its patterns are checked by `mayAccessEveryKey`, and COPY may name another database.
  private func namesMore(_ step: Step) -> Bool {
    let options = (1..<step.words.count).map { step.word($0) }
    return step.name.hasPrefix("sort")
      ? options.contains("by") || options.contains("get") : step.name == "copy" && options.contains("db")
  }

  private func copy(_ names: Set<[UInt8]>, _ from: NodeUnderTest, _ to: NodeUnderTest) {
    _ = to.ask("FLUSHALL")
    for name in names {
      guard let payload = from.value([Array("DUMP".utf8), name]).bytes else { continue }
      let deadline = from.value([Array("PEXPIRETIME".utf8), name]).integerValue ?? -1
      let reply = to.ask([
        Array("RESTORE".utf8), name, Array("\(max(0, deadline))".utf8), payload, Array("ABSTTL".utf8),
      ])
      #expect(reply == Array("+OK\r\n".utf8))
    }
  }

  /// Ends the wait of a command that blocks on both nodes.
  private func unblock(_ nodes: [NodeUnderTest]) {
    for node in nodes where node.isBlocked(Self.client) {
      _ = node.ask("CLIENT", "UNBLOCK", "\(node.session(Self.client)?.id ?? 0)")
    }
  }

  @Test(arguments: 1...12 as ClosedRange<UInt64>)
  func `the reply to a command depends only on the keys that are found in it`(seed: UInt64) throws {
    let whole = try NodeUnderTest(seed: seed)
    let part = try NodeUnderTest(seed: seed)
    let targets = targets(whole)
    #expect(targets.count > 100)
    var writer = CommandWriter(random: SplitMix64(seed: seed), payloads: [])
    var answered = 0
    for _ in 0..<600 {
      let step = Step(Self.client, writer.write(writer.pick(targets)))
      guard !namesMore(step), ReplyRule.reasonToLeaveOut(step) == nil else { continue }
      guard step.name != "xadd" || Runner.clockArgument(step) == nil else { continue }
      // No key may expire within a step.
      whole.fixedTime = NodeUnderTest.clock()
      part.fixedTime = whole.fixedTime
      let names = found(whole, step.words)
      copy(names, whole, part)
      let before = keys(whole)
      let theirs = part.send(Self.client, step.words)[Self.client]?.last ?? []
      let ours = whole.send(Self.client, step.words)[Self.client]?.last ?? []
      #expect(part.isBlocked(Self.client) == whole.isBlocked(Self.client), "\(step.line)")
      unblock([whole, part])
      let agree = ReplyComparison.agree(ReplyRule.of(step), step, theirs, ours)
      #expect(
        agree,
        "\(step.line)\nwith all keys: \(printable(ours))\nwith \(names.map { printable($0) }): \(printable(theirs))")
      #expect(
        keys(whole).symmetricDifference(before).isSubset(of: names),
        "\(step.line) made or removed a key that was not found")
      if !ReplyComparison.isError(ours) { answered += 1 }
    }
    #expect(answered > 200)
  }
}
