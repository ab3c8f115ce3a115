import Foundation
import HTTPTypes
import Hummingbird
import NIOCore
import ServiceLifecycle
import TernHummingbird
import TernIndex
import TestSupport
import Testing

@testable import Tern

// Compiles and runs the Swift code of the page Reading.

private struct Ticket: Record {
  enum State: String, Codable, Indexable { case open, closed }
  var id: Int, owner = "ada", state = State.open, opened = Date()
  static let indexes = [index(\.owner, \.opened)]
}

struct Dashboard: Codable, Equatable { var open: Int, latest: [Int] }

func dashboard(of owner: String, in db: borrowing Reader) throws -> Dashboard {
  let own = Ticket.where(\.owner == owner)
  guard try db.exists(own) else { throw HTTPError(.notFound) }
  let latest = try db.page(own.order(by: \.opened, .descending), size: 10)
  return Dashboard(open: try db.count(of: own.where(\.state == .open)), latest: latest.map(\.id))
}

@Suite(.timeLimit(.minutes(3))) struct ReadingSnippets {
  @Test func `a page is read, changed and sent as events until its client leaves`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store = node.keyspace
    let tickets = store.records(Ticket.self)
    try await tickets.insert(Ticket(id: 7))
    let shown = try await store.read { db in try dashboard(of: "ada", in: db) }
    let changed = try await store.transaction { db in
      try db.update(Ticket.self, id: 7) { $0.state = .closed }
      return try dashboard(of: "ada", in: db.reader)
    }
    #expect(shown == Dashboard(open: 1, latest: [7]) && changed.open == 0)

    let router = Router()
    router.get("dashboard") { request, _ in
      let results = store.observe { db in try dashboard(of: "ada", in: db) }.removingDuplicates()
      return try await Response.serverSentEvents(results, for: request)
    }
    let ports = AsyncStream<Int>.makeStream()
    let app = Application(
      router: router, configuration: .init(address: .hostname("127.0.0.1", port: 0)),
      onServerRunning: { ports.continuation.yield($0.localAddress?.port ?? 0) })
    let server = Task { try await app.run() }
    defer { server.cancel() }
    let port = try #require(await ports.stream.first { _ in true })
    do {
      let client = try LoopbackSocket(port: port)
      client.write(Array("GET /dashboard HTTP/1.1\r\nHost: test\r\n\r\n".utf8))
      var text = ""
      for open in 0...1 {
        if open == 1 { try await tickets.insert(Ticket(id: 8)) }
        try await waitUntil("an event") {
          text += String(decoding: client.read(waitMilliseconds: 0) ?? [], as: UTF8.self)
          return text.contains("\"open\":\(open)")
        }
      }
    }
    try await waitUntil("no observer") { try node.peek { _ in node.reads.context.listeners.isEmpty } }
  }
}
