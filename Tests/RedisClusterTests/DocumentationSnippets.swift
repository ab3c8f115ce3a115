import Tern

// The Swift code of the page Growing.md, and of the documentation comments about clusters. `DocumentationTests` compares them.

enum DocumentationSnippets {
  static func tags() -> [Bytes] {
    let cart = Namespace("cart").tagged("user:7")
    let items = cart["items"]  // cart:{user:7}:items
    let total = cart["total"]  // cart:{user:7}:total
    return [items, total]
  }

  static func copy(_ node: Node) async throws -> Node.Mirror {
    let mirror = try await node.mirror(to: ["10.0.0.1:6379"], password: "secret")
    print(try mirror.status.state, try mirror.status.keysCopied)
    return mirror
  }

  static func change(_ mirror: Node.Mirror) async throws {
    let report = try await mirror.switchOver()
    print("writes were paused for \(report.pause)")
  }

  static func goBack(_ mirror: Node.Mirror) async throws -> Duration {
    let pause = try await mirror.returnHere()
    return pause
  }

  static func choose(_ node: Node, _ addresses: [String]?) async throws -> Int {
    let store: any KeyspaceLeading =
      if let addresses { try await RedisClusterKeyspace(addresses) } else { node.leader }
    let visits = try await store.increment("visits")
    return visits
  }

  static func take(_ store: any KeyspaceLeading) async throws -> Int? {
    let script = "return tonumber(redis.call('GET', KEYS[1]) or 0) > 0 and redis.call('DECR', KEYS[1])"
    let left = try await store.run(.eval(script, keys: ["{shop}stock:pen"], as: Int?.self))
    return left
  }

  static func connect() async throws -> Int {
    let store: any KeyspaceLeading = try await RedisClusterKeyspace(["10.0.0.1:6379", "10.0.0.2:6379"])
    let visits = try await store.increment("visits")
    return visits
  }
}
