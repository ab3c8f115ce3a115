import TernEngine
import Testing

@testable import TernDrivers

@Suite struct TransferServerTests {
  private final class Follower: TransferServer {
    var leader: ServerAddress?

    func send(_ request: [UInt8]) -> () -> Result<RESPValue, LeaderLinkFailure> {
      let role = RESPValue.array([.bulkString(Array("slave".utf8)), .bulkString(Array("127.0.0.1".utf8)), .integer(7)])
      let write: RESPValue = leader?.port == 7 ? .integer(1) : .error(Array("READONLY no".utf8))
      return { .success(request == RESPCommand.encode("ROLE") ? role : write) }
    }

    func reconnect(to leader: ServerAddress?) { self.leader = leader }
  }

  @Test func `a write that a follower refuses goes to its leader`() throws {
    #expect(try Follower().reply(to: RESPCommand.encode("DEL", "a")) == .integer(1))
  }
}
