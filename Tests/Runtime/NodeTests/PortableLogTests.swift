import TernEngine
import TernFormats
import Testing

@testable import TernNode

/// The log has only commands and payloads that Redis 7.0 and Valkey can apply, and they give the same data.
@Suite struct PortableLogTests {
  private let node: DumpTests.TestNode

  init() throws { node = try DumpTests.TestNode() }

  private static func words(_ text: String) -> [[UInt8]] { text.split(separator: " ").map { Array($0.utf8) } }

  /// The same payload, as Redis 8.8 would seal it.
  private static func ofLaterVersion(_ payload: [UInt8]) -> [UInt8] {
    let body: [UInt8] = payload.dropLast(10) + [14, 0]
    var crc = CRC64()
    crc.update(body)
    return body + withUnsafeBytes(of: crc.value.littleEndian) { Array($0) }
  }

  private func bytes(_ command: String) throws -> [UInt8] { try #require(node.send(Self.words(command))?.bytes) }

  /// Runs the command, and returns its effects without SELECT, MULTI and EXEC.
  private func effects(of command: [[UInt8]]) throws -> [[[UInt8]]] {
    let start: Int64 = node.core.engine.log.endOffset
    try #require(node.send(command)?.isError == false)
    var parser = RESPReplyParser()
    parser.append(try #require(node.core.engine.log.bytes(from: start, limit: 1 << 20)))
    var effects: [[[UInt8]]] = []
    while let effect: RESPValue = try parser.next() { effects.append(effect.elements?.compactMap(\.bytes) ?? []) }
    return effects.filter { !Self.words("SELECT MULTI EXEC").contains($0.first ?? []) }
  }

  @Test func `RESTORE of a later version is logged in the oldest`() throws {
    node.send("SET", "name", "Ada")
    let payload: [UInt8] = try bytes("DUMP name")
    let logged: [[[UInt8]]] = try effects(of: Self.words("RESTORE copy 0") + [Self.ofLaterVersion(payload)])
    #expect(logged == [Self.words("RESTORE copy 0") + [payload] + Self.words("REPLACE")])
  }

  @Test func `RESTORE logs the expiry times of fields as commands`() throws {
    node.send("HSET", "cart", "a", "1", "b", "2")
    node.send("HPEXPIREAT", "cart", "1800000000000", "FIELDS", "1", "a")
    let logged: [[[UInt8]]] = try effects(of: Self.words("RESTORE copy 0") + [bytes("DUMP cart")])
    #expect(logged.first?.dropFirst(3).first?.first == RDBType.hash.rawValue)
    #expect(logged.dropFirst() == [Self.words("HPEXPIREAT copy 1800000000000 FIELDS 1 a")])
    let replica = try DumpTests.TestNode()
    for effect in logged { _ = replica.send(effect) }
    for query in ["HMGET copy a b", "HPEXPIRETIME copy FIELDS 2 a b"] {
      #expect(replica.send(Self.words(query)) == node.send(Self.words(query)))
    }
  }

  @Test func `FUNCTION RESTORE of a later version is logged in the oldest`() throws {
    node.send("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('one', function() return 1 end)")
    let payload: [UInt8] = try bytes("FUNCTION DUMP")
    let logged: [[[UInt8]]] = try effects(
      of: Self.words("FUNCTION RESTORE") + [Self.ofLaterVersion(payload)] + Self.words("FLUSH"))
    #expect(logged == [Self.words("FUNCTION RESTORE") + [payload] + Self.words("FLUSH")])
  }

  @Test(arguments: [
    ("BITOP DIFF out c b", ["SET out \u{1}"]), ("BITOP ONE c c b", ["SET c \u{1}"]),
    ("BITOP AND out c b", ["BITOP AND out c b"]),
    ("ZUNIONSTORE out 2 y z AGGREGATE COUNT", ["ZADD out 2 m"]),
    ("ZINTERSTORE y 2 y z AGGREGATE COUNT", ["DEL y", "ZADD y 2 m"]),
    ("ZUNIONSTORE out 2 y z", ["ZUNIONSTORE out 2 y z"]),
  ])
  func `an option of Redis 8 is logged as its result`(command: String, expected: [String]) throws {
    for setup in ["SET b b", "SET c c", "ZADD y 5 m", "ZADD z 7 m"] { _ = node.send(Self.words(setup)) }
    #expect(try effects(of: Self.words(command)) == expected.map(Self.words))
  }
}
