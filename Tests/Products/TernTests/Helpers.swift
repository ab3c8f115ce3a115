// The overloads of `code` differ in `async`, which selects one.
// swift-format-ignore-file: AmbiguousTrailingClosureOverload

import Tern
import Testing

func started(_ configuration: Node.Configuration = .init()) throws -> Node {
  let node: Node = try Node(configuration: configuration)
  try node.start()
  return node
}

func withNode(_ configuration: Node.Configuration = .init(), _ body: (Node) throws -> Void) throws {
  let node: Node = try started(configuration)
  defer { node.stop() }
  try body(node)
}

func withStandalone(_ configuration: Node.Configuration = .init(), _ body: (StandaloneKeyspace) throws -> Void) throws {
  try withNode(configuration) { node in try body(try node.standalone()) }
}

/// The result of `body`, which must write, and the token of its writes.
func withToken<Value>(
  _ body: nonisolated(nonsending) () async throws -> Value
) async throws -> (value: Value, token: ConsistencyToken) {
  let (value, token) = try await ConsistencyToken.ofWrites(body)
  return (value, try #require(token))
}

/// The error that `body` throws.
func failure(_ body: () async throws -> Void) async -> TernError? {
  do { try await body() } catch { return error as? TernError }
  return nil
}

func code(_ body: () async throws -> Void) async -> TernError.Code? { await failure(body)?.code }

func code(_ body: () throws -> Void) -> TernError.Code? {
  do { try body() } catch { return (error as? TernError)?.code }
  return nil
}
