/// The file and line of a closure or a command in the source. One is created for every call, so it must cost nothing.
package struct CallSite: Sendable, CustomStringConvertible {
  package let file: StaticString
  package let line: UInt

  package init(_ file: StaticString, _ line: UInt) {
    self.file = file
    self.line = line
  }

  /// For a call that cannot know its file and line.
  static var unknown: CallSite { CallSite("Tern/", 0) }

  package var description: String { "\(file):\(line)" }

  /// Methods of this package make calls, too. Their call sites would not help anyone.
  var isInProgram: Bool { file.withUTF8Buffer { name in !Self.modules.contains { name.starts(with: $0.utf8) } } }

  private static let modules: [String] = [
    "Tern/", "TernServices/", "TernSearch/", "TernJSON/", "TernHummingbird/", "TernConsole/",
  ]
}
