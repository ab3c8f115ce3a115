import Foundation
import TernEngine
import TestSupport
import Testing

@testable import TernNode

@Suite struct ConfigurationPromiseTests {
  private func parsed(_ text: String) throws -> Configuration {
    try Configuration.parse(Array(text.utf8), environment: ConfigurationEnvironment())
  }

  @Test(arguments: ["cluster-enabled yes", "loadmodule /m.so"])
  func `a setting that promises safety and is not there yet is refused by name`(line: String) throws {
    let promise = try #require(try parsed(line).unkeptPromise)
    #expect(line.hasPrefix(promise.name))
    // A sentinel does not start with it either.
    #expect(try parsed(line).unkeptGuard?.name == promise.name)
  }

  @Test(arguments: [
    (
      "user ada on +nosuch",
      "Error loading ACL rule '+nosuch' for the user named 'ada': Unknown command or category name in ACL"
    ),
    (
      "user ada on >secret #secret",
      "Error loading ACL rule '#secret' for the user named 'ada': The password hash must be exactly 64 characters"
    ),
    (
      "user ada on <secret",
      "Error loading ACL rule '(a password)' for the user named 'ada': The password you are trying to remove"
    ),
    ("user ada on (+get", "Error in user declaration 'ada': Unmatched parenthesis"),
    (
      "aclfile users.acl\nuser ada on",
      "Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid."
    ),
  ])
  func `a user whose rules are wrong is refused with the reason`(text: String, reason: String) throws {
    let promise = try #require(try parsed(text).unkeptPromise)
    #expect(promise.name == "user" && promise.reason.hasPrefix(reason))
  }

  @Test func `users and requirepass are written so that a start restores them, whichever has changed`() throws {
    let text =
      "requirepass first\nuser default on >other ~a* +@all\nuser ada on >p \"~with'quote\" &news +get (+set ~b)\n"
    let (node, client) = Self.serve(try parsed(text))
    client("CONFIG", "SET", "requirepass", "second")
    client("ACL", "SETUSER", "eve", "on", "nopass", "+@read")
    let users = node.engine.access.fileText
    let rewritten = ConfigurationRewrite.text(of: node.rewritableConfiguration, old: Array(text.utf8))
    let (again, _) = Self.serve(try parsed(String(decoding: rewritten, as: UTF8.self)))
    #expect(again.engine.access.fileText == users)
    // Once more: lines are replaced, not added.
    let second = ConfigurationRewrite.text(of: again.rewritableConfiguration, old: rewritten)
    #expect(second.split(separator: 10) == rewritten.split(separator: 10))
  }

  @Test func `a default user that matches requirepass has no line of its own`() throws {
    let (node, client) = Self.serve(try parsed("requirepass first"))
    client("CONFIG", "SET", "requirepass", "second")
    let rewritten = ConfigurationRewrite.text(of: node.rewritableConfiguration, old: Array("requirepass first\n".utf8))
    #expect(!String(decoding: rewritten, as: UTF8.self).contains("user default"))
  }

  private static func serve(_ configuration: Configuration) -> (NodeCore, (String...) -> Void) {
    let node = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "a", count: 40)),
      random: SplitMix64(seed: 1), now: 1,
      monotonicNanoseconds: { 0 })
    guard case .success(let session) = node.openSession(address: "127.0.0.1:1", localAddress: "127.0.0.1:2", now: 1)
    else {
      preconditionFailure("a new node takes connections")
    }
    func send(_ words: [String]) {
      _ = RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { node.receive(session, $0, now: 1) }
    }
    send(["AUTH", "default", "other"])
    send(["AUTH", "default", "first"])
    return (node, { (words: String...) in send(words) })
  }

  @Test func `every directive without effect is in the article`() throws {
    let article = Repository.root.appending(path: "Sources/Tern/Tern.docc/Reference/Settings.md")
    let rows = try String(contentsOf: article, encoding: .utf8).split(separator: "\n").drop {
      !$0.hasPrefix("| directives | why |")
    }
    // `cluster-…` stands for all directives with this prefix.
    let names = rows.joined(separator: "\n").split(separator: "`").enumerated().filter { $0.offset % 2 == 1 }.map {
      $0.element.split(separator: "…", omittingEmptySubsequences: false)
    }
    func isListed(_ directive: String) -> Bool {
      names.contains { parts in
        guard let first = parts.first, let last = parts.last else { return false }
        return parts.count == 1 ? directive == first : directive.hasPrefix(first) && directive.hasSuffix(last)
      }
    }
    #expect(names.count > 30)
    #expect(Directive.table.filter { $0.isIgnored && !isListed($0.name) }.map(\.name) == [])
  }

  @Test func `everything else may start`() throws {
    #expect(Configuration().unkeptPromise == nil)
    #expect(
      try parsed("tern-durability async\ntls-port 6390\ntls-cluster yes\ncluster-enabled no\nio-threads 4")
        .unkeptPromise == nil)
  }
}
