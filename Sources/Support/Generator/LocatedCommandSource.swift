/// The Swift source of the overloads that note the caller's file and line. Sources/Tern/Commands/Located.swift explains
/// them.
struct LocatedCommandSource {
  struct Signature {
    let name: String
    let parameters: [TypedCommandOptions.Parameter]
    /// nil if the command returns nothing.
    let result: String?
    let isWrite: Bool

    fileprivate var declaration: String {
      let list: [String] = parameters.map(\.declaration) + ["fileID: StaticString = #fileID", "line: UInt = #line"]
      return "func \(name)(\(list.joined(separator: ", ")))"
    }

    func publicMethod(effects: String, body: String) -> String {
      let discardable: String = result != nil && isWrite ? "@discardableResult " : ""
      return "\(discardable)public \(declaration) \(effects)\(result.map { " -> \($0)" } ?? "") { \(body) }"
    }

    fileprivate func method(_ effects: String, _ body: String) -> String {
      "\(LocatedCommandSource.hidden) \(publicMethod(effects: effects, body: body))"
    }

    /// The call of the command's value, with the call site.
    fileprivate var locatedRun: String {
      let arguments: [String] = parameters.map(\.passed) + ["fileID: fileID", "line: line"]
      return "run(.\(name)(\(arguments.joined(separator: ", "))))"
    }
  }

  private static let hidden: String = "  @_documentation(visibility: internal)"
  /// Node+Keys.swift has faster methods with the same labels.
  private static let handWrittenOnNode: Set<String> = ["append", "lpush", "persist", "rpush", "sadd"]

  private var nodeWrites: [String] = []
  private var readingValues: [String] = []
  private var writingValues: [String] = []
  private var reading: [String] = []
  private var writing: [String] = []
  private var waiting: [String] = []
  private var leading: [String] = []

  mutating func addValue(_ signature: Signature) {
    // Only the full name selects the other overload.
    let plain: String = "Self.\(signature.name)(\(signature.parameters.map(\.label).joined()))"
    let arguments: String = signature.parameters.map(\.escaped).joined(separator: ", ")
    let value: String =
      "\(Self.hidden) public static \(signature.declaration) -> Self where Value == \(signature.result ?? "Void") "
      + "{ \(plain)(\(arguments)).at(fileID, line) }"
    if signature.isWrite { writingValues.append(value) } else { readingValues.append(value) }
  }

  mutating func addMethods(_ signature: Signature) {
    let call: String = signature.locatedRun
    let method: String = signature.method("throws(TernError)", "try \(call)")
    if signature.isWrite { writing.append(method) } else { reading.append(method) }
    leading.append(signature.method("async throws", "try await \(call)"))
  }

  /// Adds a node's synchronous write of one key, so that its warning in a cluster can name the call site.
  mutating func addNodeWrite(_ signature: Signature) {
    guard !Self.handWrittenOnNode.contains(signature.name) else { return }
    nodeWrites.append(signature.method("throws(TernError)", "try \(signature.locatedRun)"))
  }

  mutating func addWaiting(_ signature: Signature, request: String, conversion: String) {
    waiting.append(
      signature.method("async throws", "try await executeWaiting(\(request).at(fileID, line))\(conversion)"))
  }

  static func files(_ sources: [LocatedCommandSource]) -> [(name: String, text: String)] {
    func file(_ name: String, _ parts: [(owner: String, methods: (LocatedCommandSource) -> [String])]) -> (
      name: String, text: String
    ) {
      (
        "Located+\(name).swift",
        TypedCommandSource.file("", parts.map { ($0.owner, sources.flatMap($0.methods), "\n") })
      )
    }
    return [
      file("Reads", [("KeyspaceCommand", \.readingValues)]), file("Writes", [("KeyspaceCommand", \.writingValues)]),
      file(
        "Keyspace",
        [(TypedCommandSource.readers, \.reading), (TypedCommandSource.writers, \.writing), ("Node", \.waiting)]),
      file("Leader", [("Leader", { $0.leading + $0.waiting })]), file("Node", [("Node", \.nodeWrites)]),
    ]
  }
}
