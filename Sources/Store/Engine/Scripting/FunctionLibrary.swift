internal import TernLua

/// Functions that were loaded together and share variables.
struct FunctionLibrary {
  let name: [UInt8]
  let source: [UInt8]
  var functions: [Function] = []
  /// Whether its variables are still as loading has left them.
  var state: LuaStateTracker?

  struct Function {
    let name: [UInt8]
    let reference: LuaReference
    let flags: ScriptFlags
    let description: [UInt8]?
  }
}

/// The first line of a library: `#!lua name=mylib`.
struct LibraryHeader {
  let name: [UInt8]
  /// The end of the first line. Its line break belongs to the Lua code, so that errors have the right line numbers.
  let bodyStart: Int

  init(_ source: [UInt8]) throws(CommandError) {
    guard source.starts(with: "#!".utf8) else { throw CommandError("ERR Missing library metadata") }
    guard let end = source.firstIndex(of: UInt8(ascii: "\n")), let words = QuotedArguments.split(source[..<end]),
      let first = words.first
    else { throw CommandError("ERR Invalid library metadata") }
    let engine = Array(first.dropFirst(2))
    guard engine.map(uppercased) == Array("LUA".utf8) else {
      throw CommandError("ERR Engine '\(String(decoding: engine, as: UTF8.self))' not found")
    }
    var name: [UInt8]?
    for word in words.dropFirst() {
      guard word.prefix(5).map(uppercased) == Array("NAME=".utf8) else {
        throw ScriptHeader.error("ERR Invalid metadata value given: ", word)
      }
      guard name == nil else {
        throw CommandError("ERR Invalid metadata value, name argument was given multiple times")
      }
      name = Array(word.dropFirst(5))
    }
    guard let name else { throw CommandError("ERR Library name was not given") }
    try Self.check(name)
    self.name = name
    bodyStart = end
  }

  /// Checks the name of a library or a function.
  static func check(_ name: [UInt8]) throws(CommandError) {
    let isWord = name.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"),
        UInt8(ascii: "_"):
        true
      default: false
      }
    }
    guard isWord, !name.isEmpty else {
      throw CommandError(
        "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long"
      )
    }
  }
}
