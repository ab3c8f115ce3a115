import Foundation

/// A TCP socket on the loopback interface.
package final class LoopbackSocket {
  private let descriptor: Int32

  private init(descriptor: Int32) { self.descriptor = descriptor }

  deinit { close(descriptor) }

  private static func address(_ port: Int) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = in_port_t(UInt16(port)).bigEndian
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    return address
  }

  private static func open() throws -> Int32 {
    #if canImport(Glibc)
      let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    #else
      let descriptor = socket(AF_INET, SOCK_STREAM, 0)
    #endif
    guard descriptor >= 0 else { throw RedisServer.Failure(description: "no socket") }
    return descriptor
  }

  package convenience init(port: Int) throws {
    let descriptor = try Self.open()
    var address = Self.address(port)
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
    }
    guard result == 0 else {
      close(descriptor)
      throw RedisServer.Failure(description: "refused")
    }
    self.init(descriptor: descriptor)
  }

  /// Listens on a port that the system chooses.
  package static func listen() throws -> (LoopbackSocket, port: Int) {
    let descriptor = try open()
    var address = address(0)
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let result = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { pointer in
        guard bind(descriptor, pointer, length) == 0, Foundation.listen(descriptor, 16) == 0 else { return Int32(-1) }
        return getsockname(descriptor, pointer, &length)
      }
    }
    guard result == 0 else { throw RedisServer.Failure(description: "cannot listen") }
    return (LoopbackSocket(descriptor: descriptor), Int(in_port_t(bigEndian: address.sin_port)))
  }

  private func isReadable(waitMilliseconds: Int32) -> Bool {
    var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    return poll(&entry, 1, waitMilliseconds) > 0
  }

  package func accept() -> LoopbackSocket? {
    guard isReadable(waitMilliseconds: 0) else { return nil }
    let other = Foundation.accept(descriptor, nil, nil)
    return other >= 0 ? LoopbackSocket(descriptor: other) : nil
  }

  /// nil when the peer has closed; empty when nothing came.
  package func read(waitMilliseconds: Int32) -> [UInt8]? {
    guard isReadable(waitMilliseconds: waitMilliseconds) else { return [] }
    var buffer = [UInt8](repeating: 0, count: 16_384)
    let count = recv(descriptor, &buffer, buffer.count, 0)
    return count > 0 ? Array(buffer[..<count]) : nil
  }

  package func write(_ bytes: [UInt8]) {
    var rest = bytes[...]
    while !rest.isEmpty {
      #if canImport(Glibc)
        let count = rest.withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      #else
        let count = rest.withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, 0) }
      #endif
      guard count > 0 else { return }
      rest = rest.dropFirst(count)
    }
  }
}
