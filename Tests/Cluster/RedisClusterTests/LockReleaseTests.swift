import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

@Suite struct LockReleaseTests {
  @Test func `a lock is free although the connection breaks during its release`() async throws {
    let server = try RedisServer(port: try FreePorts.one())
    let store = try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"], limit: .seconds(120)).keyspace
    let (paused, signal) = AsyncStream<Void>.makeStream()
    let holder = Task {
      try await Services(store).withLock("a", lease: .seconds(3600)) { _ in for await _ in paused {} }
    }
    try await waitUntil("the lock is held") { try await store.get(LockKeys.held("a"), as: Bytes.self) != nil }
    _ = try server.call("CLIENT", "PAUSE", "120000", "WRITE")
    signal.finish()
    try await waitUntil("the release waits") {
      String(decoding: try server.call("INFO", "clients").bytes ?? [], as: UTF8.self).contains("blocked_clients:1")
    }
    _ = try server.call("CLIENT", "KILL", "TYPE", "normal")
    _ = try server.call("CLIENT", "UNPAUSE")
    try await holder.value
    #expect(try await store.get(LockKeys.held("a"), as: Bytes.self) == nil)
    withExtendedLifetime(server) {}
  }
}
