public import Logging
public import ServiceLifecycle
internal import Synchronization
package import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernTLS

/// A sentinel in this process. Together with other sentinels, it watches a primary and its replicas, and promotes a
/// replica when the primary fails. Redis clients ask it for the primary's address, as they ask `redis-sentinel`.
///
/// ```swift
/// let sentinel = try Sentinel(configuration: .init(file: "sentinel.conf"))
/// let services = ServiceGroup(services: [sentinel], logger: logger)
/// ```
///
/// It can run alone, or beside a ``Node``: see <doc:Replication#Host-a-sentinel-in-your-program>. All methods may be
/// called from any thread.
public final class Sentinel: Service, Sendable {
  private enum Phase { case idle, running, stopped }

  /// The console reads it.
  package let host: SentinelHost
  private let phase: Mutex<Phase> = Mutex(.idle)
  private let audience: SentinelAudience = SentinelAudience()
  /// Finished by the request to stop, from whatever source.
  private let ended: Ended
  private let closed: EndSignal = EndSignal()

  /// Creates a sentinel, checks its configuration, and reads the state of its earlier runs. It opens no port until it
  /// is started.
  ///
  /// Without a `logger`, the sentinel uses swift-log's default, `Logger(label: "tern")`.
  ///
  /// - Throws: ``TernError/Code/configuration`` for a setting that is not valid, ``TernError/Code/storage`` if the
  ///   directory cannot be made or the saved state cannot be read.
  public init(configuration: Configuration, logger: Logger? = nil) throws(TernError) {
    let ended = Ended()
    self.ended = ended
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.environment = ConfigurationFiles.environment(product: "Tern")
    options.tls = OpenSSLLibrary()
    options.log = SentinelLog(logger: logger ?? ProgramLog.defaultLogger)
    options.onShutdown = { _ in ended.finish() }
    let checked: Configuration.Checked = try configuration.checked(in: options.environment)
    do throws(StartError) {
      host = try checked.plan.makeHost(configuration: checked.settings, file: checked.file, options: options) { _ in
        ended.finish()
      }
    } catch {
      throw TernError(.storage, error.description)
    }
    host.onPrimaries = { [audience] in audience.note(primaries: $0) }
    host.onEvent = { [audience] channel, message in audience.announce(Event(name: channel, details: message)) }
  }

  deinit {
    // A sentinel that was never stopped would otherwise go on voting, with nobody left who could stop it.
    guard phase.withLock({ $0 != .stopped }) else { return }
    audience.finish()
    ended.finish()
    host.node.elsewhere { [host] in host.stop() }
  }

  // MARK: lifecycle

  /// Opens the port, and begins to watch. Blocks until the port is open.
  ///
  /// - Throws: ``TernError/Code/addressUnavailable``, or ``TernError/Code/configuration`` if the certificates or the
  ///   users cannot be used: the sentinel is then stopped. ``TernError/Code/notStartable`` if it was started or stopped
  ///   before.
  public func start() throws(TernError) {
    // The lock keeps a simultaneous `stop` from closing a host that is half started.
    let failure: TernError? = phase.withLock { phase in
      guard phase == .idle else { return Self.notStartable }
      phase = .running
      return startHost()
    }
    if let failure {
      if failure.code != .notStartable { stop() }
      throw failure
    }
    // A client's SHUTDOWN only finishes `ended`.
    Task { [weak self, ended] in
      await ended.value
      if let self { host.node.elsewhere { self.stop() } }
    }
  }

  private func startHost() -> TernError? {
    do throws(StartError) { try host.node.loadUsers() } catch { return TernError(.configuration, error.description) }
    do throws(ListenError) { try host.start() } catch { return TernError(listening: error) }
    host.node.gate.setServing(true)
    return nil
  }

  /// Stops watching, and closes the port. Blocks until that is done, and so does a second call.
  public func stop() {
    guard phase.withLock({ exchange(&$0, with: .stopped) }) != .stopped else { return closed.wait() }
    host.node.gate.setServing(false)
    host.stop()
    audience.finish()
    ended.finish()
    closed.set()
  }

  /// Runs the sentinel as a service: starts it, unless it is running already, and stops it when graceful shutdown is
  /// triggered, the task is cancelled, or a client sends SHUTDOWN.
  ///
  /// - Throws: the errors of ``start()``.
  public func run() async throws {
    if phase.withLock({ $0 != .running }) { try await host.node.onThread { [self] in try start() } }
    await withTaskCancellationOrGracefulShutdownHandler {
      await ended.value
    } onCancelOrGracefulShutdown: { [ended] in
      ended.finish()
    }
    try await host.node.onThread { [self] in stop() }
  }

  private static let notStartable: TernError = TernError(
    .notStartable, "a sentinel can be started only once; create a new one")

  // MARK: what it knows

  /// The port on which the sentinel currently accepts clients and other sentinels, or nil if it is not running.
  public var port: Int? { host.node.listeners.boundPort }

  /// The current primary of the first group that this sentinel watches, or nil if it is not running or watches none.
  ///
  /// While a primary is down, this is its address until a failover has replaced it.
  public var primary: Node.Configuration.Endpoint? { audience.primary(of: nil) }

  /// Returns the current primary of the group with this name, or nil if the sentinel does not watch such a group.
  public func primary(of group: String) -> Node.Configuration.Endpoint? { audience.primary(of: group) }

  /// The sentinel's events from now on. When an event arrives, ``primary`` is at least as new as the event.
  ///
  /// Each use of this property creates a new stream, which ends when the sentinel stops. A reader that falls behind by
  /// more than 1024 events misses the oldest.
  public var events: AsyncStream<Event> { audience.makeStream() }

  /// Something that a sentinel has seen or done. These are the messages that it publishes to Redis clients.
  public struct Event: Hashable, Sendable, CustomStringConvertible {
    /// The name that Redis uses for this kind of event, such as `+sdown` or `+switch-master`.
    public let name: String
    /// The words that follow the name in the log, such as `mymaster 10.0.0.1 6379 10.0.0.2 6379`.
    public let details: String

    /// The event as the log shows it.
    public var description: String { "\(name) \(details)" }
  }
}

/// Passes a sentinel's log lines on to the program's logger. A sentinel logs every step of a failover as a warning,
/// but to a program those are only news.
private struct SentinelLog: LogSink {
  /// The events on which somebody should act.
  private static let alarms: [String] = ["+mixed-company", "-failover-abort", "-failover-refused"]
  /// The steps of an election that have no event's name.
  private static let steps: [String] = [" voted for ", "Next failover delay"]
  let logger: Logger

  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    let isEvent: Bool = text.hasPrefix("+") || text.hasPrefix("-") || Self.steps.contains { text.contains($0) }
    let isNews: Bool = isEvent && !Self.alarms.contains(where: text.hasPrefix)
    let programLevel: Logger.Level =
      switch level {
      case .debug: .trace
      case .verbose: .debug
      case .notice: text.hasPrefix("Web console: ") ? .info : .debug
      case .warning, .nothing: isNews ? .info : .warning
      }
    logger.log(level: programLevel, "\(text)", metadata: ["tern.role": "\(role.rawValue)"])
  }
}
