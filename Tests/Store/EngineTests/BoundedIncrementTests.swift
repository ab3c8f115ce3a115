import Testing

@testable import TernEngine

/// INCREX, as Redis 8.8 and Valkey 9.2 have it.
@Suite struct BoundedIncrementTests {
  private func check(_ test: TestEngine, _ steps: [(String, String)], _ location: SourceLocation = #_sourceLocation) {
    for (line, reply) in steps { #expect(test.ask(line) == reply, "\(line)", sourceLocation: location) }
  }

  @Test func `integers stay within their bounds`() {
    check(
      TestEngine(),
      [
        ("INCREX k", "[1, 1]"), ("INCREX k BYINT 9", "[10, 9]"), ("INCREX k BYINT 10 UBOUND 15", "[10, 0]"),
        ("INCREX k UBOUND 15 SATURATE BYINT 10", "[15, 5]"), ("INCREX k BYINT -20 LBOUND 0", "[15, 0]"),
        ("INCREX k BYINT -20 LBOUND 0 SATURATE", "[0, -15]"), ("SET k 50", "OK"),
        ("INCREX k BYINT -25 UBOUND 30", "[25, -25]"),
        ("INCREX k LBOUND 40 SATURATE", "[40, 15]"), ("INCREX none LBOUND 5", "[0, 0]"), ("EXISTS none", "0"),
        ("INCREX none LBOUND 5 SATURATE", "[5, 5]"), ("OBJECT ENCODING k", "int"), ("INCREX k NX", "[40, 0]"),
        ("INCREX k XX", "[41, 1]"),
        ("INCREX missing XX", "[0, 0]"), ("EXISTS missing", "0"),
      ])
  }

  @Test func `an integer that would overflow stays as it is, without an error`() {
    let (most, least) = ("\(Int64.max)", "\(Int64.min)")
    check(
      TestEngine(),
      [
        ("SET k 9223372036854775800", "OK"), ("INCREX k BYINT \(most)", "[9223372036854775800, 0]"),
        ("INCREX k BYINT \(most) SATURATE", "[\(most), 7]"),
        ("INCREX k BYINT 1 SATURATE UBOUND \(least)", "ERR applied increment would overflow"),
        ("GET k", most), ("SET k -9223372036854775800", "OK"), ("INCREX k BYINT \(least) SATURATE", "[\(least), -8]"),
      ])
  }

  @Test func `floats are added as INCRBYFLOAT adds them`() {
    check(
      TestEngine(),
      [
        ("SET k 10.50", "OK"), ("INCREX k BYFLOAT 0.25", "[10.75, 0.25]"), ("GET k", "10.75"),
        ("INCREX k BYFLOAT 10 UBOUND 15.5", "[10.75, 0]"),
        ("INCREX k BYFLOAT 10 UBOUND 15.5 SATURATE", "[15.5, 4.75]"),
        ("INCREX k BYFLOAT 1 UBOUND inf LBOUND -inf", "[16.5, 1]"),
        ("INCREX k BYFLOAT 1 LBOUND inf UBOUND inf SATURATE", "ERR applied increment would be Infinity"),
        ("INCREX k BYFLOAT inf", "ERR BYFLOAT increment cannot be Infinity"),
        ("INCREX k BYFLOAT 1e99999", "ERR Increment is not a valid float"),
        ("INCREX k BYFLOAT 1 LBOUND x", "ERR LBOUND is not a valid float"),
        ("INCREX k BYFLOAT 1 UBOUND x", "ERR UBOUND is not a valid float"),
        ("INCREX k BYFLOAT 1 LBOUND 2.5 UBOUND 1.5", "ERR LBOUND can't be greater than UBOUND"),
        ("INCREX k BYFLOAT 1 NX", "[16.5, 0]"),
        ("SET k inf", "OK"), ("INCREX k BYFLOAT 1", "ERR value cannot be Infinity"), ("SET k a", "OK"),
        ("INCREX k BYFLOAT 1", "ERR value is not a valid float"),
        ("INCREX k", "ERR value is not an integer or out of range"),
      ])
    let test = TestEngine()
    test.session.reply.isRESP3 = true
    #expect(test.feed(RESPCommand.encode("INCREX", "k", "BYFLOAT", "2.5")) == Array("*2\r\n,2.5\r\n,2.5\r\n".utf8))
  }

  @Test func `wrong options are refused, and change nothing`() {
    let test = TestEngine()
    for options in [
      "FOO", "BYINT 1 BYFLOAT 1", "BYINT 1 BYINT 1", "BYINT", "LBOUND 1 LBOUND 1", "SATURATE SATURATE", "EX 10 PX 10",
      "EX 10 EX 10",
      "PERSIST EX 10", "EX 10 PERSIST", "PERSIST ENX", "ENX PERSIST", "NX XX", "EX",
    ] {
      #expect(test.ask("INCREX k \(options)") == "ERR syntax error", "\(options)")
    }
    check(
      test,
      [
        ("INCREX k ENX", "ERR ENX flag requires an expiration"),
        ("INCREX k BYINT 1.5", "ERR Increment is not an integer or out of range"),
        ("INCREX k LBOUND x", "ERR LBOUND is not an integer or out of range"),
        ("INCREX k LBOUND 2 UBOUND 1", "ERR LBOUND can't be greater than UBOUND"),
        ("INCREX k EX 0", "ERR invalid expire time in 'increx' command"), ("EXISTS k", "0"), ("RPUSH l a", "1"),
        ("INCREX l EXAT 1", "WRONGTYPE Operation against a key holding the wrong kind of value"),
      ])
  }

  @Test func `the expiry changes together with the number or not at all, and replicas get SET and DEL`() {
    let test = TestEngine()
    let t = test.now
    let steps: [(line: String, ttl: String, effects: [String])] = [
      ("INCREX k EX 100", "100", ["SELECT 0", "SET k 1 PXAT \(t + 100_000)"]), ("INCREX k", "100", ["SET k 2 KEEPTTL"]),
      ("INCREX k EX 5 ENX", "100", ["SET k 3 KEEPTTL"]), ("INCREX k UBOUND 3 EX 5", "100", []),
      ("INCREX k PERSIST", "-1", ["SET k 4"]),
      ("INCREX k PX 7000 ENX", "7", ["SET k 5 PXAT \(t + 7_000)"]), ("INCREX k EXAT 1 ENX", "7", ["SET k 6 KEEPTTL"]),
      ("INCREX k BYFLOAT 0.5", "7", ["SET k 6.5 KEEPTTL"]), ("INCREX k BYFLOAT 1 EXAT 1", "-2", ["DEL k"]),
      ("INCREX k EXAT 1", "-2", []),
    ]
    for (line, ttl, effects) in steps {
      test.ask(line)
      #expect(test.effects() == effects, "\(line)")
      #expect(test.ask("TTL k") == ttl, "\(line)")
    }
  }
}
