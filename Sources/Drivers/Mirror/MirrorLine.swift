internal import TernEngine
internal import TernSharding

/// What the mirror sends to one server, in order. On the mirror's thread.
///
/// A debt is settled when the server has answered and its replicas have what was written (`WAIT`): a failover would lose it otherwise. When
/// the connection ends, all others have failed.
final class MirrorLine: @unchecked Sendable {
  /// Commands that belong together, and what they change.
  struct Debt: Sendable {
    var keys: [MirrorKey]
    var generation: Int
    /// The number of commands.
    var count: Int
    /// It sets whole values.
    var isCopy: Bool
    var check: ForwardedEffect.Check = .none
  }

  enum Event {
    case settled(Debt)
    /// The server has answered with an error.
    case refused(Debt, String)
    case failed(Debt)
    /// A replica is missing, or behind.
    case unconfirmed
    case ended(String)
  }

  /// More waits in the ledger, where several changes of a key become one.
  static let openBytesMax = 4 << 20
  /// The same for debts that only the replicas have not confirmed: one may need an hour for its first copy of the data.
  private static let unconfirmedMax = 200_000
  private static let patientNanoseconds: Int64 = 1_000_000_000
  private static let batchBytes = 64 << 10

  let address: ServerAddress
  /// That have to confirm what was written.
  var replicas = 0
  /// Nothing is sent until then; by the monotonic clock, in nanoseconds.
  var restsUntil: Int64 = 0
  var functionsVersion = 0
  /// Why the server does not have all functions.
  var functionsProblem: String?
  private let link: ServerLink
  private let tell: (MirrorLine, Event) -> Void
  private var bytes: [UInt8] = []
  private var debts: [Debt] = []
  private var count = 0
  private var database = 0
  private var unconfirmed: [Debt] = []
  /// The number of those that `WAIT` was sent for.
  private var confirming = 0
  private var nextConfirmation: Int64 = 0
  /// Batches, to know when everything has been answered that was sent before a moment.
  private(set) var sentBatches = 0
  private(set) var answeredBatches = 0
  private(set) var isOver = false
  private(set) var commandsSent = 0

  init(_ link: ServerLink, _ tell: @escaping (MirrorLine, Event) -> Void) {
    self.link = link
    self.tell = tell
    address = link.address
    link.onEnd = { [weak self] in self?.ended($0) }
  }

  var clientID: Int64? { link.clientID }
  var openBytes: Int { link.openBytes + bytes.count }

  func isReady(_ now: Int64) -> Bool {
    !isOver && openBytes < Self.openBytesMax && now >= restsUntil && unconfirmed.count + confirming < Self.unconfirmedMax
  }

  func add(_ commands: KeyCopier.Commands, _ debt: Debt, database: Int) {
    // A large value goes out as it is, without another copy in memory.
    if commands.bytes.count >= Self.batchBytes { flush() }
    if database != self.database {
      self.database = database
      RESPCommand.encode([Array("SELECT".utf8), Array("\(database)".utf8)], into: &bytes)
      debts.append(Debt(keys: [], generation: -1, count: 1, isCopy: false))
      count += 1
    }
    if bytes.isEmpty { bytes = commands.bytes } else { bytes += commands.bytes }
    debts.append(debt)
    count += debt.count
    commandsSent += debt.count
    if bytes.count >= Self.batchBytes { flush() }
  }

  func flush() {
    guard count > 0, !isOver else { return }
    let (batch, replies) = (debts, count)
    let request = bytes
    bytes = []
    bytes.reserveCapacity(Self.batchBytes + 4096)
    debts = []
    count = 0
    sentBatches += 1
    link.send(request, replies: replies, withinMilliseconds: 1 << 40) { [self] in answered(batch, $0) }
  }

  private func answered(_ batch: [Debt], _ outcome: Result<[RESPValue], LeaderLinkFailure>) {
    answeredBatches += 1
    guard case .success(let replies) = outcome else {
      for debt in batch where debt.generation >= 0 { tell(self, .failed(debt)) }
      return
    }
    var next = 0
    for debt in batch {
      defer { next += debt.count }
      guard debt.generation >= 0 else { continue }
      let error = replies[next..<min(replies.count, next + debt.count)].first(where: \.isError)
      if let error {
        tell(self, .refused(debt, error.text ?? ""))
      } else if next < replies.count, !debt.check.passes(replies[next]) {
        tell(self, .failed(debt))
      } else if replicas > 0 {
        unconfirmed.append(debt)
      } else {
        tell(self, .settled(debt))
      }
    }
    if unconfirmed.count >= Self.unconfirmedMax / 4 { confirm() }
  }

  /// Asks whether the replicas have everything. Commands that follow wait for the answer, which takes as long as a ping.
  ///
  /// - Parameter isUrgent: asks again at once after a replica was late
  func confirm(isUrgent: Bool = false) {
    guard confirming == 0, !unconfirmed.isEmpty, !isOver else { return }
    guard isUrgent || HostClock.system.monotonicNanoseconds() >= nextConfirmation else { return }
    confirming = unconfirmed.count
    let asked = unconfirmed
    let needed = replicas
    unconfirmed = []
    flush()
    link.send(RESPCommand.encode("WAIT", "\(needed)", "100"), replies: 1, withinMilliseconds: 1 << 40) { [self] in
      confirming = 0
      guard case .success(let replies) = $0 else {
        for debt in asked { tell(self, .failed(debt)) }
        return
      }
      // Some services do not have the command, and keep their promises in another way.
      let isConfirmed = replies.first?.isError ?? true || (replies.first?.integerValue ?? 0) >= Int64(min(needed, replicas))
      guard isConfirmed else {
        unconfirmed = asked + unconfirmed
        nextConfirmation = HostClock.system.monotonicNanoseconds() + Self.patientNanoseconds
        return tell(self, .unconfirmed)
      }
      for debt in asked { tell(self, .settled(debt)) }
    }
  }

  /// A command of the mirror's own.
  func ask(_ words: [[UInt8]], in database: Int? = nil, _ completion: @escaping @Sendable (RESPValue?) -> Void) {
    flush()
    if let database, database != self.database {
      self.database = database
      link.send(RESPCommand.encode("SELECT", "\(database)"), replies: 1, withinMilliseconds: 10_000) { _ in }
    }
    link.send(RESPCommand.encode(words), replies: 1, withinMilliseconds: 10_000) {
      if case .success(let replies) = $0 { completion(replies.first) } else { completion(nil) }
    }
  }

  private func ended(_ reason: String) {
    isOver = true
    let lost = unconfirmed + debts
    unconfirmed = []
    debts = []
    count = 0
    for debt in lost where debt.generation >= 0 { tell(self, .failed(debt)) }
    tell(self, .ended(reason))
  }
}
