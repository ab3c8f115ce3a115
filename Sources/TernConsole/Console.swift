public import ServiceLifecycle
internal import Synchronization
public import Tern
internal import TernDrivers
internal import TernEngine
internal import TernNode
public import TernServices
package import TernWeb

/// A web page that shows a node: its cluster, its figures, its keys, and a prompt for commands. It also has metrics for
/// Prometheus and checks for health. The article Console of the module Tern describes it.
///
/// As a service, it has a port of its own:
///
/// ```swift
/// let node = try Node(configuration: .init(port: 6379))
/// let services = ServiceGroup(services: [node, Console(node)], logger: logger)
/// ```
///
/// In a Hummingbird application it can share the application's port: see `RouterMethods.addConsole(_:at:)`.
///
/// Nothing of it is on the node's port, and a program without this product does not contain it.
public final class Console: Service, Sendable {
  /// Where the console listens, and what it allows.
  public struct Configuration: Sendable {
    /// An address of this machine. Unless it is the loopback interface, some user of the node needs a password.
    public var host = "127.0.0.1"
    /// Nil: the console is only where the program mounts it.
    public var port: Int? = 8080
    /// Whether viewers may change data and settings, as far as their rights go.
    public var allowsWrites = false
    /// Whether viewers log in as a user of the node. A viewer on the node's own machine need not if the node has no
    /// password. If this is false, each request has all rights, so the program must check its users itself.
    public var requiresLogin = true
    /// The number of pages that may be open at once.
    public var viewersMax = 64

    /// The defaults.
    public init() {}

    /// The defaults, on another port.
    public init(port: Int?, allowsWrites: Bool = false) {
      self.port = port
      self.allowsWrites = allowsWrites
    }
  }

  package let site: ConsoleSite
  private let configuration: Configuration
  private let boundPort = Mutex<Int?>(nil)

  /// A console for a node, which may not have started yet.
  ///
  /// - Parameter services: shows the queues and recurring tasks that the program has created from it.
  public init(_ node: Node, configuration: Configuration = Configuration(), services: Services? = nil) {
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
    site = ConsoleSite(node.host, settings)
  }

  /// The open port; nil if there is none.
  public var port: Int? { boundPort.withLock { $0 } }

  /// Serves the console until the service shuts down.
  ///
  /// - Throws: `addressUnavailable` if the port cannot be opened, or if strangers could use it without a password.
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
    try? await gracefulShutdown()
    boundPort.withLock { $0 = nil }
    server?.stop()
    site.stop()
    await site.end()
  }
}
