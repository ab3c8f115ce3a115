/// Users' text inside a command that they are advised to paste into a shell.
package enum ShellWord {
  /// `text` as one word, in which a POSIX shell expands nothing.
  package static func quoted(_ text: String) -> String {
    let parts: [String] = text.unicodeScalars.split(separator: "'", omittingEmptySubsequences: false).map(String.init)
    return "'" + parts.joined(separator: #"'\''"#) + "'"
  }
}
