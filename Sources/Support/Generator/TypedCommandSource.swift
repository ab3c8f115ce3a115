import TernEngine

/// The Swift source of one group of typed commands. Each command is encoded once, as a `KeyspaceCommand`. The methods
/// of `TernKeyspace` and the synchronous ones run that value.
struct TypedCommandSource {
  struct Signature {
    let name: String
    let parameters: [TypedCommandOptions.Parameter]
    /// nil if the command returns nothing.
    let result: String?
    let isWrite: Bool

    /// The plain `GET` must lose against the overload that decodes the value of a `Key`.
    var rank: String { name == "get" ? "@_disfavoredOverload " : "" }
    var attributes: String { rank + (result != nil && isWrite ? "@discardableResult " : "") }
    var returned: String { result.map { " -> \($0)" } ?? "" }
    var declaration: String { "func \(name)(\(parameters.map(\.declaration).joined(separator: ", ")))" }
    /// The expression that makes the `KeyspaceCommand`.
    var command: String { ".\(name)(\(parameters.map(\.passed).joined(separator: ", ")))" }
    /// As in `zcount(_:min:max:)`.
    var labelled: String { "\(name)(\(parameters.map(\.label).joined()))" }
  }

  /// All methods with their labels, `zcount(_:min:max:)`.
  private(set) var signatures: [String] = []

  private(set) var keyspace: KeyspaceCommandSource = KeyspaceCommandSource()

  private var options = TypedCommandOptions()
  private var values: [String] = []
  private var reading: [String] = []
  private var writing: [String] = []

  /// The source is that of another product than Tern. It cannot link to Tern's documentation.
  private let isOutside: Bool

  init(_ commands: [(fullName: String, spec: CommandSpec)], isOutside: Bool = false) {
    self.isOutside = isOutside
    for (fullName, spec) in commands { add(fullName, spec) }
  }

  var text: String {
    Self.file(
      (isOutside ? "\npublic import Tern\n" : "") + options.text,
      [
        (Self.readers, reading, "\n\n"), (Self.writers, writing, "\n\n"),
        ("KeyspaceCommand", values, "\n"), ("TernKeyspace", isOutside ? keyspace.methods : [], "\n\n"),
      ])
  }

  static let readers: String = "KeyspaceReading where Self: ~Copyable"
  static let writers: String = "KeyspaceWriting where Self: ~Copyable"

  static func file(_ head: String, _ extensions: [(owner: String, methods: [String], separator: String)]) -> String {
    var body: String = head
    for (owner, methods, separator) in extensions where !methods.isEmpty {
      body += "\nextension \(owner) {\n\(methods.joined(separator: separator))\n}\n"
    }
    let foundation = """

      #if canImport(FoundationEssentials)
        public import FoundationEssentials
      #else
        public import Foundation
      #endif

      """
    return """
      // Generated from the command table. To update it, run `swift run tern-generate`.

      """ + (body.contains("Date") ? foundation : "") + body
  }

  private mutating func add(_ fullName: String, _ spec: CommandSpec) {
    let parts = fullName.split(separator: "|").map { $0.uppercased() }
    options.begin(parts)
    let function = fullName.split { "|_.".contains($0) }.map(String.init).enumerated()
      .map { $0 == 0 ? $1 : TypedCommandWriter.capitalized($1) }.joined()
    let result = TypedCommandResult.of(fullName)
    let isWrite = spec.flags.isHostWrite
    let name = ".init(\"\(parts[0])\")" + parts.dropFirst().map { ".word(\"\($0)\")" }.joined()
    let command: String = "`\(parts.joined(separator: " "))`"
    let summary: String = "\(spec.summary) This is the command \(command)."
    let waitingSummary: String = "\(summary) See <doc:Messages#Wait-for-elements>."
    let isAlwaysWaiting = TypedCommandWriter.waiting.contains(fullName)

    if !isAlwaysWaiting {
      let arguments = TypedCommandWriter.shaped(spec.arguments, fullName).filter { !$0.isBlock }
      let (parameters, encoding) = options.lower(arguments)
      let signature = Signature(name: function, parameters: parameters, result: result.type, isWrite: isWrite)
      signatures.append(signature.labelled)

      let head: String = "\(signature.attributes)public \(signature.declaration) throws(TernError)\(signature.returned)"
      let method: [String] =
        Array(Self.documentation(spec, fullName).dropLast(isOutside ? 1 : 0))
        + ["\(head) { try run(\(signature.command)) }"]
      if isWrite { writing.append(Self.indented(method)) } else { reading.append(Self.indented(method)) }

      let conversion = result == .nothing ? "_ in" : result == .reply ? "$0" : "try $0\(result.conversion)"
      values.append(
        Self.indented([
          "/// \(summary)",
          "\(signature.rank)public static \(signature.declaration) -> Self where Value == \(result.type ?? "Void") "
            + "{ Self(\(name)\(encoding)) { \(conversion) } }",
        ]))
      keyspace.add(signature, summary: summary)
    }
    if isAlwaysWaiting || TypedCommandWriter.optionallyWaiting.contains(fullName) {
      var arguments = TypedCommandWriter.shaped(spec.arguments, fullName)
      for i in arguments.indices where arguments[i].isBlock { arguments[i].isOptional = false }
      let (parameters, encoding) = options.lower(arguments)
      let signature = Signature(name: function, parameters: parameters, result: result.type, isWrite: isWrite)
      signatures.append(signature.labelled)
      keyspace.addWaiting(signature, summary: waitingSummary, request: name + encoding, conversion: result.conversion)
    }
  }

  private static func indented(_ lines: [String]) -> String { lines.map { "  " + $0 }.joined(separator: "\n") }

  // MARK: documentation

  private static func documentation(_ spec: CommandSpec, _ fullName: String) -> [String] {
    var lines = ["/// \(spec.summary)", "///"]
    let origin = fullName == "delifeq" ? "Valkey" : spec.group.moduleName.map { "Redis's module \($0)" } ?? "Redis"
    lines.append(
      """
      /// This is the command `\(fullName.uppercased().replacing("|", with: " "))`, available since \(origin) \
      \(spec.since). Complexity: \(spec.complexity).
      """
    )
    if let deprecated = spec.deprecated {
      lines.append("/// Deprecated since \(deprecated.since), and replaced by \(deprecated.replacedBy).")
    }
    let own: String =
      errors[fullName] ?? (isOfType(spec) ? "``TernError/Code/wrongType`` if a key holds another kind of value" : "")
    lines.append("/// - Throws: \(own.isEmpty ? "a ``TernError``" : own); see <doc:TypedCommands#Errors>.")
    return lines
  }

  /// Whether the command needs a key to hold one type: not if it only replaces the value.
  private static func isOfType(_ spec: CommandSpec) -> Bool {
    let types: ACLCategories = [.string, .list, .hash, .set, .sortedSet, .stream, .bitmap, .geo, .hyperLogLog]
    return (spec.group.moduleName != nil || !spec.categories.isDisjoint(with: types))
      && spec.keys.contains { $0.flags.isDisjoint(with: [.overwrite, .notKey]) }
  }

  /// Errors that the command table does not mention.
  private static let errors: [String: String] = {
    var errors = [
      "set": "``TernError/Code/wrongType`` with `get`, if the key holds another kind of value",
      // A value of another type counts as missing.
      "mget": "", "bf.exists": "", "bf.mexists": "",
      // Has its own error for another type.
      "lcs": "",
    ]
    for name in ["incr", "incrby", "decr", "decrby"] {
      errors[name] = "``TernError/Code/wrongType``, ``TernError/Code/notAnInteger``"
    }
    return errors
  }()
}

extension CommandArgument {
  /// `BLOCK milliseconds`.
  fileprivate var isBlock: Bool { token.map { "\($0)" } == "BLOCK" }
}
