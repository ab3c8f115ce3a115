/// The place of a closure or a command in the source. Created for each of them, so it must cost nothing.
package struct CallSite: Sendable, CustomStringConvertible {
  package let file: StaticString
  package let line: UInt

  init(_ file: StaticString, _ line: UInt) {
    self.file = file
    self.line = line
  }

  package var description: String { "\(file):\(line)" }

  /// Methods of this module create commands, too. Their places would not help anyone.
  var isInProgram: Bool { !"\(file)".hasPrefix("Tern/") }
}

extension KeyspaceRequest {
  /// Notes where the program has written the command, for ``SlotCheck``.
  consuming func at(_ fileID: StaticString, _ line: UInt) -> KeyspaceRequest {
    site = CallSite(fileID, line)
    return self
  }
}
