/// An error reply without the `-`. It begins with a code.
package struct CommandError: Error, Hashable, Sendable, CustomStringConvertible {
  package var line: String
  /// The exact bytes of the line if it quotes an argument that is not UTF-8.
  package var bytes: [UInt8]?
  /// INFO has already counted the error, as it comes from a command that a script has called.
  package var isCounted = false
  package init(_ line: String) { self.line = line }

  /// A line that need not be UTF-8.
  package init(bytes: [UInt8], isCounted: Bool) {
    line = String(decoding: bytes, as: UTF8.self)
    self.bytes = bytes
    self.isCounted = isCounted
  }

  /// A line that quotes input from a client. As in Redis, which formats C strings, the quoted part ends before a zero
  /// byte, and the line before its last line break.
  package init(_ start: StaticString, quoting parts: [UnsafeRawBufferPointer], between: StaticString = "") {
    var bytes = Array("\(start)".utf8)
    for (i, part) in parts.enumerated() {
      if i > 0 { bytes += Array("\(between)".utf8) }
      bytes += part.prefix { $0 != 0 }
    }
    while let last = bytes.last, last == 13 || last == 10 { bytes.removeLast() }
    line = String(decoding: bytes, as: UTF8.self)
    self.bytes = bytes
  }
  package var description: String { line }

  /// Marks the error of a script that has already changed data.
  package static let writtenMark = " (after writes)"

  var withWrittenMark: CommandError {
    CommandError(bytes: (bytes ?? Array(line.utf8)) + Array(Self.writtenMark.utf8), isCounted: isCounted)
  }

  /// The first word: ERR, WRONGTYPE, NOAUTH …
  package var code: Substring {
    // A line break is sent as a space.
    guard let end = line.utf8.prefix(Self.codeLengthMax).firstIndex(where: { $0 <= UInt8(ascii: " ") }) else {
      return line.utf8.count <= Self.codeLengthMax ? line[...] : "ERR"
    }
    return line[..<end]
  }
  /// INFO lists the codes, and a script's error can be any text.
  private static let codeLengthMax = 32

  package static let syntax = CommandError("ERR syntax error")
  package static let contradicted = CommandError(
    "MASTERDOWN the members' data differ, and no other member confirms those of this member. See TERN DOCTOR")
  package static let primaryIsDown = CommandError(
    "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.")
  static let noDebugger = CommandError(
    "ERR The script was not run: SCRIPT DEBUG came before it, and this server has no debugger")
  package static let noScript = CommandError("NOSCRIPT No matching script. Please use EVAL.")
  package static let notInteger = CommandError("ERR value is not an integer or out of range")
  package static let notFloat = CommandError("ERR value is not a valid float")
  package static let wrongType = CommandError("WRONGTYPE Operation against a key holding the wrong kind of value")
  package static let noSuchKey = CommandError("ERR no such key")
  package static let outOfRange = CommandError("ERR index out of range")
  package static let sameObject = CommandError("ERR source and destination objects are the same")
  package static let overflow = CommandError("ERR increment or decrement would overflow")
  package static let stringTooLong = CommandError("ERR string exceeds maximum allowed size (proto-max-bulk-len)")
  package static let databaseOutOfRange = CommandError("ERR DB index is out of range")
  package static let debugNotAllowed = CommandError(
    "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a "
      + "local connection, otherwise you need to set this option in the configuration file, and then restart the "
      + "server.")
  package static let outOfMemory = CommandError("OOM command not allowed when used memory > 'maxmemory'.")
  package static let nestedMulti = CommandError("ERR MULTI calls can not be nested")

  package static func wrongArity(_ name: String) -> CommandError {
    CommandError("ERR wrong number of arguments for '\(name)' command")
  }
  package static func invalidExpire(_ name: String) -> CommandError {
    CommandError("ERR invalid expire time in '\(name)' command")
  }

  /// Like `unknownSubcommand`, for a known subcommand with too many arguments.
  package static func subcommandSyntax(_ call: Call) -> CommandError {
    let name = call.text(0).uppercased()
    return CommandError(
      "ERR unknown subcommand or wrong number of arguments for '\(call.text(1).prefix(128))'. Try \(name) HELP.")
  }

  /// `command` in upper case, `sub` as it was sent.
  package static func unknownSubcommand(_ command: StaticString, _ sub: ArgumentView) -> CommandError {
    let end = Array("\(command) HELP.".utf8)
    return end.withUnsafeBytes {
      CommandError(
        "ERR unknown subcommand '", quoting: [UnsafeRawBufferPointer(rebasing: sub.buffer.prefix(128)), $0],
        between: "'. Try ")
    }
  }

  package static func unknownSubcommand(_ call: Call) -> CommandError {
    guard call.count > 1 else { return .wrongArity(call.command.pointee.fullName) }
    return .unknownSubcommand(call.command.pointee.spec.name, call[1])
  }
}

extension ReplyBuffer {
  package func error(_ error: CommandError) {
    if let bytes = error.bytes { self.error(bytes: bytes) } else { self.error(error.line) }
  }
}
