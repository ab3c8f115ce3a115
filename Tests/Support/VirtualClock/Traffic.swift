#if os(Linux)
  internal import Foundation

  /// Tells whether the kernel still has something to deliver on this process's TCP connections. No thread is awake
  /// while a busy kernel defers a packet, or waits to send it again.
  struct Traffic {
    private struct Ends: Hashable {
      let own: UInt16
      let peer: UInt16
      var reversed: Ends { Ends(own: peer, peer: own) }
    }

    /// Packets that take longer are lost for good, and the node's own timeouts must deal with that.
    private static let deliveryMax: Duration = .seconds(10)

    /// The connections whose other end has been seen in this process.
    private var paired: Set<Ends> = []
    private var waitingSince: [Ends: ContinuousClock.Instant] = [:]

    mutating func isUnderWay() -> Bool {
      let connections: [Ends: tcp_info] = Self.connections()
      let now: ContinuousClock.Instant = .now
      paired = Set(connections.keys.filter { paired.contains($0) || connections[$0.reversed] != nil })
      var waiting: [Ends: ContinuousClock.Instant] = [:]
      for (ends, info) in connections {
        let awaitsClose: Bool =
          info.tcpi_state == TCP_ESTABLISHED && paired.contains(ends) && connections[ends.reversed] == nil
        if info.tcpi_unacked > 0 || awaitsClose { waiting[ends] = waitingSince[ends] ?? now }
      }
      waitingSince = waiting
      return waiting.values.contains { now - $0 < Self.deliveryMax }
    }

    private static func connections() -> [Ends: tcp_info] {
      let open: [(socket: Int32, info: tcp_info)] = descriptors().compactMap { socket in
        var info: tcp_info = tcp_info()
        var size: socklen_t = socklen_t(MemoryLayout<tcp_info>.size)
        guard getsockopt(socket, Int32(IPPROTO_TCP), TCP_INFO, &info, &size) == 0 else { return nil }
        return info.tcpi_state == TCP_LISTEN || info.tcpi_state == TCP_CLOSE ? nil : (socket, info)
      }
      let ends: [Ends] = open.map { Ends(own: port(getsockname, $0.socket), peer: port(getpeername, $0.socket)) }
      let connections: [Ends: tcp_info] = Dictionary(zip(ends, open.map(\.info))) { first, _ in first }
      // The receiver would delay its acknowledgement by 40 ms.
      var isOn: Int32 = 1
      for (ends, receiver) in zip(ends, open) where connections[ends.reversed]?.tcpi_unacked ?? 0 > 0 {
        setsockopt(receiver.socket, Int32(IPPROTO_TCP), TCP_QUICKACK, &isOn, 4)
      }
      return connections
    }

    private static func descriptors() -> [Int32] {
      guard let folder: OpaquePointer = opendir("/proc/self/fd") else { return [] }
      defer { closedir(folder) }
      var found: [Int32] = []
      while let entry: UnsafeMutablePointer<dirent> = readdir(folder) {
        found.append(withUnsafePointer(to: &entry.pointee.d_name.0) { atoi($0) })
      }
      return found
    }

    /// IPv4 and IPv6 addresses have their port in the same place.
    private static func port(
      _ name: (Int32, UnsafeMutablePointer<sockaddr>?, UnsafeMutablePointer<socklen_t>?) -> Int32, _ socket: Int32
    )
      -> UInt16
    {
      var address: sockaddr = sockaddr()
      var size: socklen_t = socklen_t(MemoryLayout<sockaddr>.size)
      return name(socket, &address, &size) == 0 ? unsafeBitCast(address, to: sockaddr_in.self).sin_port : 0
    }
  }
#endif
