import Foundation

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// A private redis-server without persistence.
final class LoopbackServer: @unchecked Sendable {
  static let isInstalled = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").contains {
    FileManager.default.isExecutableFile(atPath: $0 + "/redis-server")
  }

  let port: UInt16
  private let process: Process

  /// Nil if it does not start: neither on this port nor, if that is taken, on another.
  init?() {
    for _ in 0..<10 {
      let port = UInt16.random(in: 21_000..<22_000)
      guard LoopbackClient(port: port) == nil else { continue }
      let process = Process()
      process.executableURL = URL(filePath: "/usr/bin/env")
      process.arguments = [
        "redis-server", "--port", "\(port)", "--save", "", "--appendonly", "no", "--bind", "127.0.0.1", "--dir",
        NSTemporaryDirectory(),
      ]
      process.standardOutput = FileHandle.nullDevice
      process.standardError = FileHandle.nullDevice
      guard (try? process.run()) != nil else { return nil }
      for _ in 0..<500 where process.isRunning {
        if let client = LoopbackClient(port: port), client.exchange(Array("PING\r\n".utf8), lines: 1) {
          self.port = port
          self.process = process
          return
        }
        usleep(10_000)
      }
      LoopbackServer.end(process)
    }
    return nil
  }

  func stop() { LoopbackServer.end(process) }

  /// Uses SIGKILL: all other signals are blocked on the threads that run tasks, and in processes started from them. The
  /// server has nothing to save.
  private static func end(_ process: Process) {
    kill(process.processIdentifier, SIGKILL)
    for _ in 0..<5000 where process.isRunning { usleep(1000) }
  }
}

/// A blocking client: one request, its reply, as an unpipelined client waits for it.
final class LoopbackClient: @unchecked Sendable {
  private let descriptor: Int32
  private var buffer = [UInt8](repeating: 0, count: 4096)

  init?(port: UInt16) {
    #if canImport(Darwin)
      descriptor = socket(AF_INET, SOCK_STREAM, 0)
    #else
      descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    #endif
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = in_port_t(port.bigEndian)
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard result == 0 else { return nil }
    var on: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &on, socklen_t(MemoryLayout<Int32>.size))
  }

  deinit { close(descriptor) }

  /// Sends a request, and reads replies of so many lines in all; no value may have a line's end in it. False if the
  /// connection is lost, or the first reply is an error.
  func exchange(_ request: [UInt8], lines: Int) -> Bool {
    guard request.withUnsafeBytes({ send(descriptor, $0.baseAddress, $0.count, 0) }) == request.count else {
      return false
    }
    var seen = 0
    var isError = false
    while seen < lines {
      let count = buffer.withUnsafeMutableBytes { recv(descriptor, $0.baseAddress, $0.count, 0) }
      guard count > 0 else { return false }
      if seen == 0, buffer[0] == UInt8(ascii: "-") { isError = true }
      for i in 0..<count where buffer[i] == UInt8(ascii: "\n") { seen += 1 }
    }
    return !isError
  }
}
