import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Who gets to see a server's passwords.
@Suite(.long) struct SecretTests {
  @Test func `CONFIG GET shows passwords only to a user who may set them`() async throws {
    let server = try await ServerProcess.start(
      .tern, configuration: ["user exporter on >other +config|get"], password: "canary")
    let exporter = try await server.connect()
    _ = try await exporter.send("AUTH", "exporter", "other")
    let shown = try await exporter.send("CONFIG", "GET", "*").elements?.compactMap(\.text) ?? []
    #expect(shown.contains("requirepass"))
    #expect(!shown.contains("canary"))
    #expect(try await server.connect().send("CONFIG", "GET", "masterauth").elements?.last?.text == "canary")
  }

  @Test(arguments: [">", ">${PASSWORD}"])
  func `a user gets no password from an unset variable`(rule: String) async throws {
    let server = try await ServerProcess.start(.tern)
    #expect(try await server.connect().send("ACL", "SETUSER", "app", "on", rule).isError)
  }

  @Test func `a rewrite that adds a password closes the file to other users`() async throws {
    let server = try await ServerProcess.start(.tern, password: "known")
    let client = try await server.connect()
    func modeAfterRewrite() async throws -> Int? {
      _ = try await client.send("CONFIG", "REWRITE")
      return try FileManager.default.attributesOfItem(atPath: server.configurationFile)[.posixPermissions] as? Int
    }
    try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: server.configurationFile)
    #expect(try await modeAfterRewrite() == 0o644)
    _ = try await client.send("CONFIG", "SET", "masterauth", "canary")
    #expect(try await modeAfterRewrite() == 0o640)
  }

  @Test func `an application's user cannot announce a sentinel`() async throws {
    let server = try await ServerProcess.start(
      .tern, configuration: ["user app on >a &* +@all -@admin -@dangerous", "user watcher on >b &* +publish +slaveof"])
    let client = try await server.connect()
    _ = try await client.send("AUTH", "app", "a")
    #expect(try await client.send("PUBLISH", "__sentinel__:hello", "x").text?.hasPrefix("NOPERM") == true)
    #expect(try await client.send("PUBLISH", "__sentinel__:other", "x") == .integer(0))
    _ = try await client.send("AUTH", "watcher", "b")
    #expect(try await client.send("PUBLISH", "__sentinel__:hello", "x") == .integer(0))
  }

  @Test func `a member sends no password to a Redis at a listed address`() async throws {
    let stranger = try await ServerProcess.start(.redis, password: "other")
    let port = try FreePorts.one()
    let member = try await ServerProcess.start(
      .tern, configuration: ["tern-join 127.0.0.1:\(port) 127.0.0.1:\(stranger.port)"], password: "canary", port: port)
    _ = try await waitUntil("the member to give up", within: .seconds(30)) { () -> Attempt<Bool> in
      member.log.contains("it does not answer as Tern") ? .done(true) : .missing(member.log)
    }
    // Redis notes every wrong password there.
    #expect(try await stranger.connect().send("ACL", "LOG").elements?.isEmpty == true)
  }

  @Test func `a line break in the primary's host is refused`() async throws {
    let server = try await ServerProcess.start(.tern)
    #expect(try await server.connect().send("REPLICAOF", "a\r\nrole:forged", "1").text == "ERR Invalid master host")
  }
}
