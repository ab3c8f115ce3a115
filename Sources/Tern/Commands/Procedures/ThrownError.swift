internal import TernEngine

/// Carries an error of a procedure to its Swift caller, in the line of an error reply: `THROWN type length JSON text`.
///
/// The caller finds the type by its mangled name. Swift cannot do that for a private or local type, so such a type has
/// its plain name, which the caller looks for among those that the declaration lists. The text remains for a caller
/// that cannot read the error, as in a deploy.
enum ThrownError {
  /// A `TernError` whose code an ordinary error reply would lose.
  private struct OwnError: Codable {
    let code: String
    let message: String
    let serverCode: String?
  }

  private static let code: String = "THROWN"
  private static let ownErrorName: String = "Tern.TernError"
  /// With its text, the line stays below the 64 KB that readers of replies accept.
  private static let jsonBytesMax: Int = 40_000

  /// Returns the error itself if it needs no packing, or cannot be encoded.
  static func packed(_ error: any Error) -> any Error {
    let typeName: String
    let value: any Encodable
    if let own = error as? TernError {
      guard TernError(ofCommand: own).code != own.code else { return error }
      typeName = ownErrorName
      value = OwnError(code: own.code.rawValue, message: own.message, serverCode: own.serverCode)
    } else if let codable = error as? any Codable & Error {
      typeName = name(of: Swift.type(of: codable))
      value = codable
    } else {
      return error
    }
    guard let json: [UInt8] = try? ExactForm.json(value), json.count <= jsonBytesMax else { return error }
    let text: String = CommandError(thrownBy: error).line
    return CommandError("\(code) \(typeName) \(json.count) \(String(decoding: json, as: UTF8.self)) \(text)")
  }

  /// The error that a procedure has thrown; nil if `reply` is an ordinary error.
  static func unpacked(_ reply: TernError, among listedTypes: [any (Codable & Error).Type]) -> (any Error)? {
    guard reply.serverCode == code else { return nil }
    let parts: [ArraySlice<UInt8>] = Array(reply.message.utf8).split(separator: UInt8(ascii: " "), maxSplits: 3)
    guard parts.count == 4, let length = Int(String(decoding: parts[2], as: UTF8.self)), length >= 0 else { return nil }
    let typeName = String(decoding: parts[1], as: UTF8.self)
    let json = Array(parts[3].prefix(length))
    let text = String(decoding: parts[3].dropFirst(length).dropFirst(), as: UTF8.self)
    if typeName == ownErrorName, let own: OwnError = try? ExactForm.value(OwnError.self, json: json) {
      return TernError(TernError.Code(rawValue: own.code), own.message, serverCode: own.serverCode)
    }
    guard let errorType = listedTypes.first(where: { name(of: $0) == typeName }) ?? type(named: typeName) else {
      guard typeName.hasPrefix(hiddenMark) else { return TernError(line: text) }
      let advice: String = "to catch it as \(typeName.dropFirst()), list that private type in procedure(_:throwing:)"
      return TernError(line: "\(text) (\(advice))")
    }
    return (try? ExactForm.value(errorType, json: json)) ?? TernError(line: text)
  }

  /// Begins the name of a private or local type.
  private static let hiddenMark: String = "."

  private static func name(of type: Any.Type) -> String {
    // The full name of a private or local type has its context in parentheses, in every kind of build.
    if !String(reflecting: type).contains("("), let mangled: String = _mangledTypeName(type) { return mangled }
    return hiddenMark + String(describing: type).filter { $0 != " " }
  }

  private static func type(named name: String) -> (any (Codable & Error).Type)? {
    name.hasPrefix(hiddenMark) ? nil : _typeByName(name) as? any (Codable & Error).Type
  }
}
