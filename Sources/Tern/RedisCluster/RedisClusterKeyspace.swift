internal import Synchronization
internal import TernDrivers
internal import TernEngine
package import TernNode
package import TernSharding
internal import TernTLS

/// The keyspace of a Valkey or Redis Cluster, or of a single server, for code that takes a ``TernKeyspace``.
///
/// ```swift
/// let store = try await RedisClusterKeyspace(["10.0.0.1:6379", "10.0.0.2:6379"]).keyspace
/// let visits = try await store.increment("visits")
/// ```
///
/// Commands go to the server that has their keys, over one connection to each server, which all tasks share. The client
/// follows slots that move and servers that fail over. A command that was certainly not applied is tried again until
/// `limit` is over; a write that was sent and not answered throws ``TernError/Code/outcomeUnknown``.
///
/// The keys of one command or one transaction must be in one slot: give them the same hash tag
/// (``Namespace/tagged(_:)``). Unlike a cluster of Tern with a quorum, a cluster of Redis can lose an acknowledged
/// write in a failover. A transaction's closure runs in this process, on copies of its keys. See <doc:OnRedisCluster>.
///
/// The records of a collection are spread over 120 slots, called buckets. So at most 120 shards hold records, and any
/// further shards hold only other keys. Each write of a ``Reversible`` type first checks which version of the
/// type has been made final.
///
/// These rules apply to transactions:
///
/// - If the server does not support one of the commands, or the user may not run it, nothing is changed. The error
///   names the command.
/// - A query needs further round trips if it differs in each run of the closure, as with `Date()`. In a large bucket,
///   hundreds of such queries can exceed `limit`. So can a query that picks records at random from a large bucket.
/// - A call with `once:` stores its id as a key. If the reply is lost and that key is missing, the call was not
///   applied, and the client repeats it. But if the key may have expired or been evicted, the outcome is unknown.
///
/// The client reads the servers' eviction policy when it connects and then once a minute, and logs a warning if a
/// server may evict keys. Counts then read their records instead of the index. If an index is evicted or deleted, the
/// next query notices that, searches the keys of all shards, and fills the index again before it answers.
///
/// Under an `allkeys-` policy, a write that must reserve a unique value in another slot throws
/// ``TernError/Code/configuration``, because the reservation could be evicted. A partitioned record with an id of your
/// own has such a reservation, which also leads `get` to the record. If `get` finds no reservation under that policy,
/// it asks all buckets. An evicted id can be given out again.
public final class RedisClusterKeyspace: Sendable {
  /// Where commands that only read are sent.
  public enum Reads: Hashable, Sendable {
    /// Reads go to the primary, which has the latest data.
    case primary
    /// Reads go to any replica, whose data may be out of date. If there is no replica, they go to the primary.
    case replicas
  }

  /// The coder that converts values of the program's own types to bytes and back.
  package let coder: any ValueCoder
  /// How long a call may take, including any retries.
  package let limit: Duration
  /// Where commands that only read are sent.
  package let reads: Reads
  let client: ServerClient
  /// Otherwise it is a single server, whose commands may use any keys.
  let isRedisCluster: Bool
  let table: CommandTable
  let runner: ClosureRunner
  package var types: TypeRegistry { runner.types }
  let slotLocks = SlotLocks()
  let cursors: RedisClusterCursors = RedisClusterCursors()
  let guesses: Guesses = Guesses()
  let collections: Mutex<[ObjectIdentifier: ClusterRecords.Facts]> = Mutex([:])
  /// The types whose references apply when a record is removed.
  private let referring: Mutex<[any NamedSchema]> = Mutex([])
  let eviction: EvictionPolicyCache
  /// The servers' time minus `uptime`, in milliseconds; `.min` until one has told it.
  let clockOffset: Atomic<Int64> = Atomic(.min)
  private let state: Mutex<(generator: SplitMix64, isClosed: Bool)>

  /// Connects to a cluster, and finds out which server has which slots. It logs a warning if a server may evict keys.
  ///
  /// - Parameters:
  ///   - addresses: `host:port` of some of the servers. The others are found.
  ///   - user: the name to log in with; nil: the default user.
  ///   - password: the user's password.
  ///   - tls: the certificates for encrypted connections; nil: they are not encrypted. See
  ///     ``Node/Configuration/TLS/client(authority:)``.
  ///   - reads: where commands that only read are sent.
  ///   - limit: how long a call may take, including further attempts.
  ///   - coder: encodes and decodes the program's own types (``Key``).
  /// - Throws: ``TernError/Code/configuration`` if an address or a certificate is not valid; ``TernError/Code/refused``
  ///   if the servers refuse the login; ``TernError/Code/unavailable`` if none answers within `limit`.
  public convenience init(
    _ addresses: [String], user: String? = nil, password: String? = nil, tls: Node.Configuration.TLS? = nil,
    reads: Reads = .primary,
    limit: Duration = .seconds(15), coder: any ValueCoder = .json
  ) async throws {
    try await self.init(
      addresses, user: user, password: password, tls: tls, reads: reads, limit: limit, coder: coder, modules: [])
  }

  /// Connects to a cluster whose servers have `modules`, and finds out which server has which slots. The client has to
  /// know the modules' commands, to find the keys among their arguments. The other parameters and the errors are those
  /// of the initializer without `modules`.
  public convenience init(
    _ addresses: [String], user: String? = nil, password: String? = nil, tls: Node.Configuration.TLS? = nil,
    reads: Reads = .primary,
    limit: Duration = .seconds(15), coder: any ValueCoder = .json, modules: [NodeModule]
  ) async throws {
    let seeds: [ServerAddress]
    do throws(Malformed) { seeds = try ServerAddress.list(addresses.joined(separator: " ")) } catch {
      throw TernError(.configuration, "RedisClusterKeyspace: \(error)")
    }
    guard !seeds.isEmpty else { throw TernError(.configuration, "RedisClusterKeyspace: there is no address") }
    let identity = try tls.map { try ClientCertificates.identity($0) }
    let access = ServerAccess(
      name: "tern-client", user: user.map { Array($0.utf8) }, password: password.map { Array($0.utf8) },
      identity: identity)
    try await self.init(
      ServerClient(seeds, access), modules: NodeModules(of: modules), reads: reads, limit: limit, coder: coder)
  }

  /// - Parameters:
  ///   - seed: for pauses and tokens
  ///   - warn: by default, warnings go to swift-log
  ///   - types: the registry of the node that this cluster succeeds
  package init(
    _ client: ServerClient, modules: NodeModules, reads: Reads = .primary, limit: Duration, coder: any ValueCoder,
    seed: UInt64 = .random(in: 0 ... .max), warn: (@Sendable (String) -> Void)? = nil, types: TypeRegistry? = nil
  ) async throws {
    self.client = client
    self.coder = coder
    self.limit = limit
    self.reads = reads
    table = CommandTable(modules.nodeCommands)
    runner = ClosureRunner(
      coder: coder, modules: modules, types: types ?? TypeRegistry(log: warn ?? { ProgramLog.warn($0) }))
    state = Mutex((SplitMix64(seed: seed), false))
    eviction = EvictionPolicyCache(warn: warn)
    isRedisCluster = try await Self.firstMap(of: client, within: limit).isRedisCluster
    _ = await eviction.policy(of: self)
  }

  private static func firstMap(of client: ServerClient, within limit: Duration) async throws -> SlotMap {
    let end: Int64 = client.monotonicNanoseconds + limit.wholeNanoseconds
    while true {
      switch await Self.refresh(client) {
      case .success(let map): return map
      case .failure(let failure):
        if failure.isFinal { throw TernError(.refused, failure.description) }
        guard client.monotonicNanoseconds < end else { throw TernError(.unavailable, "no server answers: \(failure)") }
        try await Self.pause(for: .milliseconds(50), or: FirstOutcome(), client)
      }
    }
  }

  /// Makes the references of a type apply to removals, as a node's `records(_:)` does.
  func declare(_ schema: any NamedSchema) {
    guard schema.hasReferences else { return }
    referring.withLock { if !$0.contains(where: { $0 === schema }) { $0.append(schema) } }
  }

  var referringSchemas: [any NamedSchema] { referring.withLock { $0 } }

  /// After a mirror has taken the clients back. Calls that have not been sent throw ``TernError/Code/moved``.
  func close() {
    state.withLock { $0.isClosed = true }
    client.close()
  }

  func checkOpen() throws(TernError) {
    if state.withLock({ $0.isClosed }) {
      throw TernError(.moved, "the data have returned from the Redis Cluster, and nothing was applied")
    }
  }

  // MARK: time, which is the network's, so that a simulation can supply it

  package var uptime: Duration { .nanoseconds(client.monotonicNanoseconds) }

  /// - Parameter limit: by default `limit`
  func deadline(after limit: Duration? = nil) -> Duration { uptime + max(.zero, min(limit ?? self.limit, .longest)) }

  func random() -> UInt64 { state.withLock { $0.generator.next() } }

  /// Pauses for a random time, which grows with the number of conflicts.
  func backOff(after conflicts: Int) async throws {
    try await pause(for: .milliseconds(random() % UInt64(min(conflicts, 25) + 1)))
  }

  /// - Throws: `CancellationError`; as `checkOpen`
  func pause(for duration: Duration, or signal: FirstOutcome<Void> = FirstOutcome()) async throws {
    try await Self.pause(for: duration, or: signal, client)
    try checkOpen()
  }

  private static func pause(for duration: Duration, or signal: FirstOutcome<Void>, _ client: ServerClient) async throws
  {
    if duration > .zero {
      SlotLockHolder.current?.stayActive(until: signal)
      client.schedule(inMilliseconds: (duration.wholeNanoseconds + 999_999) / 1_000_000) { signal.finish(()) }
      await withTaskCancellationHandler {
        await withCheckedContinuation { signal.resume($0) }
      } onCancel: {
        signal.finish(())
      }
    }
    try Task.checkCancellation()
  }

  // MARK: commands

  @discardableResult
  func refresh() async -> Result<SlotMap, ServerFailure> { await Self.refresh(client) }

  private static func refresh(_ client: ServerClient) async -> Result<SlotMap, ServerFailure> {
    let map: FirstOutcome<Result<SlotMap, ServerFailure>> = FirstOutcome()
    SlotLockHolder.current?.stayActive(until: map)
    client.refresh { map.finish($0) }
    return await withCheckedContinuation { map.resume($0) }
  }

  /// Runs one command on the server that has its keys, and returns its result.
  @discardableResult
  package func run<Value>(_ command: KeyspaceCommand<Value>, within limit: Duration? = nil) async throws -> Value {
    let replies: [Result<Reply, TernError>] = try await replies(
      to: [command.request], asTransaction: false, within: limit)
    return try command.decoded(replies.first) { (try? command.request.writes(in: table)) ?? true }.get()
  }

  /// - Parameter asTransaction: the commands run as between `MULTI` and `EXEC`, so their keys must be in one slot
  func replies(
    to requests: [KeyspaceRequest], asTransaction: Bool, within limit: Duration? = nil
  ) async throws -> [Result<Reply, TernError>] {
    var batch: ForwardedBatch = batch(requests)
    if asTransaction { batch.isTransaction = true }
    return try await perform(batch, until: deadline(after: limit))
  }

  /// - Parameter isRepeatable: a second run does no harm, so it is sent again after a lost reply
  func reply(to request: KeyspaceRequest, isRepeatable: Bool = false, until end: Duration) async throws -> Reply {
    var batch: ForwardedBatch = ForwardedBatch([request], table)
    batch.isRepeatable = isRepeatable
    return try Node.result(try await perform(batch, until: end).first).get()
  }

  private func batch(_ requests: [KeyspaceRequest]) -> ForwardedBatch {
    ForwardedBatch(
      requests.map { $0.name == "PUBLISH" ? KeyspaceRequest(words: routing($0.words).map(Bytes.init)) : $0 }, table)
  }
}

enum ClientCertificates {
  /// Reads the files.
  static func identity(_ tls: Node.Configuration.TLS) throws(TernError) -> TLSClient {
    var configuration = Node.Configuration(directory: ".", persistence: .none)
    configuration.tls = tls
    let settings = try configuration.validated()
    do throws(TLSError) {
      let identity: any TLSIdentity = try OpenSSLLibrary().identity(settings.tls, serves: false, in: settings.dir.path)
      return TLSClient(identity, nameRule: settings.tls.nameRule(forMember: false))
    } catch {
      throw TernError(.configuration, error.description)
    }
  }
}
