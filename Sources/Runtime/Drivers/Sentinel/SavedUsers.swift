internal import TernEngine
internal import TernNode

/// The users in a sentinel's separate state file: `user …` as they are, and `configured user …` as the configuration
/// described them at that time. Each user is the words after `user`.
struct SavedUsers {
  private var present: [[[UInt8]]] = []
  private var configured: [[[UInt8]]] = []

  init(present: [[[UInt8]]], configured: [[[UInt8]]]) {
    self.present = present
    self.configured = configured
  }

  /// - Parameter text: other lines are ignored
  init(text: [UInt8]) {
    let (user, mark): ([UInt8], [UInt8]) = (Array("user".utf8), Array("configured".utf8))
    for words in text.split(separator: 10).compactMap({ QuotedArguments.split($0) }) where words.count > 2 {
      if words[0] == user { present.append(Array(words[1...])) }
      if words[0] == mark, words[1] == user { configured.append(Array(words[2...])) }
    }
  }

  /// Empty if no user was changed at run time.
  var text: [UInt8] {
    guard present != configured else { return [] }
    let lines: [String] =
      present.map(ConfigurationRewrite.line(ofUser:))
      + configured.map { "configured " + ConfigurationRewrite.line(ofUser: $0) }
    return lines.flatMap { Array($0.utf8) + [10] }
  }

  /// A user that the configuration describes differently now follows the configuration, and all others this file. nil
  /// if it has no users.
  func merged(into current: [[[UInt8]]]) -> [[[UInt8]]]? {
    guard !present.isEmpty else { return nil }
    let edited: Set<[UInt8]> = Set(Set(current).symmetricDifference(configured).compactMap(\.first))
    return current.filter { edited.contains($0[0]) } + present.filter { !edited.contains($0[0]) }
  }
}
