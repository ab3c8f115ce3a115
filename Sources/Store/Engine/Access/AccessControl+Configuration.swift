/// Users as lines of a configuration file: `user alice on >secret ~app:* +@read`.
extension AccessControl {
  /// - Parameters:
  ///   - lines: the words after `user`, starting with the name
  ///   - ignoresUnknown: for a sentinel, which has few of a node's commands
  /// - Returns: an error in Redis's words, if there is one
  package func adopt(lines: [[[UInt8]]], ignoresUnknown: Bool = false) -> String? {
    for words in lines {
      guard let name = words.first else { continue }
      let shown = String(decoding: name, as: UTF8.self)
      guard !name.hasSpace else {
        return "Error in user declaration '\(shown)': Usernames can't contain spaces or null characters"
      }
      let (rules, unmatched) = Self.joinSelectors(Array(words.dropFirst()))
      guard unmatched == nil else {
        return "Error in user declaration '\(shown)': Unmatched parenthesis in selector definition."
      }
      var problem: AccessRuleProblem?
      let rights = newRights(rules) { if !ignoresUnknown || $0.error != .unknownCommand { problem = problem ?? $0 } }
      if let problem {
        // The error must not contain passwords, as it is logged.
        let isSecret = [UInt8(ascii: ">"), UInt8(ascii: "<")].contains(problem.rule.first)
        let rule = isSecret ? "(a password)" : String(decoding: problem.rule, as: UTF8.self)
        return "Error loading ACL rule '\(rule)' for the user named '\(shown)': \(problem.error.text)"
      }
      set(name, to: rights)
    }
    return nil
  }

  /// The words after `user` for each user that a configuration must contain. The default user is omitted if
  /// `requirepass` describes it completely.
  package func configurationLines(requirepass: [UInt8]?) -> [[[UInt8]]] {
    let plain = AccessControl(table)
    plain.setDefaultPassword(requirepass)
    let users = sortedUsers.filter { $0 !== defaultUser || $0.line != plain.defaultUser.line }
    return users.map(\.words)
  }

  /// The words after `user` for each user.
  package var allLines: [[[UInt8]]] { sortedUsers.map(\.words) }
}

extension User {
  fileprivate var words: [[UInt8]] { [name] + rights.text.split(separator: UInt8(ascii: " ")).map(Array.init) }
}
