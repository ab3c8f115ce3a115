import HTTPTypes
import Hummingbird
import NIOCore
import NIOPosix
import RouterClient
import Tern
import TernConsole
import TernEngine
import TernNode
import Testing

@testable import TernWeb

/// A console with a port of its own.
private struct OpenPort {
  /// Lives as long as the port is used.
  let site: Site
  let port: Int

  init() async throws {
    site = try Site()
    port = try #require(try await site.site.serve(at: ServerAddress.loopback(0)).port)
  }

  /// Sends text, and returns what comes back until the connection is closed.
  func exchange(_ text: String) async throws -> String {
    let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connect(
      host: "127.0.0.1", port: port
    ) {
      channel in
      channel.eventLoop.makeCompletedFuture {
        try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
      }
    }
    return try await channel.executeThenClose { inbound, outbound in
      try await outbound.write(ByteBuffer(string: text))
      var answer = ""
      for try await part in inbound { answer += String(decoding: part.readableBytesView, as: UTF8.self) }
      return answer
    }
  }
}

@Suite struct WebServerTests {
  @Test func `a connection serves one request after the other`() async throws {
    let port = try await OpenPort()
    let requests =
      """
      GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\nHEAD / HTTP/1.1\r\nHost: localhost\r\nConnection: \
      close\r\n\r\n
      """
    let answers = try await port.exchange(requests)
    #expect(answers.hasPrefix("HTTP/1.1 200 OK\r\n") && answers.contains("\r\n\r\nlive\nHTTP/1.1 200 OK\r\n"))
    #expect(answers.hasSuffix("\r\n\r\n"))
  }

  @Test(arguments: [
    "GARBAGE\r\n\r\n", "GET / HTTP/1.1\r\nHost localhost\r\n\r\n", "POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
  ])
  func `malformed requests are refused, and the next one is served`(text: String) async throws {
    let port = try await OpenPort()
    #expect(try await port.exchange(text).hasPrefix("HTTP/1.1 400"))
    #expect(try await port.exchange("GET /health/live HTTP/1.0\r\n\r\n").hasSuffix("live\n"))
  }

  @Test func `a request that is too long is refused`() async throws {
    let port = try await OpenPort()
    let head =
      """
      POST /api/command HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: \
      \(WebRequest.bodyBytesMax + 1)\r\n\r\n
      """
    let answer = try await port.exchange(head + String(repeating: "x", count: WebRequest.bodyBytesMax + 1))
    #expect(answer.hasPrefix("HTTP/1.1 413"))
  }

  @Test func `other machines are served only if a user has a password`() async throws {
    // The refusal comes before any port is opened.
    let site = try Site()
    await #expect(throws: WebServer.StartError.self) {
      try await site.site.serve(at: ServerAddress(host: "0.0.0.0", port: 0))
    }
    var configuration = Console.Configuration(port: 0)
    configuration.host = "0.0.0.0"
    let console = Console(site.node, configuration: configuration)
    await #expect(throws: TernError.self) { try await console.run() }
    await console.site.end()
  }

  @Test func `a Hummingbird application has the console below a path`() async throws {
    let site = try Site()
    let router = Router()
    router.group("admin").addConsole(site.console, at: "tern")
    router.get("hello") { _, _ in "hello" }
    let client: RouterClient = RouterClient(router)
    let place = try await client.execute(uri: "/admin/tern", method: .get)
    #expect(place.status == .permanentRedirect && place.headers[.location] == "tern/")
    let page = try await client.execute(uri: "/admin/tern/", method: .get)
    #expect(page.status == .ok && page.headers[.contentType] == "text/html; charset=utf-8")
    // The context does not know where requests come from.
    let session = try await client.execute(uri: "/admin/tern/api/session", method: .get)
    #expect(session.text.contains("\"needsLogin\":true"))
    #expect(try await client.execute(uri: "/admin/tern/nothing", method: .get).status == .notFound)
    #expect(try await client.execute(uri: "/hello", method: .get).status == .ok)
  }

  @Test func `a program that checks its users itself needs no second login`() async throws {
    var locked = Node.Configuration()
    locked.password = "x"
    let site = try Site(locked, { $0.requiresLogin = false })
    #expect(try await site.get("api/session", peer: "203.0.113.5:1").json["needsLogin"] == false)
    #expect(try await site.run("SET", "a", "1") == #"{"status":"OK"}"#)
  }
}
