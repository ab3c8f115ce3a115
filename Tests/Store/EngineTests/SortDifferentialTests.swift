import Testing

@testable import TernEngine

@Suite struct SortDifferentialTests {
  private static let preamble: [[[UInt8]]] = {
    var commands: [[String]] = [
      ["SADD", "ints", "5", "1", "10", "-3", "7"], ["SADD", "words", "b", "a", "c", "10", "9"], ["SADD", "one", "x"],
      ["RPUSH", "list", "3", "1", "2", "10", "1", "", "2.5", "-1e3"],
      ["RPUSH", "texts", "b", "B", "a", "aa", "", "10", "9"],
      ["RPUSH", "bad", "1", "x", "2"], ["ZADD", "z", "3", "1", "1", "2", "2", "3", "0", "10"], ["SET", "str", "v"],
      ["HSET", "hash", "1", "2"],
    ]
    for i in -3...10 {
      let weight = i % 3 == 0 ? String(20 - i) : i % 2 == 0 ? "\(i % 4).5" : String(-i)
      commands.append(["SET", "w_\(i)", weight])
      commands.append(["HSET", "h_\(i)", "f", String(i * 7 % 5), "g", "v\(i)"])
    }
    return commands.map { words($0) }
  }()

  private static func next(_ random: inout SplitMix64) -> [[UInt8]] {
    if random.chance(10) {
      switch random.number(0...6) {
      case 0: return words(["RPUSH", "list", "\(random.number(-50...50))"])
      case 1: return words(["SADD", "ints", "\(random.number(-50...50))"])
      case 2: return words(["ZADD", "z", "\(random.number(0...9))", "\(random.number(-5...15))"])
      case 3: return words(["RPUSH", "texts", random.pick(["q", "Q", "zz", "_"])])
      case 4: return words(["DEL", "w_\(random.number(-3...10))"])
      case 5: return words(["SADD", "words", random.pick(["d", "e", "11"])])
      default: return words(["DEL", "dest"])
      }
    }
    var out = [
      random.chance(4) ? "SORT_RO" : "SORT",
      random.pick(["ints", "words", "list", "texts", "z", "bad", "one", "str", "hash", "none"]),
    ]
    // The words are few, so that every pair of options comes together.
    for _ in 0..<random.number(0...4) {
      switch random.number(0...12) {
      case 0, 1: out.append(random.pick(["ASC", "DESC", "desc"]))
      case 2, 3: out.append("ALPHA")
      case 4, 5:
        out += [
          "LIMIT", random.pick(["0", "1", "-1", "3", "100"]), random.pick(["0", "1", "2", "-1", "-5", "100", "x"]),
        ]
      case 6: out += ["BY", random.pick(["nosort", "", "plain"])]
      case 7: out += ["BY", random.pick(["w_*", "h_*->f", "none_*", "*", "h_*->", "h_*->g"])]
      case 8, 9, 10:
        out += ["GET", random.pick(["#", "w_*", "h_*->f", "h_*->g", "none_*", "plain", "w_*->f", "h_*", "h_*->"])]
      case 11: out += ["STORE", random.pick(["dest", "dest2", "str2"])]
      default: out.append(random.pick(["NOPE", "BY", "LIMIT", "STORE"]))
      }
    }
    return words(out)
  }

  /// With a BY of few values, the order of equal elements is random; these commands have a defined result.
  private static func isDetermined(_ command: [[UInt8]]) -> Bool {
    let text = command.map { String(decoding: $0, as: UTF8.self).uppercased() }
    let hasBy = text.contains("BY")
    let isSet = ["INTS", "WORDS"].contains(text[1])
    let isUnsorted = text.contains("NOSORT") || text.contains("PLAIN") || text.contains("")
    if hasBy, text.contains("ALPHA") { return false }
    // redis-server looks up the values of these in the order of a hash table, and reports misses in that order.
    if hasBy, ["Z", "WORDS"].contains(text[1]) { return false }
    return !(isSet && isUnsorted)
  }

  @Test(arguments: FamilyDifferential.seeds)
  func `random sorts get the replies and make the events of redis-server`(seed: UInt64) throws {
    var family = FamilyDifferential()
    family.limits.setEntries = 0
    try family.run(seed: seed, preamble: Self.preamble) { random in
      while true {
        let command = Self.next(&random)
        if Self.isDetermined(command) { return command }
      }
    }
  }

  @Test func `texts are ordered by their values, those without one first`() {
    let ours = TestEngine()
    ours.ask("RPUSH l 1 2 3 4")
    for (key, value) in [("1", "c"), ("2", "a"), ("4", "b")] { ours.ask("SET w_\(key) \(value)") }
    #expect(ours.ask("SORT l BY w_* ALPHA") == "[3, 2, 4, 1]")
    #expect(ours.ask("SORT l BY w_* ALPHA DESC GET # GET w_*") == "[1, c, 4, b, 2, a, 3, (nil)]")
    #expect(ours.ask("SORT l BY w_* ALPHA STORE d") == "4")
    #expect(ours.effects().last == "RPUSH d 3 2 4 1")
    #expect(ours.ask("LRANGE d 0 -1") == "[3, 2, 4, 1]")
  }
}
