import NIOCore
import NIOPosix
import TestSupport

extension ServerBootstrap {
  func listenOnFreePort() async throws -> (port: Int, listener: any Channel) {
    let port: Int = try FreePorts.one()
    return (port, try await bind(host: "127.0.0.1", port: port).get())
  }
}
