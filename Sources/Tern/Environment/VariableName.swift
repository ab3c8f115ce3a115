internal import TernNode

/// The name of a variable that is not a setting, and the setting that it may have been meant for.
struct VariableName {
  /// The first word, such as `TERN`.
  let prefix: String
  /// The others, in upper case and with abbreviations spelled out.
  let words: [String]

  private static let synonyms: [Substring: String] = [
    "DIR": "DIRECTORY", "FOLDER": "DIRECTORY", "CERT": "CERTIFICATE", "CRT": "CERTIFICATE", "CA": "AUTHORITY",
    "SSL": "TLS",
    "PASS": "PASSWORD", "PASSWD": "PASSWORD", "MS": "MILLISECONDS", "SECONDS": "MILLISECONDS",
  ]

  init(_ name: String) {
    let all: [String] = name.uppercased().split { !$0.isLetter && !$0.isNumber }.map { Self.synonyms[$0] ?? String($0) }
    prefix = all.first ?? ""
    words = Array(all.dropFirst())
  }

  /// The setting of which this is another spelling.
  var misspelledKey: SettingKey? {
    guard prefix == "TERN" else { return nil }
    return SettingKey.allCases.first { key in
      ([key.variable] + key.mistakenNames.map { "TERN_" + $0 }).contains {
        VariableName($0).words.joined() == words.joined()
      }
    }
      ?? firstKey { other in
        // One letter makes another word of a short one: TEST is not TEXT.
        other.joined().sorted() == words.joined().sorted()
          || other.joined().count > 4 && Spelling.distance(other.joined(), words.joined()) == 1
      }
  }

  /// A setting with a similar name. The variable may just as well be the program's own.
  var similarKey: SettingKey? {
    guard prefix == "TERN" else { return ["TERM", "TREN"].contains(prefix) ? firstKey { $0 == words } : nil }
    guard !words.isEmpty else { return nil }
    let own: Set<String> = Set(words)
    let telling: Set<String> = own.subtracting(["PORT", "FILE", "TEXT"])
    if let key = firstKey(where: { $0.joined().count > 7 && Spelling.distance($0.joined(), words.joined()) == 2 }) {
      return key
    }
    if let key = firstKey(where: { own.isSubset(of: $0) || telling.isSuperset(of: $0) }) { return key }
    if !own.isDisjoint(with: ["CLUSTER", "JOIN", "PEERS", "NODES", "DISCOVERY"]) { return .join }
    if !own.isDisjoint(with: ["DATA", "VOLUME", "STORAGE"]) { return .directory }
    return own.contains("TLS") ? .certificate : nil
  }

  private func firstKey(where matches: (_ words: [String]) -> Bool) -> SettingKey? {
    SettingKey.allCases.first { matches(VariableName($0.variable).words) }
  }
}
