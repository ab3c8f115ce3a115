/// The Swift source of the typed methods of `TernKeyspace`. Each passes a command and the call site to `run`.
struct KeyspaceCommandSource {
  private static let callSite: String = "fileID: StaticString = #fileID, line: UInt = #line"

  private(set) var methods: [String] = []

  mutating func add(_ signature: TypedCommandSource.Signature, summary: String) {
    add(signature, summary: summary, body: "try await run(\(signature.command), fileID: fileID, line: line)")
  }

  /// - Parameters:
  ///   - request: the expression that encodes the command
  ///   - conversion: the call that turns its reply into the result
  mutating func addWaiting(
    _ signature: TypedCommandSource.Signature, summary: String, request: String, conversion: String
  ) {
    let body: String = "try await executeWaiting(\(request), fileID: fileID, line: line)\(conversion)"
    add(signature, summary: summary, body: body)
  }

  private mutating func add(_ signature: TypedCommandSource.Signature, summary: String, body: String) {
    let list: String = "\(signature.parameters.map { $0.declaration + ", " }.joined())\(Self.callSite)"
    let head: String = "\(signature.attributes)public func \(signature.name)(\(list))"
    methods.append("  /// \(summary)\n  \(head) async throws\(signature.returned) { \(body) }")
  }

  var text: String { TypedCommandSource.file("", [("TernKeyspace", methods, "\n\n")]) }
}
