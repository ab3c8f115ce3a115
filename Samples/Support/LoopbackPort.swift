import Foundation
import TernSystem

/// Whether a server could listen on a port of 127.0.0.1 now.
package enum LoopbackPort {
  /// nil when it could; else why not, in words.
  package static func trouble(with port: Int) -> String? {
    guard let address = SocketAddress.numeric("127.0.0.1", port: port) else { return "it is not a port" }
    do throws(SystemError) {
      let descriptor: Int32 = try Sockets.open(for: address)
      defer { Descriptor.close(descriptor) }
      // It does not listen: a child that is just being started holds the socket for a moment, and would keep the port
      // taken.
      var isOn: Int32 = 1
      setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
      try Sockets.bind(descriptor, to: address)
      return nil
    } catch {
      return error.code == Errno.addressInUse ? "another program is using it" : error.description
    }
  }
}
