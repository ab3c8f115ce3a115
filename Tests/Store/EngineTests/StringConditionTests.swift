import Testing

@testable import TernEngine

/// Commands that change a string only if it has an expected value (Valkey 8.1 and 9, Redis 8.4), and MSETEX.
@Suite struct StringConditionTests {
  private func check(_ test: TestEngine, _ steps: [(String, String)], _ location: SourceLocation = #_sourceLocation) {
    for (line, reply) in steps { #expect(test.ask(line) == reply, "\(line)", sourceLocation: location) }
  }
  private static let wrongType = "WRONGTYPE Operation against a key holding the wrong kind of value"
  private static let wrongDigest = "ERR must be exactly 16 hexadecimal characters"

  @Test func `digests are XXH3's`() {
    // Hashes of `count` bytes, each 7 more than the one before, from the reference implementation.
    let hashes: [(count: Int, hash: UInt64)] = [
      (0, 0x2d06_8005_38d3_94c2), (1, 0xe12e_f9d2_eb86_ceeb), (3, 0xa908_8dda_485b_481c), (4, 0x5764_8c31_8a7a_307e),
      (8, 0xb0fb_3e3c_3f94_990a), (9, 0x8aca_5cb3_0943_7c2e), (16, 0x2bd9_26d8_8792_965a), (17, 0x621f_018a_ad19_b14a),
      (33, 0xb6d8_b523_db9b_284c), (65, 0xf003_7f8a_c044_1cc4), (97, 0xe141_5ca7_902a_74da),
      (128, 0xe954_9af9_a740_93e6),
      (129, 0xb54a_d1cd_8a4c_84b9), (240, 0x3e13_6902_ec96_6624), (241, 0xbd7d_29b6_ba96_6d6a),
      (1024, 0xdc5a_cf0b_043c_445b),
      (1025, 0xc856_c953_bbdb_c807), (1089, 0x2a7e_4e54_9f5c_d12c), (4096, 0x8fb0_47a8_9e81_0965),
    ]
    for (count, hash) in hashes {
      let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 7 + count) }
      #expect(bytes.withUnsafeBytes { XXH3.hash($0) } == hash, "\(count) bytes")
    }
  }

  @Test func `DIGEST has 16 digits, and is of the text that an integer is`() {
    let test = TestEngine()
    let text = "v8lf0c11xh8ymlqztfd3eeq16kfn4sspw7fqmnuuq3k3t75em5wdizgcdw7uc26nnf961u2jkfzkjytls2kwlj7626sd"
    check(
      test, [("SET k \(text)", "OK"), ("DIGEST k", "00006c38adf31777"), ("DIGEST none", "(nil)"), ("RPUSH l a", "1")])
    check(test, [("DIGEST l", Self.wrongType), ("SET n 12345", "OK"), ("APPEND m 12345", "5")])
    #expect(test.ask("DIGEST n") == test.ask("DIGEST m"))
  }

  @Test func `SET looks at the value that is there`() {
    let test = TestEngine()
    check(
      test,
      [
        ("SET k new IFEQ old", "(nil)"), ("EXISTS k", "0"), ("SET k one IFNE one", "OK"),
        ("SET k two IFNE one", "(nil)"),
        ("SET k two IFEQ one", "OK"), ("SET k three IFEQ one GET", "two"), ("SET k three IFEQ two GET", "two"),
        ("GET k", "three"),
        ("SET n 12", "OK"), ("SET n 13 ifeq 12 EX 10", "OK"), ("TTL n", "10"), ("SET n 14 IFEQ 13 KEEPTTL", "OK"),
        ("TTL n", "10"),
        ("RPUSH l a", "1"), ("SET l x IFEQ a", Self.wrongType), ("SET l x IFNE a GET", Self.wrongType), ("LLEN l", "1"),
      ])
    for options in ["NX IFEQ a", "IFEQ a XX", "IFEQ a IFNE b", "IFDEQ a IFDNE b", "IFEQ"] {
      #expect(test.ask("SET k x \(options)") == "ERR syntax error", "\(options)")
    }
  }

  @Test func `SET and DELEX look at the digest, in either case of letters`() {
    let test = TestEngine()
    test.ask("SET k hello")
    let digest = test.ask("DIGEST k")
    check(
      test,
      [
        ("SET k a IFDNE \(digest)", "(nil)"), ("SET k world IFDEQ \(digest.uppercased())", "OK"),
        ("SET k a IFDEQ \(digest)", "(nil)"),
        ("SET k a IFDEQ \(digest.dropFirst())", Self.wrongDigest), ("SET k a IFDNE 0\(digest) GET", Self.wrongDigest),
        ("SET none a IFDEQ 12", "(nil)"), ("SET other a IFDNE 12", "OK"), ("DELEX k IFDEQ \(digest)", "0"),
        ("DELEX k IFDEQ 12", Self.wrongDigest), ("DELEX none IFDEQ 12", "0"), ("DELEX k IFDNE \(digest)", "1"),
        ("EXISTS k", "0"),
      ])
  }

  @Test func `DELIFEQ and DELEX remove a key only if its value matches`() {
    let test = TestEngine()
    check(
      test,
      [
        ("SET k a", "OK"), ("DELIFEQ k b", "0"), ("DELIFEQ k a", "1"), ("DELIFEQ k a", "0"), ("SET n 5", "OK"),
        ("DELIFEQ n 5", "1"),
        ("SET k a", "OK"), ("DELEX k IFEQ b", "0"), ("DELEX k ifne a", "0"), ("DELEX k IFNE b", "1"),
        ("DELEX k IFNE b", "0"),
        ("RPUSH l a", "1"), ("DELIFEQ l a", Self.wrongType),
        ("DELEX l IFEQ a", "ERR Key should be of string type if conditions are specified"), ("DELEX l", "1"),
        ("DELEX l", "0"),
        ("DELEX k IFEQ", "ERR wrong number of arguments for 'delex' command"),
        ("DELEX k IFEQ a b", "ERR wrong number of arguments for 'delex' command"),
      ])
    #expect(test.ask("DELEX k EQ a").hasPrefix("ERR Invalid condition"))
  }

  @Test func `effects are those of commands that Redis 7_0 has`() {
    let test = TestEngine()
    let t = test.now
    let steps: [(String, [String])] = [
      ("SET a 1", ["SELECT 0", "SET a 1"]), ("SET a 2 IFEQ 1 EX 10", ["SET a 2 PXAT \(t + 10_000)"]),
      ("SET a 3 IFEQ 1", []),
      ("DELIFEQ a 3", []), ("DELIFEQ a 2", ["DEL a"]), ("SET b 1 IFNE x", ["SET b 1"]), ("DELEX b IFEQ 1", ["DEL b"]),
      ("MSETEX 2 a 1 b 2", ["MSET a 1 b 2"]), ("MSETEX 1 c 1 NX PX 5", ["SET c 1 PXAT \(t + 5)"]),
      ("MSETEX 2 a 1 c 2 KEEPTTL", ["MULTI", "SET a 1", "SET c 2 KEEPTTL", "EXEC"]), ("MSETEX 1 a 5 NX", []),
    ]
    for (line, effects) in steps {
      test.ask(line)
      #expect(test.effects() == effects, "\(line)")
    }
  }

  @Test func `MSETEX sets all keys or none`() {
    let test = TestEngine()
    check(
      test,
      [
        ("MSETEX 2 a 1 b 2 EX 100", "1"), ("MGET a b", "[1, 2]"), ("TTL b", "100"), ("MSETEX 2 a 5 c 5 NX", "0"),
        ("MSETEX 2 a 5 c 5 XX", "0"), ("MSETEX 2 a 5 b 6 XX KEEPTTL", "1"), ("MGET a b c", "[5, 6, (nil)]"),
        ("TTL a", "100"),
        ("MSETEX 1 a 5", "1"), ("TTL a", "-1"), ("MSETEX x a 1", "ERR invalid numkeys value"),
        ("MSETEX 0 a 1", "ERR invalid numkeys value"),
        ("MSETEX 2147483648 a 1", "ERR invalid numkeys value"),
        ("MSETEX 2147483647 a 1", "ERR wrong number of key-value pairs"),
        ("MSETEX 2 a 1 b", "ERR wrong number of key-value pairs"), ("MSETEX 1 a 1 b", "ERR syntax error"),
        ("MSETEX 1 a 1 NX XX", "ERR syntax error"), ("MSETEX 1 a 1 EX 5 KEEPTTL", "ERR syntax error"),
        ("MSETEX 1 a 1 GET", "ERR syntax error"), ("MSETEX 1 a 1 EX 0", "ERR invalid expire time in 'msetex' command"),
        ("COMMAND GETKEYS MSETEX 2 a 1 b 2 EX 5", "[a, b]"),
      ])
  }
}
