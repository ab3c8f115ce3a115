#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Whether a server could listen on a port of 127.0.0.1 now.
package enum LoopbackPort {
  /// nil when it could; else why not, in words.
  package static func trouble(with port: Int) -> String? {
    #if canImport(Darwin)
      let descriptor: Int32 = socket(AF_INET, SOCK_STREAM, 0)
    #else
      let descriptor: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    #endif
    defer { close(descriptor) }
    var isOn: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
    var address: sockaddr_in = sockaddr_in()
    (address.sin_family, address.sin_addr.s_addr) = (sa_family_t(AF_INET), inet_addr("127.0.0.1"))
    address.sin_port = UInt16(clamping: port).bigEndian
    let outcome: Int32 = withUnsafeBytes(of: address) {
      bind(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    return outcome == 0 ? nil : errno == EADDRINUSE ? "another program is using it" : String(cString: strerror(errno))
  }
}
