import Synchronization

/// Ports for servers that a test starts.
///
/// They are below the range that the kernel uses for outgoing connections. A test process claims a block of them by
/// keeping the block's first port bound, and uses each port once. So nothing else in the tests can take a port before
/// its server has started, or while it restarts.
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
        if ports.allSatisfy({ (try? LoopbackSocket(boundTo: $0, isExclusive: false)) != nil }) {
          return ports.lowerBound
        }
      }
    }
  }

  private static func claimBlock() throws -> Range<Int> {
    for first in stride(from: 20_000, to: 32_000, by: blockSize) {
      guard let claim = try? LoopbackSocket(boundTo: first, isExclusive: true) else { continue }
      // The socket stays open until the process ends.
      _ = Unmanaged.passRetained(claim)
      return first + 1..<first + blockSize
    }
    throw TestFailure("all ports for tests are taken")
  }
}
