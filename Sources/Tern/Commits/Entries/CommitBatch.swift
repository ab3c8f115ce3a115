internal import TernEngine
internal import TernIndex
internal import TernNode

/// The entries that the leader checks and applies in one transaction, and their wire format.
///
/// The batch's *receipt* names the key in which the leader stores its decisions. A batch without entries is an
/// *inquiry*, which is sent after a lost answer. The leader answers it with the decisions of the earlier batch that had
/// the same receipt. If that batch has not arrived, the inquiry ensures that it is never applied.
struct CommitBatch {
  /// Identifies the sending process, so that the leader can tell apart equally named claims of different processes.
  var sender: Int
  var receipt: Receipt?
  var entries: [CommitEntry]

  /// The batch in its wire format, which `init(packed:)` reads.
  var packed: [UInt8] {
    var writer = PackedWriter()
    writer.bytes.reserveCapacity(
      entries.reduce(128) { $0 + $1.commands.count * ($1.footprint.keys.isEmpty ? 1 : 2) + 64 })
    writer.add(sender)
    writer.add(receipt == nil ? 0 : 1)
    if let receipt {
      writer.add(receipt.key.array)
      writer.add(receipt.number)
      writer.add(receipt.milliseconds)
    }
    writer.add(entries.count)
    for entry in entries { writer.add(entry) }
    return writer.bytes
  }
}

extension CommitBatch {
  init(packed: [UInt8]) throws(CommandError) {
    var next = PackedReader(packed)
    sender = try next.integer()
    if try next.flag() {
      receipt = try Receipt(key: next.bytes(), number: next.integer(), milliseconds: next.integer())
    }
    entries = try next.list(CommitEntry.init(reading:))
    guard next.isAtEnd else { throw next.malformed }
  }
}

// MARK: encoding

extension PackedWriter {
  private mutating func add(kind: Int, bytes: [UInt8]) {
    add(kind)
    add(bytes)
  }

  fileprivate mutating func add(_ entry: CommitEntry) {
    switch entry.work {
    case .commands(let bytes): add(kind: 0, bytes: bytes)
    case .effects(let bytes): add(kind: 1, bytes: bytes)
    case .ids(let requests):
      add(2)
      add(requests.count)
      for request in requests {
        add(request.counter.array)
        add(request.count)
      }
    case .reservation: add(3)
    }
    add(entry.footprint)
    add(entry.ids.count)
    for use in entry.ids { add(use) }
    add(Array(entry.uniqueIndexes.utf8))
    add(entry.claim.level.rawValue)
    add(entry.claim.name)
    add(entry.claim.milliseconds)
  }

  private mutating func add(_ footprint: Footprint) {
    add(footprint.keys.count)
    for key in footprint.keys {
      add(key.name.array)
      add(key.state)
    }
    add(footprint.regions.count)
    for region in footprint.regions {
      add(region.prefix.array)
      add(Int(region.schema))
      add(optional: region.nextExpiry)
      add(region.ranges.count)
      for range in region.ranges {
        add(range.tree)
        add(range.bounds.lower)
        add(range.bounds.upper)
        add(range.entries)
      }
    }
    add(optional: footprint.rehearsal?.time)
    if let position: HistoryPosition = footprint.rehearsal?.position { add(position) }
  }

  private mutating func add(_ state: Footprint.State) {
    switch state {
    case .absent: add(0)
    case .present: add(1)
    case .string(let value, let expiry):
      add(kind: 2, bytes: value.array)
      add(optional: expiry)
    case .field(let name, let value):
      add(kind: 3, bytes: name.array)
      if let value { add(kind: 1, bytes: value.array) } else { add(0) }
    case .unchanged: add(4)
    }
  }

  mutating func add(_ position: HistoryPosition) {
    add(Array(position.replid.utf8))
    add(Int(position.offset))
  }

  mutating func add(_ verdicts: [Verdict]) {
    add(verdicts.count)
    for verdict in verdicts {
      switch verdict {
      case .applied(let replies): add(kind: 0, bytes: replies)
      case .failed(let error): add(kind: 1, bytes: Array(CommandError(thrownBy: error).line.utf8))
      case .conflict(let key, let time):
        add(kind: 2, bytes: key.array)
        add(optional: time)
      case .wait(let key, nil): add(kind: 3, bytes: key.array)
      case .wait(let key, let value?):
        add(kind: 7, bytes: key.array)
        add(Int(value))
      case .ids(let ids, let term):
        add(4)
        add(ids.count)
        for id in ids { add(id) }
        add(term)
      case .staleIDs: add(5)
      case .unchecked: add(6)
      }
    }
  }
}

// MARK: decoding

extension CommitEntry {
  fileprivate convenience init(reading next: inout PackedReader) throws(CommandError) {
    switch try next.integer() {
    case 0: self.init(.commands(try next.bytes().array))
    case 1: self.init(.effects(try next.bytes().array))
    case 2:
      self.init(
        .ids(
          try next.list { (next) throws(CommandError) in try IDRequest(counter: next.bytes(), count: next.integer()) }))
    case 3: self.init(.reservation)
    default: throw next.malformed
    }
    footprint = try Footprint(&next)
    for _ in 0..<(try next.count()) { try next.readIDUse(into: &ids) }
    uniqueIndexes = String(try next.bytes())
    guard let level = Claim.Level(rawValue: try next.integer()) else { throw next.malformed }
    claim = try Claim(name: next.integer(), level: level, milliseconds: next.integer())
  }
}

extension Footprint {
  fileprivate init(_ next: inout PackedReader) throws(CommandError) {
    for _ in 0..<(try next.count()) { keys.append(try (next.bytes(), State(&next))) }
    for _ in 0..<(try next.count()) {
      var region = try Region(prefix: next.bytes(), schema: Int64(next.integer()), nextExpiry: next.optional())
      for _ in 0..<(try next.count()) {
        region.ranges.append(
          try (next.integer(), ByteRange(lower: next.bytes().array, upper: next.bytes().array), next.integer()))
      }
      regions.append(region)
    }
    if let time: Int64 = try next.optional() { rehearsal = (position: try HistoryPosition(&next), time: time) }
  }
}

extension Footprint.State {
  fileprivate init(_ next: inout PackedReader) throws(CommandError) {
    switch try next.integer() {
    case 0: self = .absent
    case 1: self = .present
    case 2: self = try .string(next.bytes(), expiry: next.optional())
    case 3: self = try .field(next.bytes(), value: next.flag() ? next.bytes() : nil)
    case 4: self = .unchanged
    default: throw next.malformed
    }
  }
}

extension HistoryPosition {
  init(_ next: inout PackedReader) throws(CommandError) {
    try self.init(replid: String(next.bytes()), offset: Int64(next.integer()))
  }
}

extension Verdict {
  init(_ next: inout PackedReader) throws(CommandError) {
    switch try next.integer() {
    case 0: self = .applied(try next.bytes().array)
    case 1: self = .failed(TernError(line: String(try next.bytes())))
    case 2: self = try .conflict(next.bytes(), time: next.optional())
    case 3: self = .wait(try next.bytes())
    case 4: self = try .ids(next.list { (next) throws(CommandError) in try next.integer() }, term: next.integer())
    case 5: self = .staleIDs
    case 6: self = .unchecked
    case 7: self = try .wait(next.bytes(), value: Int64(next.integer()))
    default: throw next.malformed
    }
  }
}
