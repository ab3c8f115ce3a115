internal import CTernSystem

/// The address to which a socket is bound or connected.
package struct SocketAddress: Sendable {
  var native: tern_address = tern_address()

  init(_ native: tern_address = tern_address()) { self.native = native }

  /// - Throws: `File name too long`; the system's limit is about a hundred bytes.
  package init(unixPath path: String) throws(SystemError) { try checked(tern_unix_address(path, &native)) }

  /// The addresses of a name, in the system's order. Blocks as long as the network's name servers like, unless
  /// `isNumeric`.
  package static func resolve(_ name: String, port: Int, isNumeric: Bool = false) throws(SystemError) -> [SocketAddress]
  {
    var found: [SocketAddress] = []
    var reason: UnsafePointer<CChar>?
    let visit: tern_address_visitor = { address, context in
      if let address {
        context?.assumingMemoryBound(to: [SocketAddress].self).pointee.append(SocketAddress(address.pointee))
      }
    }
    let result: Int32 = withUnsafeMutablePointer(to: &found) {
      tern_resolve(name, String(port), isNumeric, visit, $0, &reason)
    }
    if let reason { throw SystemError(String(cString: reason), code: max(0, -result)) }
    try checked(result)
    return found
  }

  /// A numeric address; nil if `text` is a name.
  package static func numeric(_ text: String, port: Int) -> SocketAddress? {
    (try? resolve(text, port: port, isNumeric: true))?.first
  }

  /// The address of this end of a socket; nil if it is closed.
  package static func local(of descriptor: Int32) -> SocketAddress? {
    var address: SocketAddress = SocketAddress()
    return tern_local_address(descriptor, &address.native) == 0 ? address : nil
  }

  /// The numeric address; nil for a unix socket.
  package var ip: String? { parts?.ip }
  package var port: Int? { parts?.port }
  package var isIPv6: Bool { ip?.utf8.contains(UInt8(ascii: ":")) ?? false }

  private var parts: (ip: String, port: Int)? {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: 46) { text in
      let port: Int32 = withUnsafePointer(to: native) { tern_address_text($0, text.baseAddress) }
      return port < 0 ? nil : text.baseAddress.map { (String(cString: $0), Int(port)) }
    }
  }
}
