import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

/// The role of a node after a restart in the same directory. Its primaries are hosts of the test.
@Suite struct RoleFileTests {
  private let directory: TemporaryDirectory
  private let first: TestHost
  private let second: TestHost

  init() throws {
    directory = try TemporaryDirectory()
    first = try TestHost()
    second = try TestHost()
  }

  /// Starts a node, runs `body`, and stops it. Returns the port of the primary that it followed at its start.
  @discardableResult
  private func run(
    following primary: TestHost? = nil, isServer: Bool = false, file: String = "", settings: String = "",
    _ body: (TestClient) throws -> Void = { _ in }
  ) throws -> Int? {
    let role: String = primary.map { "replicaof 127.0.0.1 \($0.port)" } ?? ""
    let text: String = "port 0\nbind 127.0.0.1\nio-threads 1\ndir \(directory.path)\n\(role)\n\(settings)\n"
    let environment: ConfigurationEnvironment = ConfigurationFiles.environment(product: "Tern")
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: file))
    options.choosesPort = true
    options.isServerProcess = isServer
    let configuration = try TernNode.Configuration.parse(Array(text.utf8), environment: environment)
    let host = NodeHost(configuration: configuration, options: options)
    defer { host.stop() }
    try host.start()
    try host.load()
    let followed: Int? = host.withCore { $0.primaryEndpoint?.port }
    try body(try TestClient(port: try #require(host.listeners.boundPort)))
    return followed
  }

  /// The transaction of a sentinel.
  private func reconfigure(_ client: TestClient, toFollow primary: TestHost?) throws {
    let target: [String] = primary.map { ["127.0.0.1", "\($0.port)"] } ?? ["NO", "ONE"]
    for words in [["MULTI"], ["SLAVEOF"] + target, ["CONFIG", "REWRITE"], ["EXEC"]] { _ = try client.command(words) }
  }

  private func roleFiles() throws -> [String] { try directory.names().filter { $0.hasSuffix(".role") } }

  @Test(arguments: [false, true], ["", "save ''"])
  func `a demoted primary restarts as a replica`(isServer: Bool, settings: String) throws {
    try run(isServer: isServer, settings: settings) { try reconfigure($0, toFollow: first) }
    #expect(try run(isServer: isServer, settings: settings) == first.port)
    #expect(try run(isServer: isServer, settings: settings) == first.port)
  }

  @Test(arguments: [false, true]) func `a replica keeps its new primary, and its promotion`(isServer: Bool) throws {
    try run(following: first, isServer: isServer) { try reconfigure($0, toFollow: second) }
    #expect(try run(following: first, isServer: isServer) { try reconfigure($0, toFollow: nil) } == second.port)
    #expect(try run(following: first, isServer: isServer) { try reconfigure($0, toFollow: first) } == nil)
    #expect(try roleFiles().isEmpty)
  }

  @Test func `a changed setting takes effect, also when it is changed back`() throws {
    try run { try reconfigure($0, toFollow: first) }
    #expect(try run(following: second) == second.port)
    #expect(try run() == nil)
  }

  @Test(arguments: [false, true]) func `a plain REPLICAOF is kept, and so is the way back`(isServer: Bool) throws {
    try run(isServer: isServer) { try $0.expectOK("REPLICAOF", "127.0.0.1", "\(first.port)") }
    #expect(try run(isServer: isServer) { try $0.expectOK("REPLICAOF", "NO", "ONE") } == first.port)
    #expect(try run(isServer: isServer) == nil)
  }

  @Test(arguments: [false, true])
  func `a server only needs the file if its configuration cannot be rewritten`(isWritable: Bool) throws {
    try run(isServer: true, file: directory.file(isWritable ? "redis.conf" : "missing/redis.conf")) { client in
      try client.expectOK("REPLICAOF", "127.0.0.1", "\(first.port)")
      #expect(try client.command("CONFIG", "REWRITE").isError != isWritable)
      #expect(try roleFiles().isEmpty == isWritable)
    }
  }

  @Test func `CONFIG REWRITE without a file is still an error`() throws {
    try run { client in
      let reply: RESPValue = try client.command("CONFIG", "REWRITE")
      #expect(reply.text == "ERR The server is running without a config file")
    }
    #expect(try roleFiles().isEmpty)
  }

  @Test func `a damaged file stops the start, and is named`() throws {
    try directory.write(Array("configured no one\nreplicaof".utf8), to: "dump.rdb.role")
    let error = #expect(throws: StartError.self) { try run() }
    #expect(error?.description.contains("dump.rdb.role") == true)
  }
}
