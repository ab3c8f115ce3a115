package import TernEngine

/// A `Procedure` without its generic types. An engine knows it as an ordinary custom command.
///
/// Two versions of a program run side by side during a deploy, and may use one name for different code. So a call from
/// Swift ends with a *signature*: a word that names the types of its arguments and of its result. The leader refuses a
/// call whose signature differs from its own. Optional arguments at the end that are nil are left out of both, so that
/// a new version can add some. Calls of Redis clients have no signature.
package final class ProcedureDefinition: Sendable {
  typealias Body = @Sendable (borrowing Writer, ProcedureArguments) throws -> RESPValue

  /// Not UTF-8, so that a command of an older release cannot take the signature for a text.
  private static let signatureMark: [UInt8] = [0xFF] + "tern:types:".utf8

  /// In upper case, with a dot.
  package let name: String
  /// The fewest arguments that a call can have.
  let requiredCount: Int
  /// `signatures[n]` belongs to a call with n arguments.
  let signatures: [Bytes]
  /// The types of errors that the declaration has listed.
  let errorTypes: [any (Codable & Error).Type]
  private let parameters: [CustomCommandSpec.Argument]
  private let body: Body

  init(
    name: String, parameters: [any Codable.Type], result: Any.Type, errorTypes: [any (Codable & Error).Type],
    body: @escaping Body
  ) {
    self.name = (name.contains(".") ? name : "app." + name).uppercased()
    self.errorTypes = errorTypes
    self.body = body
    let optionals: [(any OptionalArgument.Type)?] = parameters.map { $0 as? any OptionalArgument.Type }
    let requiredCount: Int = (optionals.lastIndex { $0 == nil } ?? -1) + 1
    self.requiredCount = requiredCount
    self.parameters = parameters.indices.map { index in
      let plainType = (optionals[index]?.wrappedType ?? parameters[index]) as? any PlainValue.Type
      return CustomCommandSpec.Argument(
        "argument-\(index + 1)", plainType?.argumentType ?? "string", isOptional: index >= requiredCount)
    }
    let typeNames: [String] = parameters.map(Self.portableName)
    let resultName: String = Self.portableName(of: result)
    signatures = (0...typeNames.count).map { count in
      Bytes(Self.signatureMark + "(\(typeNames.prefix(count).joined(separator: ", "))) -> \(resultName)".utf8)
    }
  }

  /// The name of a type with its enclosing types, as in `Array<Order.ID>`. It has no modules, since two versions of a
  /// service may be programs with different names.
  private static func portableName(of type: Any.Type) -> String {
    let fullName = String(reflecting: type)
    // The context of a private or local type is in parentheses, and differs between builds.
    guard !fullName.contains("(") else { return String(describing: type) }
    var name: String = ""
    var isInModule: Bool = true
    for character in fullName {
      if !isInModule { name.append(character) }
      if character == "." { isInModule = false }
      if character == "<" || character == " " { isInModule = true }
    }
    return name
  }

  static func isSignature(_ word: Bytes) -> Bool { word.starts(with: signatureMark) }

  /// The command for an engine.
  ///
  /// - Parameter find: returns the procedure that the engine's node has at the time of a call
  package func command(
    for host: some CommandHost, identity: ObjectIdentifier, find: @escaping @Sendable (Engine) -> ProcedureDefinition?
  ) -> CustomCommandSpec {
    CustomCommandSpec(
      name, summary: "", arguments: parameters, arity: -1, identity: identity, keys: { _ in [] },
      run: { [weak host, name] (call) throws(CommandError) in
        try CommandError.converting {
          guard let host, let procedure: ProcedureDefinition = find(call.engine) else { throw Node.notRunning }
          return try host.transaction(of: name, for: call) { db in
            try host.running(name) {
              try db.withinMemory { try procedure.answer(call.words(from: 1), in: db) }
            }
          }
        }
      })
  }

  /// Runs a call. The caller undoes its changes if it throws.
  ///
  /// - Parameter words: the call without the name
  func answer(_ words: [Bytes], in db: borrowing Writer) throws -> RESPValue {
    let signature: Bytes? = words.last.flatMap { Self.isSignature($0) ? $0 : nil }
    let count: Int = signature == nil ? words.count : words.count - 1
    let isPossibleCount: Bool = (requiredCount...parameters.count).contains(count)
    if let signature, !isPossibleCount || signature != signatures[count] {
      let ownTypes: String = Self.text(of: signatures[parameters.count])
      throw TernError(line: "ERR \(name) takes \(ownTypes), not \(Self.text(of: signature))")
    }
    guard isPossibleCount else { throw TernError(CommandError.wrongArity(name.lowercased())) }
    let arguments = ProcedureArguments(words.prefix(count), of: name, areFromSwift: signature != nil)
    do { return try body(db, arguments) } catch {
      throw signature == nil ? error : ThrownError.packed(error)
    }
  }

  private static func text(of signature: Bytes) -> String {
    printable(Array(signature.dropFirst(signatureMark.count).prefix(1000)))
  }
}
