// The overloads of `code` differ in `async`, which selects one.
// swift-format-ignore-file: AmbiguousTrailingClosureOverload

import Tern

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
