/// The Swift source of the typed methods of `TernKeyspace`. Each passes a command and the call site to `run`.
struct KeyspaceCommandSource {
  private(set) var methods: [String] = []

  mutating func add(_ signature: LocatedCommandSource.Signature, summary: String) {
    let command: String = ".\(signature.name)(\(signature.parameters.map(\.passed).joined(separator: ", ")))"
    add(signature, summary: summary, body: "try await run(\(command), fileID: fileID, line: line)")
  }

  /// - Parameters:
  ///   - request: the expression that encodes the command
  ///   - conversion: the call that turns its reply into the result
  mutating func addWaiting(
    _ signature: LocatedCommandSource.Signature, summary: String, request: String, conversion: String
  ) {
    let body: String = "try await executeWaiting(\(request), fileID: fileID, line: line)\(conversion)"
    add(signature, summary: summary, body: body)
  }

  private mutating func add(_ signature: LocatedCommandSource.Signature, summary: String, body: String) {
    methods.append("  /// \(summary)\n  " + signature.publicMethod(effects: "async throws", body: body))
  }

  var text: String { TypedCommandSource.file("", [("TernKeyspace", methods, "\n\n")]) }
}
