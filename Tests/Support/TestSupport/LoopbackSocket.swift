import Foundation

/// A socket on the loopback interface, or a Unix socket.
package final class LoopbackSocket {
  package let descriptor: Int32

  private init(descriptor: Int32) { self.descriptor = descriptor }

  private convenience init(family: Int32) throws {
    #if canImport(Glibc)
      self.init(descriptor: socket(family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0))
    #else
      self.init(descriptor: socket(family, SOCK_STREAM, 0))
    #endif
    guard descriptor >= 0 else { throw Self.failure("socket") }
  }

  package convenience init(port: Int) throws {
    try self.init(family: AF_INET)
    guard call(connect, Self.address(port)) else { throw Self.failure("connect to port \(port)") }
  }

  package convenience init(path: String) throws {
    try self.init(family: AF_UNIX)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else {
      throw TestFailure("the path is too long: \(path)")
    }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    guard call(connect, address) else { throw Self.failure("connect to \(path)") }
  }

  /// A socket that does not listen. Unless it is exclusive, a copy in a process that is just being started keeps no
  /// server from the port.
  convenience init(boundTo port: Int, isExclusive: Bool) throws {
    try self.init(family: AF_INET)
    var isShared: Int32 = isExclusive ? 0 : 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isShared, 4)
    guard call(bind, Self.address(port)) else { throw Self.failure("bind") }
  }

  deinit { close(descriptor) }

  static func failure(_ call: String) -> TestFailure { TestFailure("\(call): \(String(cString: strerror(errno)))") }

  private static func address(_ port: Int) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = UInt16(port).bigEndian
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    return address
  }

  private func call<Address>(_ function: (Int32, UnsafePointer<sockaddr>?, socklen_t) -> Int32, _ address: Address)
    -> Bool
  {
    withUnsafeBytes(of: address) {
      function(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    } == 0
  }

  /// Listens on a free port.
  package static func listen() throws -> (LoopbackSocket, port: Int) {
    let port: Int = try FreePorts.one()
    let socket = try LoopbackSocket(boundTo: port, isExclusive: false)
    guard Foundation.listen(socket.descriptor, 16) == 0 else { throw failure("listen") }
    return (socket, port)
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
    let bytes = [UInt8](unsafeUninitializedCapacity: 64 << 10) {
      $1 = max(0, recv(descriptor, $0.baseAddress, $0.count, 0))
    }
    return bytes.isEmpty ? nil : bytes
  }

  /// Returns false if the peer has closed the connection. Its last bytes can still be read.
  @discardableResult
  package func write(_ bytes: [UInt8]) -> Bool {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      guard count > 0 else { return false }
      rest = rest.dropFirst(count)
    }
    return true
  }
}
