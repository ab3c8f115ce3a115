import Testing

@testable import TernEngine

@Suite struct SetDifferentialTests {
  private static let keys = ["s1", "s2", "s3", "s4", "{big}", "str"]

  private static func member(_ random: inout SplitMix64) -> String {
    switch random.number(0...11) {
    case 0: random.pick(["", "a", "b", "c", "d", "e", "01", "-0", "+1", " 1", "9223372036854775808", "3.0"])
    case 1:
      random.pick(["9223372036854775807", "-9223372036854775808", "2147483648", "-32769", "32768", "-2147483649"])
    case 2: String(repeating: random.pick(["x", "y"]), count: random.number(60...70))
    case 3: "m\(random.number(0...200))"
    default: "\(random.number(-20...300))"
    }
  }

  private static func next(_ random: inout SplitMix64) -> [[UInt8]] {
    func key(_ random: inout SplitMix64) -> String {
      random.chance(25) ? random.pick(["str", "none"]) : random.pick(["s1", "s2", "s3", "s4"])
    }
    var out: [String]
    switch random.number(0...21) {
    case 0...4: out = ["SADD", key(&random)] + random.some(1...(random.chance(8) ? 140 : 6), Self.member)
    case 5, 6: out = ["SADD", key(&random)] + random.some(1...30) { "\($0.number(0...600))" }
    case 7, 8: out = ["SREM", key(&random)] + random.some(1...8, Self.member)
    case 9: out = ["SISMEMBER", key(&random), Self.member(&random)]
    case 10: out = ["SMISMEMBER", key(&random)] + random.some(1...5, Self.member)
    case 11: out = [random.pick(["SCARD", "SMEMBERS"]), key(&random)]
    case 12, 13: out = ["SMOVE", key(&random), key(&random), Self.member(&random)]
    case 14: out = [random.pick(["SINTER", "SUNION", "SDIFF"])] + random.some(1...4, key)
    case 15: out = [random.pick(["SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"])] + random.some(2...4, key)
    case 16:
      out = ["SINTERCARD", random.pick(["1", "2", "3", "0", "-1", "x"])] + random.some(1...3, key)
      if random.chance(2) { out += ["LIMIT", random.pick(["0", "1", "5", "-1", "x"])] }
    case 17: out = ["SPOP", key(&random), random.pick(["0", "-1", "x", "100000"])]
    case 18:
      out = [
        "SRANDMEMBER", key(&random), random.pick(["0", "x", "100000", "-9223372036854775808", "9223372036854775808"]),
      ]
    case 19:
      out = [
        "SSCAN", key(&random), random.pick(["0", "0", "0", "x"]), "COUNT", random.pick(["100000", "100000", "0", "x"]),
      ]
      if random.chance(2) { out += ["MATCH", random.pick(["*", "m*", "1?", "[0-4]*"])] }
      if random.chance(12) { out += ["TYPE", "string"] }
    case 20: out = [random.pick(["DEL", "TYPE", "EXISTS"]), key(&random)]
    default: out = random.chance(3) ? ["SET", "str", "v"] : ["COPY", key(&random), key(&random), "REPLACE"]
    }
    if random.chance(40) { out.removeLast() }
    if random.chance(40) { out.append("extra") }
    if out.count == 2, out[0] == "SRANDMEMBER" || out[0] == "SPOP" { out.append("0") }
    return words(out)
  }

  private static func family(_ entries: Int = 128) -> FamilyDifferential {
    var family = FamilyDifferential()
    family.unordered = ["smembers", "sinter", "sunion", "sdiff", "sscan", "spop", "srandmember"]
    family.options = ["--set-max-intset-entries", "100"]
    family.limits.setIntegers = 100
    // redis-server 7.0 has no listpacks for sets. A limit of 0 gives the same encodings.
    family.limits.setEntries = entries
    if entries == 0 { family.keys = keys }
    return family
  }

  @Test(arguments: FamilyDifferential.seeds)
  func `random set commands get the replies and make the events of redis-server, with tables`(seed: UInt64) throws {
    try Self.family(0).run(seed: seed, Self.next)
  }

  @Test(arguments: FamilyDifferential.seeds)
  func `random set commands get the replies and make the events of redis-server, with listpacks`(seed: UInt64) throws {
    try Self.family().run(seed: seed + 50, Self.next)
  }
}
