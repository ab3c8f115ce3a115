internal import TernEngine
internal import TernNode
internal import TernSharding

/// Commands that belong together, and the keys that they change.
struct PendingWrite: Sendable {
  var keys: [MirrorKey]
  var generation: MirrorLedger.Generation
  /// It sets whole values.
  var isCopy: Bool
  var check: ForwardedEffect.Check = .none
  /// The reply may name further keys: see `TargetKeys.outdated`.
  var tellsKeys: Bool = false
  /// The number of its pipeline's writes that had failed when it was added.
  fileprivate(set) var failureCount: Int = 0
}

/// The commands for one server, in order.
///
/// A write is settled when the server has answered and its replicas have it (`WAIT`): a failover would lose it
/// otherwise. When the connection ends, all other writes have failed.
final class Pipeline: @unchecked Sendable {
  enum Event {
    case settled(PendingWrite)
    /// For a write that `tellsKeys`, before it is settled.
    case answered(PendingWrite, RESPValue)
    /// The server has answered with an error.
    case refused(PendingWrite, String)
    case failed(PendingWrite)
    /// A replica is missing, or behind.
    case unconfirmed
    case ended(String)
  }

  /// Commands that are sent together.
  private struct Batch {
    var bytes: [UInt8] = []
    /// Each write with the indices of its replies.
    var writes: [(write: PendingWrite, replies: Range<Int>)] = []
    var replyCount: Int = 0
  }

  /// Writes that the server has answered, and its replicas have not confirmed.
  private struct Unconfirmed {
    var writes: [PendingWrite] = []
    /// The number of further ones, for which `WAIT` was sent.
    var askedCount: Int = 0
    var nextQuestion: Int64 = 0
  }

  /// A replica may need an hour for its first copy of the data.
  private static let unconfirmedMax: Int = 200_000
  private static let batchBytes: Int = 64 << 10

  let connection: any ServerChannel
  /// The number of replicas that must confirm a write.
  var replicas: Int = 0
  /// Nothing is sent before this time.
  var backoffEnd: Int64 = 0
  /// The version of the functions that the server has, and why it lacks some.
  var functions: (version: Int, problem: String?) = (0, nil)
  /// These tell when everything has been answered that was sent before a moment.
  private(set) var batches: (sent: Int, answered: Int) = (0, 0)
  private let context: MirrorContext
  private let gate: LeaderGate
  private let report: (Pipeline, Event) -> Void
  private var batch: Batch = Batch()
  private var unconfirmed: Unconfirmed = Unconfirmed()
  private var database: Int = 0
  private var failureCount: Int = 0
  /// `BucketScript` was sent over this connection.
  var hasScript: Bool = false

  init(_ connection: any ServerChannel, _ context: MirrorContext, _ report: @escaping (Pipeline, Event) -> Void) {
    self.connection = connection
    self.context = context
    self.report = report
    gate = LeaderGate(connection, context)
    connection.onEnd = { [weak self] in self?.ended($0) }
  }

  var address: ServerAddress { connection.address }
  var hasRoom: Bool { connection.openBytes + gate.heldBytes + batch.bytes.count < context.limits.openBytes }

  var isReady: Bool {
    !connection.isOver && hasRoom && context.now >= backoffEnd
      && unconfirmed.writes.count + unconfirmed.askedCount < Self.unconfirmedMax
  }

  func add(_ commands: KeyCopier.Commands, _ write: PendingWrite, database: Int) {
    guard !connection.isOver else { return report(self, .failed(write)) }
    // A large value goes out as it is, without another copy in memory.
    if commands.bytes.count >= Self.batchBytes { flush() }
    select(database)
    if batch.bytes.isEmpty { batch.bytes = commands.bytes } else { batch.bytes += commands.bytes }
    var write: PendingWrite = write
    write.failureCount = failureCount
    batch.writes.append((write, batch.replyCount..<batch.replyCount + commands.count))
    batch.replyCount += commands.count
    context.status.commandsSent += commands.count
    if batch.bytes.count >= Self.batchBytes { flush() }
  }

  private func select(_ database: Int) {
    guard database != self.database else { return }
    self.database = database
    batch.bytes += RESPCommand.encode("SELECT", "\(database)")
    batch.replyCount += 1
  }

  func flush() {
    gate.openIfSafe()
    guard batch.replyCount > 0 else { return }
    let sent: Batch = batch
    batch = Batch()
    batches.sent += 1
    gate.send(sent.bytes, replies: sent.replyCount, withinMilliseconds: 1 << 40) {
      [self, writes = sent.writes] outcome in
      batches.answered += 1
      let replies: [RESPValue]? = try? outcome.get()
      for (write, indices) in writes { take(replies?[indices], for: write) }
      if unconfirmed.writes.count >= Self.unconfirmedMax / 4 { confirm(isUrgent: false) }
    }
  }

  private func take(_ replies: ArraySlice<RESPValue>?, for write: PendingWrite) {
    // ASKING may come first.
    guard replies?.contains(where: \.isError) == false, let reply = replies?.last, write.check.passes(reply),
      write.check != .moved || write.failureCount == failureCount
    else {
      failureCount += 1
      return report(self, replies?.first(where: \.isError).map { .refused(write, $0.text ?? "") } ?? .failed(write))
    }
    if write.tellsKeys { report(self, .answered(write, reply)) }
    if replicas > 0 { unconfirmed.writes.append(write) } else { report(self, .settled(write)) }
  }

  /// Asks whether the replicas have everything. Commands that follow wait for the answer, which takes as long as a
  /// ping.
  ///
  /// - Parameter isUrgent: asks again at once after a replica was late
  func confirm(isUrgent: Bool) {
    guard unconfirmed.askedCount == 0, !unconfirmed.writes.isEmpty, isUrgent || context.now >= unconfirmed.nextQuestion
    else { return }
    let (asked, needed): ([PendingWrite], Int) = (unconfirmed.writes, replicas)
    (unconfirmed.writes, unconfirmed.askedCount) = ([], asked.count)
    flush()
    gate.send(RESPCommand.encode("WAIT", "\(needed)", "100"), replies: 1, withinMilliseconds: 1 << 40) { [self] in
      unconfirmed.askedCount = 0
      guard let reply = try? $0.get().first else { return asked.forEach { report(self, .failed($0)) } }
      // Some services do not have the command, and keep their promises in another way.
      guard reply.isError || reply.integerValue ?? 0 >= Int64(min(needed, replicas)) else {
        unconfirmed.writes = asked + unconfirmed.writes
        unconfirmed.nextQuestion = context.now + 1_000_000_000
        return report(self, .unconfirmed)
      }
      for write in asked { report(self, .settled(write)) }
    }
  }

  /// Sends a command of the mirror's own. The reply is nil if the connection is lost.
  func ask(_ words: [[UInt8]], in database: Int? = nil, _ completion: @escaping @Sendable (RESPValue?) -> Void) {
    if let database { select(database) }
    flush()
    gate.send(RESPCommand.encode(words), replies: 1, withinMilliseconds: 10_000) { completion(try? $0.get().first) }
  }

  /// A connection fails its requests before it reports its end, and their senders may want another pipeline at once.
  func endIfClosed() {
    guard connection.isOver else { return }
    connection.onEnd = nil
    ended("the connection to \(address) is lost")
  }

  private func ended(_ reason: String) {
    gate.openIfSafe()
    let lost: [PendingWrite] = unconfirmed.writes + batch.writes.map(\.write)
    (unconfirmed, batch) = (Unconfirmed(), Batch())
    for write in lost { report(self, .failed(write)) }
    report(self, .ended(reason))
  }
}
