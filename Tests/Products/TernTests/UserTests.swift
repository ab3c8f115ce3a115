import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

struct UserTests {
  @Test func `the program's users have their rights at the port, and the program has all`() throws {
    var configuration = Node.Configuration(port: 0)
    configuration.users = [Node.User("shop", password: "a secret", .keys("shop:*"), .allow(.all), .refuse(.dangerous))]
    configuration.text = "user default off"
    let node = try started(configuration)
    defer { node.stop() }
    try node.standalone().set("other", "1")
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("GET", "shop:1").text == "NOAUTH Authentication required.")
    #expect(try client.command("AUTH", "shop", "a secret").text == "OK")
    #expect(try client.command("SET", "shop:1", "v").text == "OK")
    #expect(try client.command("GET", "other").text == "NOPERM No permissions to access a key")
    #expect(try client.command("FLUSHALL").text == "NOPERM User shop has no permissions to run the 'flushall' command")
    #expect(!"\(configuration.users)".contains("a secret"))
  }

  @Test func `a right that Redis does not know keeps the node from starting`() {
    var configuration = Node.Configuration()
    configuration.users = [Node.User.withoutPassword("shop", .allow(command: "nosuch"))]
    #expect {
      try Node(configuration: configuration)
    } throws: { error in
      "\(error)".contains("Error loading ACL rule '+nosuch' for the user named 'shop': Unknown command")
    }
  }

  @Test func `users are read from a file, saved to it and loaded again`() throws {
    let directory = FileManager.default.temporaryDirectory.appending(path: "users-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: directory) }
    let file = directory.appending(path: "users.acl")
    try Data("user ada on >p ~a* +get\n".utf8).write(to: file)
    let node = try started(.init(port: 0, directory: directory.path, text: "aclfile users.acl"))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    #expect(try client.command("ACL", "USERS").elements?.compactMap(\.text) == ["ada", "default"])
    #expect(try client.command("ACL", "SETUSER", "eve", "on").text == "OK")
    #expect(try client.command("ACL", "SAVE").text == "OK")
    let saved = try String(contentsOf: file, encoding: .utf8)
    #expect(saved.split(separator: "\n").map { $0.prefix(8) } == ["user ada", "user def", "user eve"])
    try Data("user ada nonsense\n".utf8).write(to: file)
    #expect(try client.command("ACL", "LOAD").text?.hasPrefix("ERR users.acl:1: Syntax error.") == true)
    #expect(try client.command("ACL", "USERS").elements?.count == 3)
    try Data("user bob on nopass +acl\nuser eve on nopass +acl\n".utf8).write(to: file)
    #expect(try client.command("ACL", "LOAD").text == "OK")
    let (bob, eve) = (try TestClient(port: try #require(node.port)), try TestClient(port: try #require(node.port)))
    #expect(try bob.command("AUTH", "bob", "any").text == "OK" && eve.command("AUTH", "eve", "any").text == "OK")
    try Data("user bob on +acl|whoami\n".utf8).write(to: file)
    #expect(try client.command("ACL", "LOAD").text == "OK")
    #expect(try client.command("ACL", "USERS").elements?.compactMap(\.text) == ["bob", "default"])
    // A user who stays keeps the connection, with the new rights.
    #expect(
      try bob.command("ACL", "WHOAMI").text == "bob" && bob.command("ACL", "USERS").text?.hasPrefix("NOPERM") == true)
    #expect(throws: (any Error).self) { try eve.command("ACL", "WHOAMI") }
  }

  @Test func `a file of users that is missing keeps the node from starting, and is named`() throws {
    let node = try Node(configuration: .init(port: 0, text: "aclfile /nowhere/users.acl"))
    #expect {
      try node.start()
    } throws: { error in
      "\(error)".contains("opening file '/nowhere/users.acl': No such file or directory")
    }
  }
}
