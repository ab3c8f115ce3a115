public import ServiceLifecycle
internal import Synchronization
public import Tern
internal import TernDrivers
internal import TernEngine
internal import TernNode
public import TernServices
package import TernWeb

/// A web page that shows a node: its cluster, its statistics, its keys, and a prompt for commands. The console also
/// serves Prometheus metrics and health checks. The article Console of the module Tern describes it.
///
/// When it runs as a service, the console listens on a port of its own:
///
/// ```swift
/// let node = try Node(configuration: .init(port: 6379))
/// let services = ServiceGroup(services: [node, Console(node)], logger: logger)
/// ```
///
/// In a Hummingbird application it can share the application's port: see `RouterMethods.addConsole(_:at:)`.
///
/// With `tern-join`, the console of any member shows the whole cluster, and a follower estimates the members' lags from
/// their latest heartbeats. With Redis's replication, a node shows only its own primary or replicas, unless its process
/// also runs a sentinel.
///
/// The console puts little load on the node. All viewers share one `INFO` per second, and scans of keys take at most a
/// fifth of the node's time.
///
/// Changing a user's password ends that user's logins to the console.
///
/// The console serves nothing on the node's port, and a program that does not use this product contains none of its
/// code.
public final class Console: Service, Sendable {
  /// Where the console listens, and what it allows.
  public struct Configuration: Sendable {
    /// The local address to listen on; `127.0.0.1` by default. Unless this is a loopback address, at least one user of
    /// the node must have a password.
    public var host = "127.0.0.1"
    /// The port to listen on; 8080 by default. With `nil`, the console opens no port, and is reachable only where the
    /// program mounts it with `addConsole(_:at:)`.
    public var port: Int? = 8080
    /// Whether viewers may change data and settings, within the permissions of their user. False by default.
    ///
    /// The editor does not write a record that has changed since the viewer opened it, and shows the new version
    /// instead. An edited record keeps its expiry, and its numbers keep all their digits.
    ///
    /// A follower's console can write only with `tern-forward yes`. It reports a change as saved once a quorum has the
    /// change.
    public var allowsWrites = false
    /// Whether viewers must log in as a user of the node; true by default. If the node has no password, viewers need
    /// the console's ``Console/link`` instead. If this is false, every request has all permissions, so the program must
    /// authenticate its users itself.
    public var requiresLogin = true
    /// The maximum number of console pages that may be open at once; 64 by default. Further pages get the HTTP status
    /// 503.
    public var viewersMax = 64

    /// Creates the default configuration: a read-only console at `127.0.0.1:8080` that requires a login.
    public init() {}

    /// Creates a configuration with the given port and write permission, and the defaults for all other settings. With
    /// a `port` of `nil`, the console opens no port of its own.
    public init(port: Int?, allowsWrites: Bool = false) {
      self.port = port
      self.allowsWrites = allowsWrites
    }
  }

  package let site: ConsoleSite
  private let configuration: Configuration
  private let boundPort = Mutex<Int?>(nil)
  /// The path at which the program has mounted the console, with slashes at both ends.
  let mountPath: Mutex<String?> = Mutex(nil)

  /// Creates a console for a node. The node need not have started yet.
  ///
  /// - Parameter services: if given, the console also shows the job queues and recurring tasks that the program has
  ///   created from these services.
  public convenience init(_ node: Node, configuration: Configuration = Configuration(), services: Services? = nil) {
    self.init(host: node.host, configuration: configuration, services: services)
  }

  /// Creates a console for a sentinel, which shows the groups that it watches. The sentinel need not have started yet.
  public convenience init(_ sentinel: Sentinel, configuration: Configuration = Configuration()) {
    self.init(host: sentinel.host.node, configuration: configuration, services: nil)
  }

  private init(host: NodeHost, configuration: Configuration, services: Services?) {
    self.configuration = configuration
    var settings = ConsoleSite.Settings()
    settings.mayWrite = configuration.allowsWrites
    settings.entry = configuration.requiresLogin ? .login : .open
    settings.viewersMax = configuration.viewersMax
    if let services {
      settings.jobQueues = {
        services.queueNames.all.map { name, schedule in
          MonitoredQueue(name: name.array) { after in schedule?.next(after: Int(after)).map { Int64($0) } }
        }
      }
    }
    site = ConsoleSite(host, settings)
  }

  /// The port on which the console is listening; `nil` while the console is not running, or if it has no port of its
  /// own.
  public var port: Int? { boundPort.withLock { $0 } }

  /// The address at which a browser opens the console. The console logs it when it starts.
  ///
  /// If the node has no password, the link contains a token that admits its holder, so treat it as a password. The
  /// token is new in each run of the program. Without a port of the console's own, the link is a path on the
  /// application's port, or nil if the console is not mounted.
  public var link: String? {
    let own: String? = port.map { "http://\(ServerAddress(host: configuration.host, port: $0).bracketed)/" }
    return (own ?? mountPath.withLock { $0 }).map(site.link)
  }

  /// Serves the console until the service shuts down.
  ///
  /// - Throws: `addressUnavailable` if the port cannot be opened, or if other machines could use the console without a
  ///   password.
  public func run() async throws {
    var server: WebServer?
    if let port = configuration.port {
      do {
        server = try await site.serve(at: ServerAddress(host: configuration.host, port: port))
      } catch {
        throw TernError(.addressUnavailable, "\(error)")
      }
      boundPort.withLock { $0 = server?.port }
    } else {
      site.start()
    }
    if let link { site.log(link: link) }
    try? await gracefulShutdown()
    boundPort.withLock { $0 = nil }
    server?.stop()
    site.stop()
    await site.end()
  }
}
