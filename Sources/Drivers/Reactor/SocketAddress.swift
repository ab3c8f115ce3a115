internal import CTern

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The address to which a socket is bound or connected.
struct SocketAddress: Sendable {
  private var storage = sockaddr_storage()
  private var length: socklen_t = 0

  init(_ storage: sockaddr_storage, _ length: socklen_t) {
    self.storage = storage
    self.length = length
  }

  /// The addresses of a name, in the system's order. Blocks as long as the network's name servers like, unless `isNumeric`.
  static func resolve(_ name: String, port: Int, isNumeric: Bool = false) throws(SystemError) -> [SocketAddress] {
    var hints = addrinfo()
    hints.ai_family = AF_UNSPEC
    #if canImport(Glibc)
      hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    #else
      hints.ai_socktype = SOCK_STREAM
    #endif
    hints.ai_flags = AI_NUMERICSERV | (isNumeric ? AI_NUMERICHOST : 0)
    var list: UnsafeMutablePointer<addrinfo>?
    let code = getaddrinfo(name, String(port), &hints, &list)
    guard code == 0 else {
      throw code == EAI_SYSTEM ? SystemError(errno) : SystemError(String(cString: gai_strerror(code)), code: code == EAI_AGAIN ? EAGAIN : 0)
    }
    defer { freeaddrinfo(list) }
    var found: [SocketAddress] = []
    var next = list
    while let entry = next?.pointee {
      if let address = entry.ai_addr { found.append(SocketAddress(address, entry.ai_addrlen)) }
      next = entry.ai_next
    }
    return found
  }

  /// A numeric address; nil if `text` is a name.
  static func numeric(_ text: String, port: Int) -> SocketAddress? { (try? resolve(text, port: port, isNumeric: true))?.first }

  private init(_ address: UnsafePointer<sockaddr>, _ length: socklen_t) {
    self.length = min(length, socklen_t(MemoryLayout<sockaddr_storage>.size))
    withUnsafeMutableBytes(of: &storage) { $0.copyMemory(from: UnsafeRawBufferPointer(start: address, count: Int(self.length))) }
  }

  /// - Throws: `File name too long`; the system's limit is about a hundred bytes.
  init(unixPath path: String) throws(SystemError) {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    guard bytes.count < MemoryLayout.size(ofValue: address.sun_path) else { throw SystemError(ENAMETOOLONG) }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
    length = socklen_t(MemoryLayout<sockaddr_un>.size)
    withUnsafeBytes(of: &address) { bytes in withUnsafeMutableBytes(of: &storage) { $0.copyMemory(from: bytes) } }
  }

  /// The address of this end of a socket; nil if it is closed.
  static func local(of descriptor: Int32) -> SocketAddress? { told { getsockname(descriptor, $0, $1) } }

  private static func told(_ body: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32) -> SocketAddress? {
    var storage = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    let code = withUnsafeMutableBytes(of: &storage) { bytes in
      bytes.baseAddress.map { body($0.assumingMemoryBound(to: sockaddr.self), &length) } ?? -1
    }
    return code == 0 ? SocketAddress(storage, length) : nil
  }

  func withPointer<R>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> R) -> R {
    withUnsafePointer(to: storage) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, length) }
    }
  }

  /// Whether a socket can be bound to it.
  var isOfThisHost: Bool {
    let descriptor: Int32 = tern_socket(family)
    guard descriptor >= 0 else { return true }
    defer { _ = posixClose(descriptor) }
    return withPointer { bind(descriptor, $0, $1) } == 0
  }

  var family: Int32 { Int32(storage.ss_family) }
  var isIPv6: Bool { family == AF_INET6 }

  /// The numeric address; nil for a unix socket.
  var ip: String? {
    withUnsafeBytes(of: storage) { bytes -> String? in
      guard let base = bytes.baseAddress else { return nil }
      return withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(INET6_ADDRSTRLEN)) { text in
        let place =
          family == AF_INET ? MemoryLayout<sockaddr_in>.offset(of: \.sin_addr) : MemoryLayout<sockaddr_in6>.offset(of: \.sin6_addr)
        guard family == AF_INET || family == AF_INET6, let place, let out = text.baseAddress,
          inet_ntop(family, base + place, out, socklen_t(INET6_ADDRSTRLEN)) != nil
        else { return nil }
        return String(cString: out)
      }
    }
  }

  var port: Int? {
    let place = family == AF_INET ? MemoryLayout<sockaddr_in>.offset(of: \.sin_port) : MemoryLayout<sockaddr_in6>.offset(of: \.sin6_port)
    guard family == AF_INET || family == AF_INET6, let place else { return nil }
    return withUnsafeBytes(of: storage) { Int(UInt16(bigEndian: $0.loadUnaligned(fromByteOffset: place, as: UInt16.self))) }
  }
}

/// Socket options. It is not an error if a kind of socket does not support one.
enum SocketOptions {
  static func set(_ descriptor: Int32, _ level: Int32, _ name: Int32, _ value: Int32) {
    var value = value
    _ = setsockopt(descriptor, level, name, &value, socklen_t(MemoryLayout<Int32>.size))
  }

  static func setNoDelay(_ descriptor: Int32, _ isOn: Bool) { set(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, isOn ? 1 : 0) }

  /// Uses the system's intervals.
  static func setKeepalive(_ descriptor: Int32) { set(descriptor, SOL_SOCKET, SO_KEEPALIVE, 1) }

  /// As in Redis: a probe after this many seconds of silence, then three more at intervals of a third of that. 0 disables probes.
  static func setKeepalive(_ descriptor: Int32, seconds: Int) {
    set(descriptor, SOL_SOCKET, SO_KEEPALIVE, seconds > 0 ? 1 : 0)
    guard seconds > 0 else { return }
    #if os(Linux)
      let seconds = Int32(clamping: seconds)
      set(descriptor, Int32(IPPROTO_TCP), TCP_KEEPIDLE, seconds)
      set(descriptor, Int32(IPPROTO_TCP), TCP_KEEPINTVL, max(1, seconds / 3))
      set(descriptor, Int32(IPPROTO_TCP), TCP_KEEPCNT, 3)
    #endif
  }

  /// The pending error of a socket; 0 for none.
  static func pendingError(_ descriptor: Int32) -> Int32 {
    var value: Int32 = 0
    var length = socklen_t(MemoryLayout<Int32>.size)
    return getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &value, &length) == 0 ? value : errno
  }
}
