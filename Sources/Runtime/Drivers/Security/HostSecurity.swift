internal import Synchronization
internal import TernFormats
internal import TernNode

/// The certificates that a host uses for new connections, and their renewal. Open connections keep the certificates
/// that they started with.
final class HostSecurity: Sendable {
  private struct State: Sendable {
    var identity: (any TLSIdentity)?
    var settings = TLSSettings()
    /// The files as they were when they were last read, successfully or not.
    var stamps: [FileStamp?] = []
    var nextCheck: Int64 = 0

    func client(toMember: Bool) -> TLSClient? {
      identity.map { TLSClient($0, nameRule: settings.nameRule(forMember: toMember)) }
    }
  }

  private let library: (any TLSLibrary)?
  private let isAlwaysNeeded: Bool
  private let state = Mutex(State())
  private let clusterNames: Mutex<[String]> = Mutex([])

  /// - Parameter isAlwaysNeeded: load certificates even if the configuration has no port for TLS
  init(_ library: (any TLSLibrary)?, isAlwaysNeeded: Bool) {
    self.library = library
    self.isAlwaysNeeded = isAlwaysNeeded
  }

  /// For clients.
  var serverIdentity: (any TLSIdentity)? { state.withLock { $0.identity } }
  /// For connections to the primary, to other members and to sentinels; nil: they are not encrypted.
  var linkIdentity: TLSClient? {
    var client: TLSClient? = state.withLock { $0.settings.replication ? $0.client(toMember: true) : nil }
    client?.aliases = clusterNames.withLock { $0 }
    return client
  }
  /// For the connections of a command-line tool, which has a replica's settings.
  var toolIdentity: TLSClient? {
    var client: TLSClient? = linkIdentity
    client?.isTool = true
    return client
  }
  /// For MIGRATE and the mirror, which connect to servers outside the group.
  var migrationIdentity: TLSClient? { state.withLock { $0.settings.cluster ? $0.client(toMember: false) : nil } }

  /// Members dial the addresses that these names of `tern-join` resolve to, and accept certificates for the names.
  func setClusterNames(_ names: [String]) { clusterNames.withLock { $0 = names } }

  /// Reads the certificates if the configuration needs any. Returns the reason if that fails, and then changes nothing.
  /// Blocks.
  func load(_ configuration: Configuration) -> String? {
    guard configuration.usesTLS || isAlwaysNeeded else {
      state.withLock { $0 = State() }
      return nil
    }
    guard let library else { return "this node has no TLS library" }
    let directory = configuration.dir.path
    // Before they are read: a change in between is seen as a renewal.
    let stamps = Self.stamps(configuration.tls, in: directory)
    do throws(TLSError) {
      let identity = try library.identity(
        configuration.tls, serves: configuration.tlsPort != 0 || isAlwaysNeeded, in: directory)
      state.withLock {
        $0 = State(identity: identity, settings: configuration.tls, stamps: stamps, nextCheck: $0.nextCheck)
      }
      return nil
    } catch {
      return error.description
    }
  }

  // MARK: renewal

  /// Whether it is time for `renew`. Called ten times a second.
  func isCheckDue(now: Int64) -> Bool {
    state.withLock { state in
      let interval = Int64(state.settings.autoReloadInterval) * 1000
      guard state.identity != nil, interval > 0 else { return false }
      // The second condition is for a clock that was set back.
      guard now >= state.nextCheck || now < state.nextCheck - interval else { return false }
      defer { state.nextCheck = now + interval }
      return state.nextCheck != 0
    }
  }

  enum Renewal: Hashable, Sendable {
    case unchanged, done
    /// The old certificates stay in use until the files change again.
    case failed(String)
  }

  /// Reads the certificates again if a file has changed. Blocks.
  func renew(_ configuration: Configuration) -> Renewal {
    let stamps = Self.stamps(configuration.tls, in: configuration.dir.path)
    guard state.withLock({ $0.identity != nil && $0.stamps != stamps }) else { return .unchanged }
    guard let problem = load(configuration) else { return .done }
    state.withLock { $0.stamps = stamps }
    return .failed(problem)
  }

  private struct FileStamp: Hashable, Sendable {
    let identity: SystemFile.Identity
    let bytes: Int
    let modification: Duration

    /// Describes the file that a link names, since mounted secrets are renewed by changing a link.
    init?(_ path: String) {
      guard let status: SystemFile.Status = try? SystemFile.status(of: path) else { return nil }
      identity = status.identity
      bytes = status.byteCount
      modification = status.modifiedAt
    }
  }

  private static func stamps(_ settings: TLSSettings, in directory: String) -> [FileStamp?] {
    settings.files.map { FileStamp(FilePaths.join(directory, $0)) }
  }
}
