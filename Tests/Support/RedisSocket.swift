import Foundation
package import TernEngine

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// A blocking connection to a server. Replies are available as the bytes that were sent, or as values.
package final class RedisSocket {
  private let descriptor: Int32
  private var buffer: [UInt8] = []
  private var start = 0
  /// Keeps the server running while there are connections to it.
  private let server: RedisServer?

  package init(path: String, server: RedisServer? = nil) throws {
    #if canImport(Glibc)
      let stream = Int32(SOCK_STREAM.rawValue)
    #else
      let stream = SOCK_STREAM
    #endif
    self.server = server
    descriptor = socket(AF_UNIX, stream, 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: Array(path.utf8).prefix($0.count - 1)) }
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) }
    }
    // The object is complete, so `deinit` closes the descriptor after a failure too.
    guard result == 0 else { throw RedisServer.Failure(description: "cannot connect to \(path): \(String(cString: strerror(errno)))") }
  }

  deinit { close(descriptor) }

  // MARK: requests

  package func write(_ bytes: [UInt8]) {
    #if canImport(Glibc)
      let flags = Int32(MSG_NOSIGNAL)
    #else
      let flags: Int32 = 0
    #endif
    var sent = 0
    while sent < bytes.count {
      let count = bytes[sent...].withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, flags) }
      // The server closed the connection. Its last replies can still be read.
      guard count > 0 else { return }
      sent += count
    }
  }

  package func write(_ words: [[UInt8]]) { write(RESPCommand.encode(words)) }

  // MARK: replies as bytes

  /// The next reply; nil if none arrives in time, or if the connection is closed.
  /// - Parameter milliseconds: the default gives a busy machine enough time for a reply that must arrive
  package func next(milliseconds: Int32 = 10_000) throws -> [UInt8]? {
    while true {
      if let length = Frame.length(buffer, start) {
        defer { start += length }
        return Array(buffer[start..<start + length])
      }
      guard receive(milliseconds: milliseconds) else { return nil }
    }
  }

  private func receive(milliseconds: Int32) -> Bool {
    var poller = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&poller, 1, milliseconds) > 0 else { return false }
    buffer.removeFirst(start)
    start = 0
    var chunk = [UInt8](repeating: 0, count: 64 << 10)
    let count = recv(descriptor, &chunk, chunk.count, 0)
    guard count > 0 else { return false }
    buffer += chunk[..<count]
    return true
  }

  package func reply() throws -> [UInt8] {
    guard let reply = try next(milliseconds: 20_000) else { throw RedisServer.Failure(description: "redis-server sends no reply") }
    return reply
  }

  /// Everything until the server closes the connection, or until `count` bytes have arrived.
  package func readToEnd(orUntil count: Int) throws -> [UInt8] {
    while buffer.count - start < count, receive(milliseconds: 20_000) {}
    return Array(buffer[start...])
  }

  package func ask(_ words: [[UInt8]]) throws -> [UInt8] {
    write(words)
    guard let reply = try next(milliseconds: 20_000) else {
      throw RedisServer.Failure(description: "redis-server does not reply to \(words.map { printable($0) })")
    }
    return reply
  }

  package func ask(_ words: String...) throws -> [UInt8] { try ask(words.map { Array($0.utf8) }) }

  package func expectOK(_ words: String...) throws {
    let reply = try ask(words.map { Array($0.utf8) })
    guard reply == Array("+OK\r\n".utf8) else {
      throw RedisServer.Failure(description: "redis-server replies to \(words) with \(printable(reply))")
    }
  }

  // MARK: replies as values. Errors are values, too.

  package func nextValue(milliseconds: Int32 = 10_000) throws -> RESPValue? {
    try next(milliseconds: milliseconds).flatMap { try Self.value($0) }
  }

  @discardableResult
  package func value(_ words: [[UInt8]]) throws -> RESPValue { try Self.value(try ask(words)) ?? .null }

  @discardableResult
  package func value(_ words: [String]) throws -> RESPValue { try value(words.map { Array($0.utf8) }) }

  @discardableResult
  package func value(_ words: String...) throws -> RESPValue { try value(words.map { Array($0.utf8) }) }

  /// Sends a bounded number of commands at a time, so that neither side waits for the other to read.
  package func values(_ commands: [[[UInt8]]]) throws -> [RESPValue] {
    var values: [RESPValue] = []
    for begin in stride(from: 0, to: commands.count, by: 500) {
      let batch = commands[begin..<min(begin + 500, commands.count)]
      var bytes: [UInt8] = []
      for command in batch { RESPCommand.encode(command, into: &bytes) }
      write(bytes)
      for _ in batch { values.append(try Self.value(try reply()) ?? .null) }
    }
    return values
  }

  private static func value(_ bytes: [UInt8]) throws -> RESPValue? {
    var parser = RESPReplyParser()
    parser.append(bytes)
    return try parser.next()
  }
}
