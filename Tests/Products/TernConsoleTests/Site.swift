import NIOCore
import Tern
import TernConsole
import TernDrivers
import TernEngine
import TernNode
import TernServices
import Testing

@testable import TernWeb

/// A node and its console, without a port for either. Requests come from a browser that has opened the link.
final class Site: Sendable {
  let node: Node
  let console: Console
  var site: ConsoleSite { console.site }

  init(
    _ configuration: Node.Configuration = .init(), writes: Bool = true,
    _ change: (inout Console.Configuration) -> Void = { _ in },
    services: ((Node) -> Services)? = nil
  ) throws {
    node = try Node(configuration: configuration)
    try node.start()
    var settings = Console.Configuration(port: nil, allowsWrites: writes)
    change(&settings)
    console = Console(node, configuration: settings, services: services?(node))
  }

  init(of node: Node) {
    self.node = node
    console = Console(node, configuration: Console.Configuration(port: nil, allowsWrites: true))
  }

  deinit {
    let site = site
    site.stop()
    node.stop()
    Task { await site.end() }
  }

  private var browserHeaders: [String: String] {
    ["host": "localhost:8080", "cookie": "tern-console-8080-link=\(site.linkToken)"]
  }

  func get(_ path: String, _ headers: [String: String] = [:], peer: String = "127.0.0.1:50000") async -> Answer {
    await send(WebRequest(method: "GET", path: path, headers: browserHeaders.merging(headers) { $1 }, peer: peer))
  }

  func post(_ path: String, _ body: JSON, _ headers: [String: String] = [:], peer: String = "127.0.0.1:50000") async
    -> Answer
  {
    let form = ["content-type": "application/json", "x-tern-csrf": site.csrfToken]
    let all = browserHeaders.merging(form) { $1 }.merging(headers) { $1 }
    return await send(WebRequest(method: "POST", path: path, headers: all, body: body.bytes, peer: peer))
  }

  func send(_ request: WebRequest) async -> Answer { Answer(await site.respond(to: request)) }

  /// The reply to one command, as JSON text.
  func run(_ arguments: String..., database: Int64 = 0) async throws -> String {
    let answer = await post("api/command", ["db": .integer(database), "args": .array(arguments.map { .string($0) })])
    try #require(answer.status == 200, "\(answer.text)")
    return try #require(try answer.json["reply"]).text
  }
}

struct Answer {
  let status: Int
  let headers: [String: String]
  let text: String
  let events: AsyncStream<ByteBuffer>?

  init(_ response: WebResponse) {
    status = response.status
    headers = Dictionary(response.headers.map { ($0.name.lowercased(), $0.value) }) { first, _ in first }
    switch response.body {
    case .bytes(let bytes):
      text = String(decoding: bytes.readableBytesView, as: UTF8.self)
      events = nil
    case .events(let stream):
      text = ""
      events = stream
    }
  }

  var json: JSON { get throws { try JSON(parsing: Array(text.utf8)) } }
}

extension Node {
  /// Connections to the node, inside the process and others.
  var clientCount: Int { host.withCore { $0.engine.sessions.count } }
  var isMonitored: Bool { host.withCore { $0.engine.gates.contains(.monitors) } }
}

extension JSON {
  var text: String { String(decoding: bytes, as: UTF8.self) }
  subscript(index: Int) -> JSON? { array.flatMap { $0.indices.contains(index) ? $0[index] : nil } }
}

/// An event of the live feed.
struct LiveEvent {
  let name: String
  let data: JSON

  init(_ bytes: ByteBuffer) throws {
    let lines = String(decoding: bytes.readableBytesView, as: UTF8.self).split(separator: "\n")
    name = String(try #require(lines.first).dropFirst("event: ".count))
    data = try JSON(parsing: Array(try #require(lines.last).dropFirst("data: ".count).utf8))
  }
}
