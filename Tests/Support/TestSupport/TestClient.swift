import Foundation
package import TernEngine

/// A blocking connection to Tern or to a real server. Replies are available as the bytes that were sent, or as values;
/// errors are values, too. Every wait has a limit, so no test hangs.
package final class TestClient {
  /// Enough for a reply that must arrive, on a busy machine.
  private static let limitMilliseconds: Int32 = 20_000

  private let socket: LoopbackSocket
  private var buffer: [UInt8] = []
  private var start = 0
  private var hasEnded = false
  /// Keeps the server running while there are connections to it.
  private let server: RedisServer?

  private init(_ socket: LoopbackSocket, _ server: RedisServer?) {
    self.socket = socket
    self.server = server
    var limit = timeval(tv_sec: 10, tv_usec: 0)
    setsockopt(socket.descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
  }

  package convenience init(port: Int) throws { self.init(try LoopbackSocket(port: port), nil) }
  package convenience init(path: String, server: RedisServer? = nil) throws {
    self.init(try LoopbackSocket(path: path), server)
  }

  // MARK: requests

  package func send(_ bytes: [UInt8]) throws {
    guard socket.write(bytes) else { throw LoopbackSocket.failure("send") }
  }

  package func send(_ words: String...) throws { try send(RESPCommand.encode(words: words)) }

  /// Like `send`, for a server that may have closed the connection.
  package func write(_ bytes: [UInt8]) { socket.write(bytes) }
  package func write(_ words: [[UInt8]]) { write(RESPCommand.encode(words)) }

  /// Closes the sending side; replies still arrive.
  package func endSending() { shutdown(socket.descriptor, Int32(SHUT_WR)) }

  // MARK: replies as bytes

  /// The next reply; nil if none arrives in time, or if the connection is closed.
  package func next(milliseconds: Int32 = 10_000) throws -> [UInt8]? {
    while true {
      if let length = Frame.length(buffer, start) {
        defer { start += length }
        return Array(buffer[start..<start + length])
      }
      guard read(milliseconds: milliseconds) else { return nil }
    }
  }

  private func read(milliseconds: Int32) -> Bool {
    let bytes: [UInt8]? = socket.read(waitMilliseconds: milliseconds)
    hasEnded = bytes == nil
    buffer.removeFirst(exchange(&start, with: 0))
    buffer += bytes ?? []
    return bytes?.isEmpty == false
  }

  package func reply(to request: @autoclosure () -> String = "a request") throws -> [UInt8] {
    if let reply = try next(milliseconds: Self.limitMilliseconds) { return reply }
    throw TestFailure("the server \(hasEnded ? "closed the connection after" : "does not reply to") \(request())")
  }

  /// Everything until the server closes the connection, or until `count` bytes have arrived.
  package func readToEnd(orUntil count: Int) throws -> [UInt8] {
    while buffer.count - start < count, read(milliseconds: Self.limitMilliseconds) {}
    return Array(buffer[start...])
  }

  package func ask(_ words: [[UInt8]]) throws -> [UInt8] {
    write(words)
    return try reply(to: "\(words.map { printable($0.prefix(100)) })")
  }

  package func ask(_ words: String...) throws -> [UInt8] { try ask(words.map { Array($0.utf8) }) }

  package func expectOK(_ words: String...) throws {
    let reply = try ask(words.map { Array($0.utf8) })
    guard reply == Array("+OK\r\n".utf8) else {
      throw TestFailure("the server replies to \(words) with \(printable(reply))")
    }
  }

  // MARK: replies as values

  package func nextValue(milliseconds: Int32 = 10_000) throws -> RESPValue? {
    try next(milliseconds: milliseconds).map(RESPValue.init(frame:))
  }

  package func receive() throws -> RESPValue { try RESPValue(frame: try reply()) }

  /// Nil when the server has closed the connection.
  package func receiveOrEnd() throws -> RESPValue? {
    let value: RESPValue? = try nextValue(milliseconds: Self.limitMilliseconds)
    guard value != nil || hasEnded else { throw TestFailure("the server neither replies nor closes the connection") }
    return value
  }

  @discardableResult
  package func command(_ words: [[UInt8]]) throws -> RESPValue { try RESPValue(frame: try ask(words)) }

  @discardableResult
  package func command(_ words: [String]) throws -> RESPValue { try command(words.map { Array($0.utf8) }) }

  @discardableResult
  package func command(_ words: String...) throws -> RESPValue { try command(words) }

  package func info(_ section: String = "everything") throws -> InfoText { InfoText(try command("INFO", section)) }

  /// Sends a bounded number of commands at a time, so that neither side waits for the other to read.
  package func values(_ commands: [[[UInt8]]]) throws -> [RESPValue] {
    try stride(from: 0, to: commands.count, by: 500).flatMap { begin in
      let batch = commands[begin...].prefix(500)
      write(batch.flatMap { RESPCommand.encode($0) })
      return try batch.map { _ in try receive() }
    }
  }
}

extension RESPValue {
  /// The first reply in these bytes.
  package init(frame: [UInt8]) throws {
    var parser = RESPReplyParser(limits: .trusted)
    parser.append(frame)
    guard let value = try parser.next() else {
      throw TestFailure("an incomplete reply: \(printable(frame.prefix(100)))")
    }
    self = value
  }
}
