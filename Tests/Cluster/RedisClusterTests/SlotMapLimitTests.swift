import TernEngine
import TernSharding
import Testing

/// Replies that no cluster sends.
@Suite struct SlotMapLimitTests {
  private let server = ServerAddress(host: "a", port: 1)

  @Test func `more servers than a cluster has are refused`() {
    let ranges = (0...SlotMap.shardsMax).map { number -> RESPValue in
      .array([.integer(0), .integer(0), .array([.bulkString(Array("host-\(number)".utf8)), .integer(6379)])])
    }
    #expect(throws: Malformed.self) { try SlotMap(.array(ranges), from: server) }
  }

  @Test func `a server that redirects to ever new addresses does not end the process`() throws {
    let range = RESPValue.array([.integer(0), .integer(16_383), .array([.bulkString(Array("a".utf8)), .integer(1)])])
    var map = try SlotMap(.array([range]), from: server)
    for number in 0...SlotMap.shardsMax { map.move(7, to: ServerAddress(host: "host-\(number)", port: 1)) }
    #expect(map.shards.count == SlotMap.shardsMax)
    #expect(map.primary(of: 8) == server)
  }
}
