internal import AsyncAlgorithms
internal import HTTPTypes
public import Hummingbird
internal import NIOCore
internal import ServiceLifecycle
public import Tern

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension Response {
  /// Sends each result of `store.observe` as a server-sent event with JSON data.
  ///
  /// The observed closure runs once before this method returns, so an error that it throws, such as "not found",
  /// decides the HTTP status. The response ends when the client disconnects, the service shuts down gracefully, or the
  /// node stops. If the closure throws later, the connection closes, and a browser's `EventSource` then reconnects.
  ///
  /// - Parameters:
  ///   - request: the handler's request. Leave its body unread: the response reads it to notice a closed connection.
  ///   - heartbeat: how often to send a comment line, which keeps proxies from closing an idle connection.
  ///   - encoder: encodes each result. With `nil`, dates are in ISO 8601, as in Hummingbird's own responses.
  public static func serverSentEvents<Value: Encodable>(
    _ results: LiveResult<Value>, for request: Request, heartbeat: Duration = .seconds(15), encoder: JSONEncoder? = nil
  ) async throws -> Response {
    // An iterator cannot move to the body's task, so the body begins with another one.
    var probe: LiveResult<Value>.AsyncIterator = results.makeAsyncIterator()
    _ = try await probe.next()
    return EventStream(events: results, heartbeat: heartbeat, encoder: encoder).response(to: request)
  }

  /// Sends each element of an asynchronous sequence of `Encodable` values, such as a live query or chat messages, as a
  /// server-sent event with JSON data.
  ///
  /// The response takes the next element only when the client can receive more.
  ///
  /// - Parameters:
  ///   - request: the handler's request. Leave its body unread: the response reads it to notice a closed connection.
  ///   - heartbeat: how often to send a comment line, which keeps proxies from closing an idle connection.
  ///   - encoder: encodes each element. With `nil`, dates are in ISO 8601, as in Hummingbird's own responses.
  @_disfavoredOverload
  public static func serverSentEvents<Events: AsyncSequence & Sendable>(
    _ events: Events, for request: Request, heartbeat: Duration = .seconds(15), encoder: JSONEncoder? = nil
  ) async throws -> Response where Events.Element: Encodable & Sendable, Events.AsyncIterator: SendableMetatype {
    EventStream(events: events, heartbeat: heartbeat, encoder: encoder).response(to: request)
  }
}

/// A body in the format `text/event-stream`.
private struct EventStream<Events: AsyncSequence & Sendable>: Sendable
where Events.Element: Encodable & Sendable, Events.AsyncIterator: SendableMetatype {
  private let events: Events
  private let heartbeat: Duration
  private let encoder: JSONEncoder

  init(events: Events, heartbeat: Duration, encoder: JSONEncoder?) {
    self.events = events
    // A shorter interval would only keep a core busy.
    self.heartbeat = max(heartbeat, .milliseconds(10))
    self.encoder = encoder ?? JSONEncoder()
    if encoder == nil { self.encoder.dateEncodingStrategy = .iso8601 }
  }

  func response(to request: Request) -> Response {
    var headers: HTTPFields = [.contentType: "text/event-stream", .cacheControl: "no-store"]
    // Otherwise nginx holds events back until its buffer is full.
    if let name = HTTPField.Name("X-Accel-Buffering") { headers[name] = "no" }
    let body = ResponseBody { writer in
      try await request.body.consumeWithCancellationOnInboundClose { _ in try await write(to: &writer) }
      try await writer.finish(nil)
    }
    return Response(status: .ok, headers: headers, body: body)
  }

  private func write(to writer: inout any ResponseBodyWriter) async throws {
    // The heartbeats never end, so nil marks the end of the events.
    let end: [ByteBuffer?] = [nil]
    let frames = chain(events.map { try frame(of: $0) as ByteBuffer? }, end.async)
    let timer = AsyncTimerSequence(interval: heartbeat, clock: ContinuousClock())
    let heartbeats = timer.map { _ -> ByteBuffer? in ByteBuffer(string: ":\n\n") }
    for try await frame in merge(frames, heartbeats).cancelOnGracefulShutdown() {
      guard let frame else { return }
      try await writer.write(frame)
    }
  }

  private func frame(of event: Events.Element) throws -> ByteBuffer {
    var frame = ByteBuffer()
    // JSON has line breaks only between its tokens, where an encoder pretty-prints. Each line needs the field's name.
    for line in try encoder.encode(event).split(separator: UInt8(ascii: "\n")) {
      frame.writeString("data: ")
      frame.writeBytes(line)
      frame.writeString("\n")
    }
    frame.writeString("\n")
    return frame
  }
}
