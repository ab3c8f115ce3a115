import Foundation
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import ServiceLifecycle
import Tern
import TernHummingbird
import TestSupport
import Testing

/// A web server on a port of its own, with one route.
private struct Site {
  let group: ServiceGroup
  let running: Task<Void, any Error>
  let port: Int

  init(_ handler: @escaping @Sendable (Request) async throws -> Response) async throws {
    let router = Router()
    router.get("events") { request, _ in try await handler(request) }
    let ports = AsyncStream<Int>.makeStream()
    let app = Application(
      router: router, configuration: .init(address: .hostname("127.0.0.1", port: 0)),
      onServerRunning: { ports.continuation.yield($0.localAddress?.port ?? 0) })
    let group = ServiceGroup(services: [app], logger: Logger(label: "test"))
    self.group = group
    running = Task { try await group.run() }
    port = try #require(await ports.stream.first { _ in true })
  }
}

/// A client of the route, with all that it has received.
private final class Browser {
  private let socket: LoopbackSocket
  private(set) var text = ""

  init(_ site: Site) throws {
    socket = try LoopbackSocket(port: site.port)
    socket.write(Array("GET /events HTTP/1.1\r\nHost: test\r\n\r\n".utf8))
  }

  func receive(_ wanted: String) async throws {
    try await waitUntil(wanted.debugDescription) {
      text += String(decoding: socket.read(waitMilliseconds: 0) ?? [], as: UTF8.self)
      return text.utf8.firstRange(of: wanted.utf8) != nil
    }
  }
}

/// `ReadingSnippets` tests that the observer ends when its client leaves.
@Suite(.timeLimit(.minutes(3))) struct ServerSentEventTests {
  private let lastChunk = "\r\n0\r\n\r\n"

  @Test func `a silent stream has heartbeats, and ends at a graceful shutdown`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let site = try await Site { request in
      let counts = node.keyspace.observe { db in try db.get("n", as: Int.self) ?? 0 }
      return try await Response.serverSentEvents(counts, for: request, heartbeat: .milliseconds(20))
    }
    let browser = try Browser(site)
    try await browser.receive("data: 0\n\n")
    #expect(browser.text.lowercased().contains("x-accel-buffering: no"))
    try await browser.receive("\n:\n\n")
    try await node.keyspace.increment("n")
    try await browser.receive("data: 1\n\n")
    await site.group.triggerGracefulShutdown()
    try await browser.receive(lastChunk)
    try await site.running.value
  }

  @Test func `an error of the first result decides the status`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let site = try await Site { request in
      let missing = node.keyspace.observe { _ -> Int in throw HTTPError(.notFound) }
      return try await Response.serverSentEvents(missing, for: request)
    }
    defer { site.running.cancel() }
    try await Browser(site).receive("HTTP/1.1 404")
  }

  @Test func `line breaks stay inside their event, and the response ends with its sequence`() async throws {
    let site = try await Site { request in
      let (events, continuation) = AsyncStream<[String]>.makeStream()
      continuation.yield(["a\n\ndata: b"])
      continuation.finish()
      let encoder = JSONEncoder()
      encoder.outputFormatting = .prettyPrinted
      return try await Response.serverSentEvents(events, for: request, encoder: encoder)
    }
    defer { site.running.cancel() }
    let browser = try Browser(site)
    try await browser.receive("data: [\ndata:   \"a\\n\\ndata: b\"\ndata: ]\n\n")
    try await browser.receive(lastChunk)
  }

  @Test func `the readable bytes of a buffer are a value`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    var buffer = ByteBuffer(string: "headbody")
    buffer.moveReaderIndex(forwardBy: 4)
    try await node.keyspace.set("a", buffer)
    #expect(try await node.keyspace.get("a", as: ByteBuffer.self) == ByteBuffer(string: "body"))
  }
}
