/// The file with the users (`aclfile`), which has a line `user NAME RULE…` for each.
package struct AccessFile {
  package let users: [[UInt8]: UserRights]

  /// Parses a whole file. Any error makes it invalid. The message has the number of each wrong line, in Redis's words.
  ///
  /// - Parameter name: the name of the file for errors
  package init(_ contents: [UInt8], name: String, _ access: AccessControl) throws(AccessFileError) {
    let text: [UInt8]
    do throws(TextFileError) { text = try TextFile.normalized(contents) } catch {
      throw AccessFileError("\(name): \(error). ")
    }
    var users: [[UInt8]: UserRights] = [:]
    var errors = ""
    for (i, line) in text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
      let words = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }.map(Array.init)
      if words.isEmpty || words[0].first == UInt8(ascii: "#") { continue }
      guard words.count >= 2, words[0] == Array("user".utf8) else {
        errors += "\(name):\(i + 1) should start with user keyword followed by the username. "
        continue
      }
      let user = words[1]
      guard users[user] == nil else {
        errors += "WARNING: Duplicate user '\(String(decoding: user, as: UTF8.self))' found on line \(i + 1). "
        continue
      }
      let (rules, unmatched) = AccessControl.joinSelectors(Array(words.dropFirst(2)))
      guard unmatched == nil else {
        errors += "\(name):\(i + 1): Unmatched parenthesis in selector definition."
        continue
      }
      var hasOtherError = false
      users[user] = access.newRights(rules) { problem in
        let rule = String(decoding: problem.rule, as: UTF8.self)
        if problem.error == .unknownCommand {
          errors += "\(name):\(i + 1): Error in applying operation '\(rule)': \(problem.error.text). "
        } else if !hasOtherError {
          // Rules may contain passwords, so they are not quoted. After one error, others in the line are often its
          // consequence.
          errors += "\(name):\(i + 1): \(problem.error.text). "
          hasOtherError = true
        }
      }
    }
    if !errors.isEmpty { throw AccessFileError(errors) }
    self.users = users
  }

  /// The default user exists even if the file does not describe it.
  package func rights(of name: [UInt8], _ access: AccessControl) -> UserRights? {
    users[name] ?? (name == AccessControl.defaultName ? .unlimited(access.table) : nil)
  }
}

/// An error in a file of users.
package struct AccessFileError: Error, CustomStringConvertible {
  package let description: String

  init(_ errors: String) {
    description = errors + "WARNING: ACL errors detected, no change to the previously active ACL rules was performed"
  }
}

extension AccessControl {
  /// The contents of the file for ACL SAVE.
  package var fileText: [UInt8] { sortedUsers.flatMap { $0.line + [UInt8(ascii: "\n")] } }
}
