internal import TernEngine
internal import TernIndex

/// A change of one record, as a part of a `SlotCommit`.
package struct RecordWrite: Sendable {
  package enum Mode: String, Sendable {
    /// Fails if the id is taken.
    case new
    case put
    /// As `put`, without the checks that the mirror's node has made already.
    case copy
    case delete
    /// Only adds the entries, if the key still has the value.
    case index
  }

  package enum Expiry: Sendable {
    case never
    case after(milliseconds: Int64)
    case at(Int64)
  }

  package let record: PlacedRecord
  package let mode: Mode
  package let value: [UInt8]
  package let expiry: Expiry
  /// The claims that were taken for this attempt, with `token`. The record must hold the others already, unless they
  /// are `given`.
  package var taken: [RecordPlacement.Claim] = []
  package var given: [RecordPlacement.Claim] = []
  package var token: ClaimToken

  package init(_ record: PlacedRecord, _ mode: Mode, _ value: [UInt8] = [], expiry: Expiry = .never) {
    self.record = record
    self.mode = mode
    self.value = value
    self.expiry = expiry
    token = ClaimToken(bucket: record.bucket)
    if mode == .copy { given = record.claims }
  }

  fileprivate var words: [[UInt8]] {
    let placement: RecordPlacement = record.placement
    // While the record is absent, its home may have a claim for one with the same id in another bucket.
    let hasRival: Bool = placement.isPartitioned && record.bucket == placement.home(of: record.key)
    let options: [String] =
      switch expiry {
      case .never: []
      case .after(let milliseconds): ["PX", "\(milliseconds)"]
      case .at(let time): ["PXAT", "\(time)"]
      }
    var words: [[UInt8]] =
      placement.names(of: record.bucket) + [placement.schema.clusterLayout.version, record.id, record.name]
    words += [Array(mode.rawValue.utf8), mode == .index ? ServerScript.fingerprint(value) : value]
    words += [hasRival ? placement.idClaim(record.key).key : [], token.bytes]
    words += ServerScript.counted(options.map { Array($0.utf8) })
    words += ServerScript.counted((record.partition.isEmpty ? [] : [Array("p".utf8) + record.partition]) + record.heads)
    for claims in [taken, record.claims.filter { !taken.contains($0) && !given.contains($0) }, given] {
      words += ServerScript.counted(claims.map(\.key))
    }
    return words
  }
}

/// Changes of one slot that are applied together, if all that their closure has seen is unchanged.
package struct SlotCommit: Sendable {
  /// A key, or one field of a hash, whose state a commit checks.
  package struct KeyOrField: Hashable, Sendable {
    package let key: [UInt8]
    package let field: [UInt8]?

    package init(_ key: [UInt8], field: [UInt8]? = nil) {
      self.key = key
      self.field = field
    }
  }

  /// The stored value and expiry of a key or of a hash field.
  package struct State: Equatable, Sendable {
    /// Empty if there is nothing; `s` and a string; or `d` and the reply of DUMP.
    package var bytes: [UInt8]
    /// As PEXPIRETIME returns it; -1 for a field.
    package var expiry: Int64

    package init(bytes: [UInt8], expiry: Int64) {
      self.bytes = bytes
      self.expiry = expiry
    }

    package static func absent(_ item: KeyOrField) -> State { State(bytes: [], expiry: item.field == nil ? -2 : -1) }

    package var string: [UInt8]? { bytes.first == UInt8(ascii: "s") ? Array(bytes.dropFirst()) : nil }
  }

  package var seen: [(item: KeyOrField, state: State)] = []
  /// Each with the fingerprint of the state that the closure has seen.
  package var ranges: [(range: RangeRead, fingerprint: [UInt8])] = []
  /// The reply has the present states, whether or not they are the ones that were seen.
  package var isQuestion: Bool = false
  package var records: [RecordWrite] = []
  /// Commands that change keys of `seen`.
  package var effects: [[[UInt8]]] = []
  /// Commands that change other keys, or single fields. Their former values are unknown, so these commands cannot be
  /// undone.
  package var additions: [[[UInt8]]] = []
  package var messages: [[[UInt8]]] = []
  /// Those that `effects` and `additions` change.
  package var keys: [[UInt8]] = []
  /// Keys without a hash tag may be used, and their slot may move.
  package var isForRedisCluster: Bool = false

  package init(records: [RecordWrite] = []) { self.records = records }

  package var hasCommands: Bool { !effects.isEmpty || !additions.isEmpty || !messages.isEmpty }

  /// The channels of messages that belong to a slot.
  package var shardChannels: [[UInt8]] {
    messages.filter { $0.count > 1 && $0[0] == Array("SPUBLISH".utf8) }.map { $0[1] }
  }

  private var arguments: [[UInt8]] {
    var arguments: [[UInt8]] = [
      Array("commit".utf8), ServerScript.text(isQuestion ? 1 : 0), ServerScript.text(seen.count),
    ]
    for (item, state) in seen {
      arguments += ServerScript.counted([item.key] + (item.field.map { [$0] } ?? []))
      arguments += [ServerScript.fingerprint(state.bytes), ServerScript.text(state.expiry)]
    }
    arguments.append(ServerScript.text(ranges.count))
    for (range, fingerprint) in ranges { arguments += range.words + [fingerprint] }
    arguments.append(ServerScript.text(records.count))
    for record in records { arguments += record.words }
    for commands in [effects, additions, messages] {
      arguments.append(ServerScript.text(commands.count))
      for command in commands { arguments += ServerScript.counted(command) }
    }
    return arguments
  }

  package var call: ServerScript.Call {
    let indexes: [[UInt8]] =
      records.map { $0.record.placement.indexKey($0.record.bucket) } + ranges.map(\.range.indexKey)
    var known: Set<[UInt8]> = []
    let named: [[UInt8]] = (indexes + seen.map(\.item.key) + keys).filter { known.insert($0).inserted }
    // While its slot moves, one key is either here or there. But a command may remove it, and the next one would then
    // be refused.
    let isOneStep: Bool =
      indexes.isEmpty && named.count <= 1 && effects.count + additions.count <= 1 && shardChannels.isEmpty
    guard !isOneStep, let first: [UInt8] = named.first ?? shardChannels.first else {
      return ServerScript.Call(BucketScript.script, keys: named, arguments)
    }
    let tagged: [UInt8] =
      isForRedisCluster && !RecordPlacement.hasTag(first) ? Bucket.tag(inSlot: HashSlot.of(first)) : first
    var call: ServerScript.Call = ServerScript.Call(BucketScript.script, inSlotOf: tagged, arguments)
    call.keys += named.filter { $0 != tagged }
    return call
  }
}
