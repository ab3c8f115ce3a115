/// Keeps the secret keys that a backup's location may contain out of logs and errors.
package enum Credentials {
  /// Replaces the values in rclone's connection strings, as in `:s3,secret_access_key=***:bucket`.
  package static func hidden(in text: String) -> String {
    var shown: String = ""
    var rest: Substring = text[...]
    while let comma: String.Index = rest.firstIndex(of: ",") {
      let name: Substring = rest[comma...].dropFirst().prefix { $0.isLetter || $0.isNumber || $0 == "_" }
      shown += rest[..<name.endIndex]
      rest = rest[name.endIndex...]
      guard !name.isEmpty, rest.first == "=" else { continue }
      shown += "=***"
      rest = afterValue(rest.dropFirst())
    }
    return shown + rest
  }

  /// A value ends at a comma or a colon outside of quotes. A doubled quote closes and reopens them.
  private static func afterValue(_ text: Substring) -> Substring {
    var quote: Character?
    return text.drop { character in
      if character == quote { quote = nil } else if quote == nil, "'\"".contains(character) { quote = character }
      return quote != nil || !",:".contains(character)
    }
  }
}
