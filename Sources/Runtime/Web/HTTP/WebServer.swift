internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Synchronization
internal import TernDrivers
package import TernEngine
internal import TernNode

/// The console's own port.
package final class WebServer: Sendable {
  /// Tabs keep connections open. More than this many are refused, so that the node keeps its descriptors.
  private static let connectionsMax = 512

  private let channel: any Channel
  private let site: ConsoleSite

  private init(_ channel: any Channel, _ site: ConsoleSite) {
    self.channel = channel
    self.site = site
  }

  /// The open port.
  package var port: Int? { channel.localAddress?.port }

  /// Why a console cannot start.
  package struct StartError: Error, CustomStringConvertible {
    package let description: String
  }

  /// Opens the port, and starts the live feed. Blocks.
  ///
  /// - Parameter address: port 0 is one of the system's choice
  package static func start(_ site: ConsoleSite, at address: ServerAddress) throws(StartError) -> WebServer {
    // Everybody who can reach the port would see the data.
    guard address.isLoopback || site.host.hasUserWithPassword else {
      throw StartError(
        description:
          "The console cannot listen on \(address.host) while no user has a password. Set 'requirepass' or add a "
          + "user, or leave the address out: then only this machine can connect")
    }
    do {
      let server = WebServer(try bind(site, address).wait(), site)
      site.start()
      return server
    } catch {
      throw StartError(description: "The console cannot listen on \(address.host):\(address.port): \(error)")
    }
  }

  private static func bind(_ site: ConsoleSite, _ address: ServerAddress) -> EventLoopFuture<any Channel> {
    let connections = ConnectionCount(max: connectionsMax)
    return ServerBootstrap(group: site.group)
      .serverChannelOption(.backlog, value: 128)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelInitializer { channel in
        guard connections.enter() else { return channel.close() }
        channel.closeFuture.whenComplete { _ in connections.leave() }
        return channel.eventLoop.makeCompletedFuture {
          let pipeline = channel.pipeline.syncOperations
          try pipeline.configureHTTPServerPipeline(withPipeliningAssistance: true, withErrorHandling: true)
          try pipeline.addHandler(WebConnection(site, peer: channel.remoteAddress.map(Self.text) ?? "?"))
        }
      }
      .bind(host: address.host, port: address.port)
  }

  private static func text(_ address: NIOCore.SocketAddress) -> String {
    guard let ip = address.ipAddress else { return "?" }
    return ServerAddress(host: ip, port: address.port ?? 0).bracketed
  }

  /// Tells viewers that the node stops, and takes no more connections.
  package func stop() {
    site.stop()
    channel.close(promise: nil)
  }
}

extension ConsoleSite {
  /// Opens a port of its own; see `WebServer.start`.
  package func serve(at address: ServerAddress) async throws -> WebServer {
    try await withCheckedThrowingContinuation { continuation in
      let isRunning = BackgroundThread.run {
        continuation.resume(with: Result { try WebServer.start(self, at: address) })
      }
      if !isRunning {
        continuation.resume(throwing: WebServer.StartError(description: "The system has no more threads"))
      }
    }
  }
}

/// How many connections are open.
private final class ConnectionCount: Sendable {
  private let count = Atomic(0)
  private let max: Int
  init(max: Int) { self.max = max }

  func enter() -> Bool {
    if count.wrappingAdd(1, ordering: .relaxed).newValue <= max { return true }
    leave()
    return false
  }

  func leave() { count.wrappingSubtract(1, ordering: .relaxed) }
}
