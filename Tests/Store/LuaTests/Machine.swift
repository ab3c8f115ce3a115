import Foundation
import TernLua
import TestSupport

/// An interpreter for tests that keeps the output of `print`.
struct Machine: ~Copyable {
  private final class Output { var bytes: [UInt8] = [] }
  private let output: Output
  var lua: LuaInterpreter

  init(_ settings: LuaSettings = LuaSettings(), protected: Bool = false) throws {
    let output = Output()
    var lua = try LuaInterpreter.make(settings)
    let print = try lua.makeFunction { (lua, arguments) throws(LuaError) in
      for i in 0..<arguments.count {
        if i > 0 { output.bytes.append(9) }
        let text = try lua.call(lua.global("tostring"), [arguments[i]], within: arguments).first
        // As C prints strings.
        output.bytes += lua.bytes(text).prefix { $0 != 0 }
      }
      output.bytes.append(10)
      return 0
    }
    try lua.setGlobal("print", print)
    try lua.finishSetup(protected: protected)
    self.output = output
    self.lua = lua
  }

  /// The program's output, followed by its error, if it ends with one.
  mutating func run(_ program: String, name: String = "=stdin") -> String { run(Array(program.utf8), name: name) }

  mutating func run(_ program: [UInt8], name: String = "=stdin") -> String {
    output.bytes.removeAll(keepingCapacity: true)
    do throws(LuaError) {
      let script = try compile(program, name: name)
      defer { lua.release(script) }
      _ = try lua.run(script)
    } catch {
      output.bytes += Array((error == .raised ? lua.errorText() : "\(error)").utf8)
    }
    lua.finishRun()
    return String(decoding: output.bytes, as: UTF8.self)
  }

  mutating func run(_ script: LuaReference) -> String {
    output.bytes.removeAll(keepingCapacity: true)
    do throws(LuaError) { _ = try lua.run(script) } catch { output.bytes += Array("\(error)".utf8) }
    lua.finishRun()
    return String(decoding: output.bytes, as: UTF8.self)
  }

  mutating func compile(_ program: [UInt8], name: String = "=stdin") throws(LuaError) -> LuaReference {
    try program.withUnsafeBufferPointer { (bytes) throws(LuaError) in
      try lua.compile(UnsafeRawBufferPointer(bytes), name: name)
    }
  }
}

/// The C implementation, for comparison.
enum ReferenceLua {
  /// The output of lua5.1 for a program.
  static func run(_ program: [UInt8]) throws -> String {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: try Programs.require("lua5.1"))
    process.arguments = ["-"]
    // A file, as a pipe that it stops reading would end this process.
    let path = NSTemporaryDirectory() + "/tern-lua-\(UUID().uuidString)"
    try Data(program).write(to: URL(fileURLWithPath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    let output = Pipe()
    process.standardInput = FileHandle(forReadingAtPath: path)
    process.standardOutput = output
    process.standardError = FileHandle.nullDevice
    try process.run()
    let text = try output.fileHandleForReading.readToEnd() ?? Data()
    process.waitUntilExit()
    return String(decoding: text, as: UTF8.self)
  }
}
