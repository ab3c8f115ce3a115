import Testing

@testable import TernEngine

/// Removing entries with regard to consumer groups (Redis 8.2), and entries that XREADGROUP claims from other consumers
/// (8.4).
@Suite struct StreamReferenceTests {
  private func check(_ test: TestEngine, _ steps: [(String, String)], _ location: SourceLocation = #_sourceLocation) {
    for (line, reply) in steps { #expect(test.ask(line) == reply, "\(line)", sourceLocation: location) }
  }

  /// A stream with as many entries, 1-0 and on, and two groups that have been given the first ones.
  private func stream(_ count: Int, given: (g: Int, h: Int)) -> TestEngine {
    let test = TestEngine()
    for i in 1...count { test.ask("XADD s \(i)-0 f \(i)") }
    for (group, most) in [("g", given.g), ("h", given.h)] {
      test.ask("XGROUP CREATE s \(group) 0")
      if most > 0 { test.ask("XREADGROUP GROUP \(group) c COUNT \(most) STREAMS s >") }
    }
    _ = test.effects()
    return test
  }

  private func ids(_ test: TestEngine) -> [String] {
    test.send("XRANGE", "s", "-", "+").elements?.compactMap { $0.elements?[0].text } ?? []
  }
  private func pending(_ test: TestEngine, _ group: String) -> [String] {
    test.send("XPENDING", "s", group, "-", "+", "99").elements?.compactMap { $0.elements?[0].text } ?? []
  }

  @Test func `XDELEX keeps references, removes them, or skips referenced entries`() {
    let test = stream(5, given: (g: 4, h: 3))
    check(test, [("XDELEX s IDS 3 1-0 1-0 9-0", "[1, -1, -1]")])
    #expect(pending(test, "g") == ["1-0", "2-0", "3-0", "4-0"])
    check(
      test,
      [
        ("XDELEX s DELREF IDS 1 2-0", "[1]"), ("XDELEX s ACKED IDS 3 3-0 5-0 9-0", "[2, 2, 2]"),
        ("XACK s g 3-0 4-0", "2"),
      ])
    #expect(pending(test, "g") == ["1-0"] && pending(test, "h") == ["1-0", "3-0"])
    check(
      test, [("XDELEX s ACKED IDS 1 3-0", "[2]"), ("XACK s h 3-0", "1"), ("XDELEX s IDS 2 3-0 2-1 ACKED", "[1, -1]")])
    #expect(ids(test) == ["4-0", "5-0"])
    #expect(
      test.effects() == [
        "XDEL s 1-0", "MULTI", "XACK s g 2-0", "XACK s h 2-0", "XDEL s 2-0", "EXEC", "XACK s g 3-0 4-0", "XACK s h 3-0",
        "XDEL s 3-0",
      ])
  }

  @Test func `XACKDEL removes acknowledged entries`() {
    let test = stream(4, given: (g: 3, h: 4))
    check(
      test,
      [
        ("XACKDEL s g IDS 4 1-0 1-0 4-0 9-0", "[1, -1, -1, -1]"), ("XACKDEL s g ACKED IDS 1 2-0", "[2]"),
        ("XACKDEL s h ACKED IDS 1 2-0", "[1]"), ("XACKDEL s g DELREF IDS 1 3-0", "[1]"),
        ("XACKDEL s h IDS 1 1-0", "[1]"),
        ("XACKDEL s none IDS 2 1-0 2-0", "[-1, -1]"), ("XACKDEL none g IDS 1 1-0", "[-1]"),
      ])
    #expect(ids(test) == ["4-0"] && pending(test, "g") == [] && pending(test, "h") == ["4-0"])
  }

  @Test func `the ids must be as many as are announced`() {
    let test = stream(1, given: (g: 1, h: 0))
    test.ask("SET text 1")
    let mismatch = "ERR The `numids` parameter must match the number of arguments"
    check(
      test,
      [
        ("XDELEX s IDS 2 1-0", mismatch), ("XDELEX s IDS 1 1-0 2-0", "ERR syntax error"),
        ("XDELEX s KEEPREF ACKED IDS 1 1-0", "ERR syntax error"),
        ("XDELEX s FOO IDS 1 1-0", "ERR syntax error"), ("XDELEX s KEEPREF DELREF 1", "ERR syntax error"),
        ("XDELEX s IDS 0 1-0", "ERR Number of IDs must be a positive integer"),
        ("XDELEX s IDS x 1-0", "ERR Number of IDs must be a positive integer"),
        ("XDELEX s IDS 9223372036854775807 1-0", mismatch),
        ("XDELEX s IDS 1 x", "ERR Invalid stream ID specified as stream command argument"),
        ("XDELEX none IDS 1 x", "[-1]"),
        ("XDELEX text IDS 1 1-0", "WRONGTYPE Operation against a key holding the wrong kind of value"),
      ])
  }

  @Test func `a trim also removes references, or skips referenced entries`() {
    let dropping = stream(4, given: (g: 4, h: 2))
    check(dropping, [("XTRIM s MAXLEN 1 DELREF", "3")])
    #expect(pending(dropping, "g") == ["4-0"] && pending(dropping, "h") == [] && ids(dropping) == ["4-0"])
    #expect(dropping.effects() == ["MULTI", "XTRIM s MAXLEN = 1", "XACK s g 1-0 2-0 3-0", "XACK s h 1-0 2-0", "EXEC"])

    let sparing = stream(5, given: (g: 4, h: 4))
    check(sparing, [("XACK s g 2-0 3-0 4-0", "3"), ("XACK s h 1-0 2-0 3-0 4-0", "4"), ("XTRIM s ACKED MAXLEN 3", "2")])
    #expect(ids(sparing) == ["1-0", "4-0", "5-0"])
    check(
      sparing,
      [
        ("XADD s ACKED MAXLEN 1 6-0 f v", "6-0"), ("XTRIM s MINID 9 ACKED", "0"),
        ("XADD s DELREF MAXLEN = 1 7-0 f v", "7-0"),
      ])
    #expect(ids(sparing) == ["7-0"] && pending(sparing, "g") == [])
    check(
      sparing,
      [
        ("XTRIM s MAXLEN 1 ACKED DELREF", "ERR syntax error"),
        ("XADD s ACKED DELREF MAXLEN 1 8-0 f v", "ERR Invalid stream ID specified as stream command argument"),
      ])
    let replica = TestEngine()
    _ = replica.feed(sparing.engine.log.bytes(from: 0) ?? [])
    #expect(ids(replica) == ["7-0"] && replica.ask("XINFO GROUPS s") == sparing.ask("XINFO GROUPS s"))
  }

  // MARK: CLAIM

  @Test func `XREADGROUP with CLAIM claims entries of others, the longest idle first, and then reads new ones`() {
    let test = stream(4, given: (g: 0, h: 0))
    test.ask("XREADGROUP GROUP g a COUNT 1 STREAMS s >")
    test.now += 100
    test.ask("XREADGROUP GROUP g a COUNT 2 STREAMS s >")
    test.ask("XCLAIM s g a 0 3-0 TIME \(test.now - 500) JUSTID")
    test.now += 50
    _ = test.effects()
    check(
      test,
      [
        (
          "XREADGROUP GROUP g b CLAIM 100 STREAMS s >",
          "[[s, [[3-0, [f, 3], 550, 1], [1-0, [f, 1], 150, 1], [4-0, [f, 4], 0, 0]]]]"
        ),
        ("XREADGROUP GROUP g b CLAIM 100 STREAMS s >", "(nil)"), ("XPENDING s g", "[4, 1-0, 4-0, [[a, 1], [b, 3]]]"),
        ("XREADGROUP GROUP g c COUNT 1 CLAIM 0 STREAMS s >", "[[s, [[2-0, [f, 2], 50, 1]]]]"),
        ("XREADGROUP GROUP g b CLAIM 0 STREAMS s 0", "[[s, [[1-0, [f, 1]], [3-0, [f, 3]], [4-0, [f, 4]]]]]"),
        ("XDEL s 1-0", "1"), ("XADD s 5-0 f 5", "5-0"),
        (
          "XREADGROUP GROUP g d NOACK COUNT 3 CLAIM 0 STREAMS s >",
          "[[s, [[2-0, [f, 2], 0, 2], [3-0, [f, 3], 0, 3], [4-0, [f, 4], 0, 2]]]]"
        ),
        ("XREADGROUP GROUP g d NOACK COUNT 4 CLAIM 1 STREAMS s >", "[[s, [[5-0, [f, 5], 0, 0]]]]"),
        ("XPENDING s g", "[4, 1-0, 4-0, [[b, 1], [d, 3]]]"),
      ])
    let replica = TestEngine()
    _ = replica.feed(test.engine.log.bytes(from: 0) ?? [])
    #expect(replica.ask("XPENDING s g - + 9 d") == test.ask("XPENDING s g - + 9 d"))
  }

  @Test func `of many that wait only the oldest are taken`() {
    let test = TestEngine()
    test.ask("XGROUP CREATE s g 0 MKSTREAM")
    for i in 1...2_000 { test.ask("XADD s \(i)-0 f v") }
    test.ask("XREADGROUP GROUP g a STREAMS s >")
    for i in 1...2_000 where i % 100 == 0 {
      test.ask("XCLAIM s g a 0 \(i)-0 TIME \(test.now - 10_000 + Int64(i)) JUSTID")
    }
    let taken = test.send("XREADGROUP", "GROUP", "g", "b", "COUNT", "20", "CLAIM", "0", "STREAMS", "s", ">")
    let entries = taken.elements?.first?.elements?.last?.elements ?? []
    #expect(entries.compactMap { $0.elements?[0].text } == (1...20).map { "\($0 * 100)-0" })
  }

  @Test
  func
    `a waiting reader with CLAIM gets new entries at once, and those of others once they are idle for long enough`()
  {
    let test = stream(1, given: (g: 1, h: 0))
    let waiting = [test.open(), test.open()]
    for (i, session) in waiting.enumerated() {
      let words = "XREADGROUP GROUP g w\(i) BLOCK 5000 CLAIM 1000 STREAMS s >".split(separator: " ").map {
        Array($0.utf8)
      }
      #expect(test.feed(RESPCommand.encode(words), on: session).isEmpty)
    }
    func reply(_ index: Int) -> String? {
      var parser = RESPReplyParser()
      parser.append(test.takeReplies(of: waiting[index]))
      return (try? parser.next())?.plain
    }
    func pass(_ milliseconds: Int64) {
      // As a driver does: when something is due, and not before.
      let end = test.now + milliseconds
      while let due = test.engine.blocking.nextDeadline, due <= end {
        test.now = due
        test.engine.setTime(due)
        test.engine.endOverdueWaits()
      }
      test.now = end
      test.engine.setTime(end)
    }
    pass(500)
    #expect(reply(0) == nil && reply(1) == nil)
    test.ask("XADD s 2-0 f 2")
    #expect(reply(0) == "[[s, [[2-0, [f, 2], 0, 0]]]]" && reply(1) == nil)
    _ = test.effects()
    pass(499)
    #expect(reply(1) == nil)
    pass(1)
    #expect(reply(1) == "[[s, [[1-0, [f, 1], 1000, 1]]]]")
    #expect(test.effects() == ["XCLAIM s g w1 0 1-0 TIME \(test.now) RETRYCOUNT 2 FORCE JUSTID LASTID 2-0"])
    #expect(
      test.feed(
        RESPCommand.encode("XREADGROUP", "GROUP", "g", "w", "BLOCK", "50", "CLAIM", "1000", "STREAMS", "s", ">"),
        on: waiting[1]
      )
      .isEmpty)
    pass(50)
    #expect(reply(1) == "(nil)")
  }

  @Test func `CLAIM takes a whole number, and is for groups`() {
    let test = stream(1, given: (g: 1, h: 0))
    for time in ["test", "5.5", "-0", "+10", "-5.5", "GROUP"] {
      #expect(
        test.ask("XREADGROUP GROUP g c CLAIM \(time) STREAMS s >") == "ERR min-idle-time is not an integer", "\(time)")
    }
    check(
      test,
      [
        ("XREADGROUP GROUP g c CLAIM -10 STREAMS s >", "ERR min-idle-time must be a positive integer"),
        ("XREADGROUP GROUP g c CLAIM 9223372036854775807 STREAMS s >", "(nil)"),
        (
          "XREAD COUNT 2 CLAIM 10 STREAMS s 0-0",
          "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."
        ),
      ])
  }
}
