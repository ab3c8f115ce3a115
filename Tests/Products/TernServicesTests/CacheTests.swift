import Tern
import TernServices
import Testing

@Suite struct CacheTests {
  @Test func `many requests on several instances compute a value once`() async throws {
    let node = try started()
    defer { node.stop() }
    let computations = Shared(0)
    let caches = (0..<3).map { _ in Services(node.keyspace).cache("a:b \u{0}", of: Int.self, lifetime: .seconds(60)) }
    let values = try await withThrowingTaskGroup(of: Int.self) { group in
      for i in 0..<60 {
        group.addTask {
          try await caches[i % 3].value(for: "k\u{0}") {
            let number = computations.change { count -> Int in
              count += 1
              return count
            }
            try await Task.sleep(for: .milliseconds(20))
            return number
          }
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    #expect(values == Array(repeating: 1, count: 60) && computations.value == 1)
    #expect(try await caches[0].value(for: "other") { 7 } == 7)
  }

  @Test func `a computation that fails throws its error, and nothing is stored`() async throws {
    let node = try started()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60))
    await #expect(throws: PermanentFailure.self) { try await cache.value(for: "k") { throw PermanentFailure("no") } }
    #expect(try await cache.value(for: "k") { 2 } == 2)
  }

  @Test func `a value that does not fit into memory leaves no lock behind`() async throws {
    let node = try started(Node.Configuration(text: "maxmemory 1"))
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: String.self, lifetime: .seconds(60))
    let error = await #expect(throws: TernError.self) {
      try await cache.value(for: "k") { String(repeating: "x", count: 10_000) }
    }
    #expect(error?.serverCode == "OOM")
    #expect(try await node.keyspace.read { !$0.exists(LockKeys.held(CacheKeys("c").lock("k"))) })
  }

  @Test func `values go with their tags, and one at a time`() async throws {
    let node = try started()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60))
    func read(_ key: String, _ tags: [String], _ value: Int) async throws -> Int {
      try await cache.value(for: key, tags: tags) { value }
    }
    _ = try await (read("a", ["x y:%", "ü"], 1), read("b", ["ü"], 1), read("c", [], 1))
    try await cache.invalidate(tag: "x y:%")
    #expect(try await (read("a", ["x y:%", "ü"], 2), read("b", ["ü"], 2), read("c", [], 2)) == (2, 1, 1))
    try await cache.invalidate(tag: "ü")
    try await cache.remove("c")
    #expect(try await (read("a", ["x y:%", "ü"], 3), read("b", ["ü"], 3), read("c", [], 3)) == (3, 3, 3))
  }

  @Test func `a user needs the right to the tags that a command reads`() {
    let tags: Set<Bytes> = ["{tern:cache}:tag:c:t", "{tern:cache}:tag:c:u"]
    #expect(tags.isSubset(of: ReadCache(cache: "c", key: "k", tags: ["t", "u"]).keys))
    let fence = Fence(lock: CacheKeys("c").lock("k"), token: 1)
    let command = FillCache(
      cache: "c", key: "k", value: "v", lifetime: 1, early: 0, tags: ["t", "u"], versions: [0, 0], fence: fence)
    #expect(tags.isSubset(of: command.keys))
  }

  @Test func `a value whose data change while it is computed is not kept`() async throws {
    let node = try started()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60))
    let first = try await cache.value(for: "k", tags: ["t"]) {
      try await cache.invalidate(tag: "t")
      return 1
    }
    let second = try await cache.value(for: "k", tags: ["t"]) { 2 }
    #expect((first, second) == (1, 2))
  }

  @Test func `a value in use is computed again before it expires, and requests do not wait for it`() async throws {
    let node = try started()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60), refresh: .seconds(60))
    let refreshed = Shared(false)
    #expect(try await cache.value(for: "k") { 1 } == 1)
    var values: [Int] = []
    while values.last != 2 {
      let value = try await cache.value(for: "k") {
        refreshed.change { $0 = true }
        return 2
      }
      values.append(value)
    }
    // The first request got the old value.
    #expect(values.first == 1 && refreshed.value)
  }
}
