import Foundation
import Synchronization

/// Ports for servers that a test starts.
///
/// They are below the range that the kernel uses for outgoing connections. A test process claims a block of them by keeping the block's
/// first port bound, and uses each port once. So nothing else in the tests can take a port before its server has started, or while it restarts.
package enum FreePorts {
  private static let blockSize: Int = 200
  private static let unused: Mutex<Range<Int>> = Mutex(0..<0)

  package static func one() throws -> Int { try consecutive(1) }

  package static func find(_ count: Int) throws -> [Int] { try (0..<count).map { _ in try one() } }

  /// Returns the first of `count` ports in a row.
  package static func consecutive(_ count: Int) throws -> Int {
    try unused.withLock { unused in
      while true {
        if unused.count < count { unused = try claimBlock() }
        let ports: Range<Int> = unused.prefix(count)
        unused = unused.dropFirst(count)
        if ports.allSatisfy({ bound(to: $0, isExclusive: false).map(close) != nil }) { return ports.lowerBound }
      }
    }
  }

  private static func claimBlock() throws -> Range<Int> {
    // The socket stays open until the process ends.
    for first in stride(from: 20_000, to: 32_000, by: blockSize) where bound(to: first, isExclusive: true) != nil {
      return first + 1..<first + blockSize
    }
    throw RedisServer.Failure(description: "all ports for tests are taken")
  }

  /// A socket that does not listen. Unless it is exclusive, a copy in a process that is just being started keeps no server from the port.
  private static func bound(to port: Int, isExclusive: Bool) -> Int32? {
    #if canImport(Glibc)
      let descriptor: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    #else
      let descriptor: Int32 = socket(AF_INET, SOCK_STREAM, 0)
    #endif
    guard descriptor >= 0 else { return nil }
    var isShared: Int32 = isExclusive ? 0 : 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isShared, 4)
    var address: sockaddr_in = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    address.sin_port = UInt16(port).bigEndian
    let outcome: Int32 = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
    }
    if outcome == 0 { return descriptor }
    close(descriptor)
    return nil
  }
}
