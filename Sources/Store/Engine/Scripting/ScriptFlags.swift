/// The flags in a script's first line or in the registration of a function. Source:
/// https://redis.io/docs/latest/develop/interact/programmability/lua-api/#script_flags
package struct ScriptFlags: OptionSet, Sendable {
  package let rawValue: UInt8
  package init(rawValue: UInt8) { self.rawValue = rawValue }
  package static let noWrites = Self(rawValue: 1 << 0)
  package static let allowOOM = Self(rawValue: 1 << 1)
  package static let allowStale = Self(rawValue: 1 << 2)
  package static let noCluster = Self(rawValue: 1 << 3)
  package static let allowCrossSlotKeys = Self(rawValue: 1 << 4)
  /// An extension of Tern: if the script fails, its writes are undone.
  package static let undoOnError = Self(rawValue: 1 << 5)
  /// A script without such a line, as before Redis 7. It always runs, and each command that is not allowed fails.
  static let unmarked = Self(rawValue: 1 << 6)

  /// In the order of FUNCTION LIST.
  static let names: [(flag: ScriptFlags, name: StaticString)] = [
    (.noWrites, "no-writes"), (.allowOOM, "allow-oom"), (.allowStale, "allow-stale"), (.noCluster, "no-cluster"),
    (.allowCrossSlotKeys, "allow-cross-slot-keys"), (.undoOnError, "tern-undo-on-error"),
  ]

  init?(name: some Collection<UInt8>) {
    guard let known = ScriptFlags.names.first(where: { "\($0.name)".utf8.elementsEqual(name) }) else { return nil }
    self = known.flag
  }

  /// The flags for EVAL or FCALL with this script, which decide about the gates as for an ordinary command.
  func commandFlags(_ command: CommandFlags) -> CommandFlags {
    if contains(.unmarked) { return command }
    var flags = command.subtracting([.stale, .denyOOM, .write, .mayReplicate])
    if isDisjoint(with: [.allowOOM, .noWrites]) { flags.insert(.denyOOM) }
    if !contains(.noWrites) { flags.insert(.write) }
    if contains(.allowStale) { flags.insert(.stale) }
    return flags
  }
}

/// The first line of a script, `#!lua flags=no-writes`, or of a function library, `#!lua name=mylib`.
struct ScriptHeader {
  var flags: ScriptFlags = []
  /// The name of a library.
  var name: [UInt8]?
  /// The end of the first line. Its line break belongs to the Lua code, so that errors have the right line numbers.
  var bodyStart = 0

  /// Parses a script. Without such a line, all of it is Lua.
  init(script source: UnsafeRawBufferPointer) throws(CommandError) {
    guard source.starts(with: "#!".utf8) else {
      flags = .unmarked
      return
    }
    guard let end = source.firstIndex(of: UInt8(ascii: "\n")) else { throw CommandError("ERR Invalid script shebang") }
    bodyStart = end
    guard let words = QuotedArguments.split(UnsafeRawBufferPointer(rebasing: source[..<end])), let engine = words.first
    else {
      throw CommandError("ERR Invalid engine in script shebang")
    }
    guard engine == Array("#!lua".utf8) else { throw Self.error("ERR Unexpected engine in script shebang: ", engine) }
    for word in words.dropFirst() {
      guard word.starts(with: "flags=".utf8) else { throw Self.error("ERR Unknown lua shebang option: ", word) }
      let names = word.dropFirst(6)
      if names.isEmpty { continue }
      for name in names.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) {
        guard let flag = ScriptFlags(name: name) else {
          throw Self.error("ERR Unexpected flag in script shebang: ", Array(name))
        }
        flags.insert(flag)
      }
    }
  }

  static func error(_ text: StaticString, _ quoted: [UInt8]) -> CommandError {
    quoted.withUnsafeBytes { CommandError(text, quoting: [$0]) }
  }
}
