public import Logging
public import Tern

/// Locks, jobs, recurring tasks, caches, rate limits and sessions that all instances of a program share. They need
/// nothing but the program's own nodes.
///
/// ```swift
/// let services = Services(node.keyspace)
/// let report = try await services.withLock("report") { fence in try await makeReport() }
/// ```
///
/// Create a `Services` value on every instance before the instance does any work. This also registers the services'
/// commands, which run on the leading instance. Copies of the value share their state, and a node can have several
/// `Services`.
///
/// The names of locks, queues and caches, and the keys and tags of a cache, are compared as bytes, as in Redis. Two
/// Unicode spellings of one string are therefore different names, although they would be the same id of a record.
///
/// The articles Services, BackgroundWork and WebServices of the module Tern have an example of each service.
public struct Services: Sendable {
  /// A failure for another database than 0, and for the queue of a refused type.
  private var knownStore: Result<any ServiceStore, TernError>
  let coder: any ValueCoder
  let logger: Logger?
  /// For leases and pauses.
  let clock: TaskClock
  let leases = LeaseTimers()
  let figures = ServiceFigures()
  /// The queues that were created from these services, with those of recurring tasks.
  package let queueNames = QueueNames()

  /// Creates services that store their data in a program's keyspace. Each service chooses its own time limits,
  /// durability and freshness. If `store` selects a database other than 0, all calls throw `noSuchDatabase`.
  ///
  /// On a Redis Cluster, each kind of service keeps its data in one hash slot. Locks and queues whose names have a hash
  /// tag are in the tag's slot, and the queue of a ``PartitionedJob`` is spread over all shards.
  ///
  /// - Parameter logger: receives warnings, such as those about failed jobs and lost locks.
  public init(_ store: TernKeyspace, logger: Logger? = nil) {
    let data: any ServiceStore =
      switch store.location {
      case .node(let node): NodeServiceStore(node, at: store.location)
      case .simulated(let instance): NodeServiceStore(instance, at: store.location)
      case .redisCluster(let cluster): ClusterServiceStore(cluster: cluster)
      }
    knownStore =
      store.database == 0 ? .success(data) : .failure(TernError(.noSuchDatabase, "the services are in database 0"))
    clock = store.node?.clock ?? .system
    coder = store.coder
    self.logger = logger
    store.register(
      TakeLock.self, KeepLock.self, FreeLock.self, AddJob.self, SyncJobs.self, ReportJob.self, CountJobs.self,
      FindJob.self, CancelJob.self,
      ReviveJob.self, ListDeadJobs.self, TickSchedule.self, ReadCache.self, FillCache.self, EmptyCache.self,
      InvalidateTag.self,
      TakeRate.self, UseSession.self, WriteSession.self, EndSession.self, PauseJobs.self, ResumeJobs.self,
      FindPause.self, AbortJob.self)
  }

  var store: any ServiceStore {
    get throws(TernError) { try knownStore.get() }
  }

  /// A copy whose calls all throw.
  func refusing(with error: TernError) -> Services {
    var copy: Services = self
    copy.knownStore = .failure(error)
    return copy
  }

  /// - Parameter kind: the type of `name`: `queue`, `lock` …
  func warn(_ message: String, _ kind: String, _ name: Bytes) {
    logger?.warning("\(message)", metadata: ["tern.\(kind)": "\(name)"])
  }

  /// Whether the cluster that has the data can lose this instance.
  func expendability() async -> Expendability {
    (try? await store.withCurrent { try await $0.expendability() }) ?? .needed
  }

  /// Runs one of the modules' commands on the leader.
  ///
  /// - Parameters:
  ///   - limit: by default the store's.
  ///   - durability: by default the leader's.
  package func run<Command: CustomCommand>(
    _ command: Command, within limit: Duration? = nil, durability: Node.Durability? = nil
  ) async throws -> Command.Output {
    try await store.run(command, within: limit, durability: durability)
  }

  /// Sends `second` along, if the store can. Without its output, the caller has to run it alone.
  func run<First: CustomCommand, Second: CustomCommand>(_ first: First, then second: Second) async throws -> (
    First.Output, Second.Output?
  ) {
    try await store.keyspace.run(first, then: second)
  }
}

/// Random names that are unique in the cluster.
enum Names {
  static func unique() -> Bytes {
    Bytes(String(UInt64.random(in: .min ... .max), radix: 36) + String(UInt32.random(in: .min ... .max), radix: 36))
  }
}

/// The keys of one module begin with its name as a hash tag: `{tern:jobs}:`. A name that the program chose comes last,
/// so that it may contain any bytes.
struct ModuleKeys: Sendable {
  private let prefix: [UInt8]
  /// For names with a hash tag of their own.
  private let plainPrefix: [UInt8]
  init(_ module: String) {
    prefix = Array("{tern:\(module)}:".utf8)
    plainPrefix = Array("tern:\(module):".utf8)
  }

  func key(_ kind: String, _ name: Bytes) -> Bytes { key(prefix, kind, name) }

  /// Returns the key for a name that may have a hash tag of its own. Such a tag must decide the key's slot, so the
  /// prefix then has no braces: `tern:jobs:data:{shop}mails`.
  func key(_ kind: String, inSlotOf name: Bytes) -> Bytes { key(prefix(inSlotOf: name), kind, name) }

  func prefix(inSlotOf name: Bytes) -> [UInt8] { name.hashTag == nil ? prefix : plainPrefix }

  private func key(_ prefix: [UInt8], _ kind: String, _ name: Bytes) -> Bytes {
    var bytes = prefix
    bytes.reserveCapacity(prefix.count + kind.utf8.count + 1 + name.array.count)
    bytes += kind.utf8
    bytes.append(UInt8(ascii: ":"))
    bytes += name.array
    return Bytes(bytes)
  }

  /// Escapes a name for the middle of a key, which has no colons and spaces. Different names stay different.
  static func inner(_ name: Bytes) -> String {
    var text: [UInt8] = []
    for byte in name.array {
      if byte > 0x20, byte < 0x7F, byte != UInt8(ascii: ":"), byte != UInt8(ascii: "%") {
        text.append(byte)
      } else {
        text += ((byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)).utf8
      }
    }
    return String(decoding: text, as: UTF8.self)
  }
}

extension Duration {
  /// Rounded down, and clamped so that sums of several durations do not overflow.
  package var wholeMilliseconds: Int64 {
    let (seconds, attoseconds) = components
    if seconds > 1 << 50 { return 1 << 60 }
    if seconds < -(1 << 50) { return -(1 << 60) }
    return seconds * 1000 + attoseconds / 1_000_000_000_000_000
  }
}

extension TernError.Code {
  /// Another task holds the lock (``Services/withLock(_:lease:waiting:_:)``).
  public static let locked = TernError.Code(rawValue: "locked")
  /// The lock was lost while its task was running, so the task was cancelled; or a ``Fence`` no longer holds its lock.
  public static let lockLost = TernError.Code(rawValue: "lockLost")
  /// The job of a ``JobTicket`` has finished, or now belongs to another worker.
  public static let jobLost = TernError.Code(rawValue: "jobLost")
}
