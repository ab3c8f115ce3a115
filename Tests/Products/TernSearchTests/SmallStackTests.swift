import Foundation
import TernJSON
import TernSearch
import Testing

@testable import Tern

/// A program's thread has 512 KB of stack on macOS, and 128 KB with musl. A failure here ends the test process.
@Suite struct SmallStackTests {
  private static func nested(_ open: String, _ inner: String, _ close: String, _ count: Int) -> String {
    String(repeating: open, count: count) + inner + String(repeating: close, count: count)
  }

  private static let scripts = [
    "return " + nested("(", "1", ")", 180), "local f = " + nested("function() return ", "1", " end", 90) + " return 1",
    "local function f() string.gsub('a', 'a', f) end return pcall(f) or 1",
    "local function f() table.sort({1, 2}, f) end return pcall(f) or 1",
    "local function f() if not pcall(f) then loadstring('return \(nested("(", "1", ")", 180))') end end f() return 1",
    "return #{string.find(string.rep('a', 250), string.rep('a?', 250))} - 1",
  ]

  private struct Chain: Codable { var next: [Chain] }

  private func onSmallStack<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
      let thread = Thread { continuation.resume(with: Result(catching: body)) }
      thread.stackSize = 128 << 10
      thread.start()
    }
  }

  private func withNode(_ body: @escaping @Sendable (StandaloneKeyspace) throws -> Void) async throws {
    let node = try runningNode()
    defer { node.stop() }
    try await onSmallStack { try body(node.standalone()) }
  }

  @Test(arguments: scripts.indices)
  func `the deepest scripts run`(index: Int) async throws {
    try await withNode { db in
      let reply = try db.execute(["EVAL", Self.scripts[index], "0"])
      #expect(reply == .integer(1))
    }
  }

  @Test func `the deepest documents, paths, queries and expressions work`() async throws {
    try await withNode { db in
      let document = Self.nested("{\"a\":", "\"\(String(repeating: "x", count: 50_000))\"", "}", 126)
      let filter = Self.nested("(", "@n > 0", ")", 60)
      _ = try db.execute([
        "FT.CREATE", "i", "PREFIX", "1", "h", "FILTER", filter, "SCHEMA", "n", "NUMERIC", "t", "TEXT",
      ])
      _ = try db.execute(["FT.CREATE", "k", "ON", "JSON", "SCHEMA", "$..t", "AS", "t", "TEXT"])
      for words in [
        ["JSON.SET", "j", "$", document], ["JSON.MERGE", "j", "$", document], ["JSON.GET", "j", "INDENT", " ", "$..a"],
        ["JSON.GET", "j", "$[?" + Self.nested("(", "@.a =~ '\(Self.nested("(", "x", ")", 30))'", ")", 28) + "]"],
        ["COPY", "j", "c"], ["MEMORY", "USAGE", "j"], ["DUMP", "j"], ["DEL", "j", "c"],
        ["HSET", "h", "n", "1", "t", "word"],
        ["FT.AGGREGATE", "i", "*", "LOAD", "1", "n", "FILTER", filter],
      ] {
        _ = try db.execute(words)
      }
      #expect(try db.ftSearch(index: "i", query: Self.nested("(word ", "word", ")", 18)).hits.count == 1)
    }
  }

  @Test func `the deepest value of a recursive type is decoded and encoded`() async throws {
    let text = Self.nested("{\"next\":[", "", "]}", 255)
    let again = try await onSmallStack {
      let coder = JSONValueCoder()
      return try coder.encode(coder.decode(Chain.self, from: Array(text.utf8)))
    }
    #expect(again == Array(text.utf8))
  }
}

extension StandaloneKeyspace {
  fileprivate func execute(_ words: [String]) throws -> Reply {
    try execute(KeyspaceRequest(name: words[0], arguments: Array(words[1...])))
  }
}
