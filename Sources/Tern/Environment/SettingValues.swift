internal import TernDrivers
internal import TernNode

/// Parses the values of a source, and collects the slips among them.
///
/// Files of variables are often read without a shell, so values arrive with quotes, comments or a carriage return.
struct SettingValues {
  let source: any SettingsSource
  var slips: [SettingSlip]

  init(_ source: any SettingsSource) {
    self.source = source
    slips = source.strays
  }

  func text(_ key: SettingKey) -> String? { source.value(of: key).map(Self.cleaned) }

  func list(_ key: SettingKey) -> [String]? {
    text(key)?.split { $0 == "," || $0.isWhitespace }.map { Self.cleaned(String($0)) }
  }

  func parsed<Value>(_ key: SettingKey, as wanted: String, _ parse: (String) -> Value?) throws(TernError) -> Value? {
    guard let text: String = text(key) else { return nil }
    guard let value: Value = parse(text) else { throw error(key, "must be \(wanted), not \(text.debugDescription)") }
    return value
  }

  func number(_ key: SettingKey) throws(TernError) -> Int? { try parsed(key, as: "a whole number") { Int($0) } }

  func duration(_ key: SettingKey) throws(TernError) -> Duration? { try number(key).map { .milliseconds($0) } }

  func choice<Value>(_ key: SettingKey, _ choices: KeyValuePairs<String, Value>) throws(TernError) -> Value? {
    try parsed(key, as: "one of " + choices.map(\.key).joined(separator: ", ")) { text in
      choices.first { $0.key == text.lowercased() }?.value
    }
  }

  mutating func port(_ key: SettingKey) throws(TernError) -> Int? {
    guard let text: String = text(key), ServiceLink.isAddress(text) else { return try number(key) }
    let finding: String =
      "\(source.name(of: key)) is ignored: \(text) is the address of a Kubernetes service. Set it to a port number"
    slips.append(SettingSlip(.warn, finding, unless: .isSet(key)))
    return nil
  }

  /// A password is never changed, since other members and clients may have the same bytes.
  mutating func secret(_ key: SettingKey) -> String? {
    guard let typed: String = source.value(of: key) else { return nil }
    if typed != Self.cleaned(typed) {
      warn(key, "has quotes, a space or a line end around it, and they are part of the password")
    }
    return typed
  }

  /// A path that the node may create. If it exists as it was typed, it may hold the data, so it is used.
  mutating func path(_ key: SettingKey) throws(TernError) -> String? {
    guard let typed: String = source.value(of: key) else { return nil }
    let path: String = Self.cleaned(typed)
    let needsShell: Bool =
      ["~", "$", "'"].contains { path.hasPrefix($0) } || ["/$", "${", "$(", " #", "\""].contains { path.contains($0) }
    guard needsShell || path != typed else { return path }
    if (try? SystemFile.realPath(typed)) != nil {
      warn(key, "is \(typed.debugDescription), which looks like a mistake. It is used as it is, because it exists")
      return typed
    }
    if needsShell {
      throw error(
        key,
        "must be a plain path without variables, '~' or a comment, not \(Credentials.hidden(in: path).debugDescription)"
      )
    }
    return path
  }

  /// Notes the given settings in the group of `key`, which is missing. They have no effect without it.
  mutating func noteDependents(of key: SettingKey) {
    let given: [SettingKey] = SettingKey.allCases.filter { other in
      other.path.first == key.path.first && text(other).map { !$0.isEmpty && !ServiceLink.isAddress($0) } == true
    }
    guard !given.isEmpty else { return }
    let names: String = given.map { source.name(of: $0) }.joined(separator: ", ")
    let finding: String = "\(names) \(given.count == 1 ? "has" : "have") no effect without \(source.name(of: key))"
    slips.append(SettingSlip(.refuse, finding, unless: .isSet(key), then: .warn))
  }

  mutating func warn(_ key: SettingKey, _ predicate: String) {
    slips.append(SettingSlip(.warn, "\(source.name(of: key)) \(predicate)"))
  }

  func error(_ key: SettingKey, _ predicate: String) -> TernError {
    TernError(.configuration, "\(source.name(of: key)) \(predicate)")
  }

  /// Removes the white space and a pair of quotes around a value.
  private static func cleaned(_ typed: String) -> String {
    var text: Substring = typed.drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    let inner: Substring = text.dropFirst().dropLast()
    guard text.count > 1, let quote = text.first, "\"'".contains(quote), text.last == quote, !inner.contains(quote)
    else {
      return String(text)
    }
    return String(inner)
  }
}
