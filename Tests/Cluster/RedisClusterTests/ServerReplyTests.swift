import Testing

@testable import Tern

/// Numbers from servers that would overflow.
@Suite struct ServerReplyTests {
  @Test func `the sum of what servers report does not end the process`() {
    #expect(SlotRoute.Summary.sum.reply([.integer(2), .integer(3)]) == .integer(5))
    #expect(SlotRoute.Summary.sum.reply([.integer(.max), .integer(1)]).integer != nil)
  }

  @Test(arguments: [1, 1 << 53, 1 << 54, 1 << 63, UInt64.max]) func `a server's cursor may use all 64 bits`(
    theirs: UInt64
  ) {
    let cursors: RedisClusterCursors = RedisClusterCursors()
    let place: RedisClusterCursors.Position? = cursors.position(of: cursors.cursor(for: (7, theirs)))
    #expect(place?.shard == 7 && place?.cursor == theirs)
  }

  @Test func `a server's time is checked`() throws {
    #expect(try BucketReply(.array([.bytes("done"), .integer(5002)])).time == 5002)
    for time in [Reply.integer(.max), .integer(-1), .null] {
      #expect(throws: TernError.self) { try BucketReply(.array([.bytes("done"), time])) }
    }
  }
}
