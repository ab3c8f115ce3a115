internal import TernEngine
internal import TernIndex
internal import TernNode

/// One transaction from a follower, in the wire format of the release before batches. A rolling upgrade needs both
/// directions: an older member may send this format to a newer leader, and a newer member to an older leader.
///
/// ```
/// TERN.COMMIT receipt first attempt milliseconds timeout hasUnknownOutcome history offset time
///   count (key exists)…   count (prefix schema tree lower upper entries)…   count (count word…)…   [counter id]
/// ```
///
/// `receipt` is the key in which the leader notes the applied attempt, and `milliseconds` is that key's lifetime.
/// `timeout` is how many milliseconds the leader reserves the keys after a conflict. The lists are the keys and the
/// index ranges that the transaction has read (its footprint), and the commands that it writes.
///
/// The reply is `done` with the number of the applied attempt, or `conflict` or `reserved` with a key.
struct SingleCommit {
  let entry: CommitEntry
  let receipt: Receipt
  /// The number of the transaction's first attempt. A stored receipt with this number or a higher one shows that the
  /// transaction was already applied.
  private let first: Int
  /// Whether an earlier attempt has an unknown outcome and may still arrive. The leader then writes a receipt even if
  /// this attempt changes nothing, so that the late attempt is not applied.
  private let hasUnknownOutcome: Bool

  // MARK: sending

  init(_ entry: CommitEntry, receipt: Receipt) {
    self.entry = entry
    self.receipt = receipt
    first = receipt.number
    hasUnknownOutcome = false
  }

  var request: KeyspaceRequest {
    var request: KeyspaceRequest = KeyspaceRequest("TERN.COMMIT").value(receipt.key)
    let footprint: Footprint = entry.footprint
    let timeout: Int = entry.claim.level == .nothing ? 0 : entry.claim.milliseconds
    for number in [first, receipt.number, receipt.milliseconds, timeout, 0] { request.add(number) }
    request.add(footprint.rehearsal?.position.replid ?? "")
    request.add(footprint.rehearsal?.position.offset ?? 0)
    request.add(footprint.rehearsal?.time ?? 0)
    request.add(footprint.keys.count)
    for key in footprint.keys {
      request.add(key.name)
      if case .absent = key.state { request.add(0) } else { request.add(1) }
    }
    request.add(footprint.regions.reduce(0) { $0 + max(1, $1.ranges.count) })
    for region in footprint.regions {
      for (tree, bounds, entries) in region.ranges.isEmpty ? [(-1, .all, 0)] : region.ranges {
        for word in [
          region.prefix, Bytes(region.schema), Bytes(tree), Bytes(bounds.lower), Bytes(bounds.upper), Bytes(entries),
        ] {
          request.add(word)
        }
      }
    }
    addEffects(to: &request)
    guard let use: IDUse = entry.ids.first else { return request }
    return request.value(use.counter).value(use.last)
  }

  private func addEffects(to request: inout KeyspaceRequest) {
    var parser = RESPReplyParser(limits: .trusted)
    parser.append(entry.commands)
    var effects: [[RESPValue]] = []
    while let effect: [RESPValue] = try? parser.next()?.elements { effects.append(effect) }
    request.add(effects.count)
    for effect in effects {
      request.add(effect.count)
      for word in effect { request.add(Bytes(word.bytes ?? [])) }
    }
  }

  /// Decodes the decision in an older leader's reply.
  static func verdict(in reply: Reply) throws(CommandError) -> Verdict {
    switch reply[0].string {
    case "done": .applied([])
    case "conflict": .conflict(reply[1].bytes ?? "", time: nil)
    case "reserved": .wait(reply[1].bytes ?? "")
    default: throw CommandError("ERR the leader's reply to \(CommitCommand.name) is not a verdict")
    }
  }

  // MARK: receiving

  /// Reads the command's arguments in order, and throws if too few remain.
  private struct Arguments {
    let call: Call
    var position: Int = 1

    mutating func take(_ count: Int) throws(CommandError) -> Range<Int> {
      guard count > 0, count <= call.count - position else {
        throw CommandError("ERR \(CommitCommand.name) lacks arguments after number \(position - 1)")
      }
      position += count
      return position - count..<position
    }

    mutating func bytes() throws(CommandError) -> Bytes { Bytes(call.bytes(try take(1).lowerBound)) }
    mutating func integer() throws(CommandError) -> Int { Int(try call.integer(try take(1).lowerBound)) }
    /// Reads the length of a list, and returns a range with one element for each item.
    mutating func repetitions() throws(CommandError) -> Range<Int> { 0..<max(0, try integer()) }
  }

  init(_ call: Call) throws(CommandError) {
    var next = Arguments(call: call)
    let key: Bytes = try next.bytes()
    guard key.starts(with: Receipt.prefix.utf8) else { throw CommandError("ERR '\(key)' is not the key of a receipt") }
    first = try next.integer()
    receipt = try Receipt(key: key, number: next.integer(), milliseconds: next.integer())
    let timeout: Int = try next.integer()
    hasUnknownOutcome = try next.integer() != 0
    let footprint: Footprint = try Self.footprint(&next)
    var effects: [UInt8] = []
    for _ in try next.repetitions() {
      let count: Int = try next.integer()
      RESPCommand.encode(try next.take(count).map { call.bytes($0) }, into: &effects)
    }
    entry = CommitEntry(.effects(effects))
    entry.footprint = footprint
    entry.claim = Claim(level: timeout > 0 ? .keys : .nothing, milliseconds: timeout)
    if next.position + 2 == call.count { entry.ids = [try IDUse(counter: next.bytes(), last: next.integer())] }
    guard next.position == call.count else { throw .syntax }
  }

  private static func footprint(_ next: inout Arguments) throws(CommandError) -> Footprint {
    var footprint = Footprint()
    let position = try HistoryPosition(replid: String(next.bytes()), offset: Int64(next.integer()))
    let time = Int64(try next.integer())
    footprint.rehearsal = (position: position, time: time)
    for _ in try next.repetitions() {
      footprint.keys.append(try (next.bytes(), next.integer() != 0 ? .unchanged : .absent))
    }
    for _ in try next.repetitions() {
      var region = try Footprint.Region(prefix: next.bytes(), schema: Int64(next.integer()))
      region.ranges = [
        try (next.integer(), ByteRange(lower: next.bytes().array, upper: next.bytes().array), next.integer())
      ]
      if let index: Int = footprint.regions.suffix(64).firstIndex(where: {
        $0.schema == region.schema && $0.prefix == region.prefix
      }) {
        footprint.regions[index].ranges += region.ranges
      } else {
        footprint.regions.append(region)
      }
    }
    return footprint
  }

  /// Processes the transaction on the leader, unless its receipt shows that it was already applied. Returns the reply
  /// for the sender.
  func reply(to call: Call, in db: borrowing Writer, of core: NodeCore) throws -> RESPValue {
    func reply(_ word: String, value: RESPValue) -> RESPValue { .array([.bulkString(Array(word.utf8)), value]) }
    if let attempt: Int = try db.get(receipt.key, as: Int.self), attempt >= first {
      return reply("done", value: .integer(Int64(attempt)))
    }
    let batch = CommitBatch(sender: receipt.key.stableHash, entries: [entry])
    switch try CommitCommand.judge(batch, for: call, in: db, of: core).first {
    case .applied?:
      if !entry.commands.isEmpty || hasUnknownOutcome { try Referee.of(core).keep([.applied([])], as: receipt, in: db) }
      return reply("done", value: .integer(Int64(receipt.number)))
    case .failed(let error)?: throw error
    case .wait(let key, _)?: return reply("reserved", value: .bulkString(key.array))
    case .conflict(let key, _)?: return reply("conflict", value: .bulkString(key.array))
    default: return reply("conflict", value: .bulkString([]))
    }
  }
}
