import Logging
import Tern
import TestSupport
import Testing

/// Runs programs with different types one after the other, on one directory.
struct Restarts {
  let directory: TemporaryDirectory

  init() throws { directory = try TemporaryDirectory() }

  func node(_ types: [any Record.Type], declare: (Node) -> Void = { _ in }) throws -> Node {
    var configuration = Node.Configuration(port: 0)
    configuration.directory = directory.path
    let node = try Node(configuration: configuration, logger: .init(label: "quiet") { _ in SwiftLogNoOpLogHandler() })
    func add(_ type: (some Record).Type) { _ = node.keyspace.records(type) }
    for type in types { add(type) }
    declare(node)
    try node.start()
    return node
  }

  func run(_ types: any Record.Type..., body: (TernKeyspace, TestClient) async throws -> Void) async throws {
    let node = try node(types)
    defer { withExtendedLifetime(directory) { node.stop() } }
    try await body(node.keyspace, TestClient(port: try #require(node.port)))
  }
}
