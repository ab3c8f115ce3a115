internal import NIOCore
internal import NIOPosix
internal import Synchronization
package import TernDrivers
internal import TernEngine
internal import TernNode

/// The web console of one node or sentinel: answers requests, whichever server they come from.
///
/// It is a client of the node, by connections inside the process. So users have their own rights, commands are counted
/// and logged, and nothing runs on the node's event loop but these commands.
package final class ConsoleSite: Sendable {
  package struct Settings: Sendable {
    package enum Entry: Sendable {
      /// Viewers log in, or bring the token of the printed link if the default user has no password.
      case login
      /// Every request has all rights: the program has admitted the viewer.
      case open
    }

    package var entry = Entry.login
    /// Whether commands that change something are passed on.
    package var mayWrite = false
    /// How many pages can follow the live feed.
    package var viewersMax = 64
    /// The program's queues of jobs. Nil: it has none.
    package var jobQueues: (@Sendable () -> [MonitoredQueue])?

    package init() {}
  }

  let host: NodeHost
  let settings: Settings
  /// The console's own thread.
  let group: MultiThreadedEventLoopGroup
  let tasks: ConsoleTasks = ConsoleTasks()
  let logins = Logins()
  /// The CSRF token that is used instead of a login's token where no login is needed.
  let csrfToken = Logins.secret()
  /// Admits a viewer as the default user while that user has no password. It has 128 random bits.
  package let linkToken: String = String(Logins.secret().prefix(32))
  let scans = ScanPace()
  let isSampling = Atomic(false)
  let feed: Feed
  let page = PageFiles()
  private let unreadiness: ProbeAnswer<String?> = ProbeAnswer { $0.publicUnreadiness }

  package init(_ host: NodeHost, _ settings: Settings = Settings()) {
    self.host = host
    self.settings = settings
    group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    feed = Feed(host, group, tasks, settings)
  }

  /// Begins to keep the history of the last hour.
  package func start() { feed.start() }

  /// Ends the live feed, after a last event. Requests are still answered as long as the node does.
  package func stop() { feed.stop() }

  /// After `stop`: ends the console's thread and all connections.
  package func end() async {
    await tasks.drain()
    try? await group.shutdownGracefully()
  }

  /// Logs the link for the owner of the process. Viewers, who may have fewer rights than its token gives, see no such
  /// line.
  package func log(link: String) { host.logPrivately("Web console: \(link)") }

  var isSentinel: Bool { host.isSentinel }
  var ownAddress: String { feed.ownAddress }

  // MARK: requests

  package func respond(to request: WebRequest) async -> WebResponse {
    var response: WebResponse
    do throws(WebError) {
      response = try await route(request)
    } catch {
      response = error.response
    }
    if let cookie: String = linkCookie(for: request) { response.headers.append((name: "Set-Cookie", value: cookie)) }
    response.headers += [
      (name: "X-Content-Type-Options", value: "nosniff"), (name: "Referrer-Policy", value: "no-referrer"),
      (name: "Cross-Origin-Resource-Policy", value: "same-origin"), (name: "X-Frame-Options", value: "DENY"),
    ]
    return response
  }

  private func route(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let changes = ["api/login", "api/logout", "api/command", "api/scan", "api/sample"].contains(request.path)
    guard changes ? request.method == "POST" : request.method == "GET" || request.method == "HEAD" else {
      throw WebError(
        status: 405, text: "This address takes another method.", headers: [("Allow", changes ? "POST" : "GET, HEAD")])
    }
    switch request.path {
    case "api/session": return try session(request)
    case "api/login": return try logIn(request)
    case "api/logout": return try logOut(request)
    case "api/command": return try await command(request)
    case "api/scan": return try await scan(request)
    case "api/sample": return try await sample(request)
    case "api/live": return try await live(request)
    case "metrics": return try await metrics(request)
    case "health/live":
      return host.effects.ticker.isAlive ? WebResponse(text: "live") : WebResponse(text: "unresponsive", status: 503)
    case "health/ready": return ready
    default:
      guard let response = page.response(to: request) else { throw .notFound }
      return response
    }
  }

  // MARK: health

  /// Whether the node serves: its data are loaded, and a replica has them from its primary.
  private var ready: WebResponse {
    guard let answer: String? = unreadiness.value(of: host) else { return WebResponse(text: "busy", status: 503) }
    let isStopped: Bool = !host.isDedicated && !host.isServing && answer != "loading"
    guard let reason: String = isStopped ? "not running" : answer else { return WebResponse(text: "ready") }
    return WebResponse(text: reason, status: 503)
  }
}

extension NodeHost {
  var isSentinel: Bool { withCore { $0.engine.settings.serverMode == "sentinel" } }
}

extension NodeCore {
  /// Why clients should go elsewhere for the moment, in words that tell strangers nothing; nil if they need not.
  fileprivate var publicUnreadiness: String? {
    if loading != nil { return "loading" }
    if syncs.divergence != nil { return "diverged from the primary" }
    if isReplica, !isConnectedToPrimary { return "not connected to the primary" }
    return status.unreadiness(isStrict: false).map { _ in "not ready" }
  }
}
