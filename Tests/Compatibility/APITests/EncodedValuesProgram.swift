import Foundation
import Tern
import Testing

/// A program that stored `Data` and `UUID` under literal keys, when a literal could only be a `Key` for them.
@Suite struct EncodedValuesProgram {
  @Test(arguments: [true, false])
  func `its reads return the values that either release has stored`(isOld: Bool) async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let (data, id) = (Data([0, 255, 7]), UUID())
    if isOld {
      try node.set(Key<Data>("avatar:7"), data)
      try node.set(Key<UUID>("owner"), id)
    } else {
      try node.set("avatar:\(7)", data)
      try node.set("owner", id)
    }
    func generic(_ store: some KeyspaceReading) throws -> Data? { try store.get("avatar:7") }
    let reads: [Data?] = [
      try node.get("avatar:\(7)"), try node.read { try $0.get("avatar:7") }, try node.write { try $0.get("avatar:7") },
      try node.snapshot().get("avatar:7"), try generic(node), try await node.leader.get("avatar:7"),
    ]
    #expect(reads == Array(repeating: data, count: 6))
    let owner: UUID? = try node.get("owner")
    #expect(owner == id)
  }
}
