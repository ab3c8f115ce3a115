import Tern
import TestSupport
import Testing

@Suite struct FirstUseTests {
  private struct Visit: Record { var id: Int }

  @Test func `a first use that fails does not keep other processes waiting`() async throws {
    let server = try RedisServer(port: try FreePorts.one())
    let store = try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace
    let visits = store.records(Visit.self)
    try await store.set("visit:1", #"{"id":1}"#)
    try server.call("ACL", "SETUSER", "default", "-scan")
    await #expect(throws: TernError.self) { try await visits.get(1) }
    #expect(try await store.get("tern:layout:visit", as: String.self) == nil)
    try server.call("ACL", "SETUSER", "default", "+scan")
    #expect(try await visits.get(1)?.id == 1)
    #expect(try await store.get("tern:layout:visit", as: String.self) == "in one slot")
  }
}
