import Testing

@testable import Tern

/// Numbers from servers that would overflow.
@Suite struct ServerReplyTests {
  @Test func `the sum of what servers report does not end the process`() {
    #expect(SlotRoute.Summary.sum.reply([.integer(2), .integer(3)]) == .integer(5))
    #expect(SlotRoute.Summary.sum.reply([.integer(.max), .integer(1)]).integer != nil)
  }

  @Test(arguments: [1, 1 << 53, 1 << 54, 1 << 63, UInt64.max]) func `a server's cursor may use all 64 bits`(theirs: UInt64) {
    let cursors: RedisClusterCursors = RedisClusterCursors()
    let place: RedisClusterCursors.Place? = cursors.place(of: cursors.cursor(for: (7, theirs)))
    #expect(place?.shard == 7 && place?.cursor == theirs)
  }

  @Test func `a server's time is checked`() {
    #expect(RedisClusterKeyspace.milliseconds([.integer(1_700_000_000), .integer(5_999)]) == 1_700_000_000_005)
    #expect(RedisClusterKeyspace.milliseconds([.integer(.max), .integer(0)]) == nil)
    #expect(RedisClusterKeyspace.milliseconds([.integer(1), .integer(-1)]) == nil)
    #expect(RedisClusterKeyspace.milliseconds([]) == nil)
  }
}
