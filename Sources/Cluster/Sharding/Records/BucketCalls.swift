package import TernIndex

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
  /// The claims that were taken for this attempt, with `token`. The record must hold the others already, unless they are `given`.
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
    var words: [[UInt8]] = placement.names(of: record.bucket) + [placement.schema.clusterLayout.version, record.id, record.name]
    words += [Array(mode.rawValue.utf8), mode == .index ? ServerScript.fingerprint(value) : value]
    words += [hasRival ? placement.idClaim(record.key).key : [], token.bytes]
    words += counted(options.map { Array($0.utf8) })
    words += counted((record.partition.isEmpty ? [] : [Array("p".utf8) + record.partition]) + record.heads)
    for claims in [taken, record.claims.filter { !taken.contains($0) && !given.contains($0) }, given] {
      words += counted(claims.map(\.key))
    }
    return words
  }
}

/// Changes of one slot that are applied together, if all that their closure has seen is unchanged.
package struct SlotCommit: Sendable {
  /// A key, or one field of a hash.
  package struct Place: Hashable, Sendable {
    package let key: [UInt8]
    package let field: [UInt8]?

    package init(_ key: [UInt8], field: [UInt8]? = nil) {
      self.key = key
      self.field = field
    }
  }

  /// What a place holds.
  package struct State: Equatable, Sendable {
    /// Empty if there is nothing; `s` and a string; or `d` and the reply of DUMP.
    package var bytes: [UInt8]
    /// As PEXPIRETIME returns it; -1 for a field.
    package var expiry: Int64

    package init(bytes: [UInt8], expiry: Int64) {
      self.bytes = bytes
      self.expiry = expiry
    }

    package static func absent(_ place: Place) -> State { State(bytes: [], expiry: place.field == nil ? -2 : -1) }

    package var string: [UInt8]? { bytes.first == UInt8(ascii: "s") ? Array(bytes.dropFirst()) : nil }
  }

  package var seen: [(place: Place, state: State)] = []
  package var records: [RecordWrite] = []
  package var effects: [[[UInt8]]] = []
  /// Those that the effects change.
  package var keys: [[UInt8]] = []

  package init(records: [RecordWrite] = []) { self.records = records }

  package var call: ServerScript.Call {
    var arguments: [[UInt8]] = [Array("commit".utf8), text(seen.count)]
    for (place, state) in seen {
      arguments += counted([place.key] + (place.field.map { [$0] } ?? [])) + [ServerScript.fingerprint(state.bytes), text(state.expiry)]
    }
    arguments.append(text(records.count))
    for record in records { arguments += record.words }
    for effect in effects { arguments += counted(effect) }
    var named: [[UInt8]] = []
    var known: Set<[UInt8]> = []
    for key in records.map({ $0.record.placement.indexKey($0.record.bucket) }) + seen.map(\.place.key) + keys
    where known.insert(key).inserted { named.append(key) }
    // One key is either here or there while its slot moves. Others have a hash tag, or are on a single server.
    guard let first: [UInt8] = named.first, named.count > 1 || !records.isEmpty else {
      return ServerScript.Call(BucketScript.script, keys: named, arguments)
    }
    var call: ServerScript.Call = ServerScript.Call(BucketScript.script, inSlotOf: first, arguments)
    call.keys += named.dropFirst()
    return call
  }
}

extension RecordPlacement {
  /// What a read returns for each range.
  package enum Wanted: String, Sendable { case count, entries, records }

  fileprivate func names(of bucket: Int) -> [[UInt8]] { [indexKey(bucket), tag(bucket) + layout.prefix] }

  private func call(_ operation: String, in bucket: Int, _ arguments: [[UInt8]]) -> ServerScript.Call {
    ServerScript.Call(BucketScript.script, inSlotOf: indexKey(bucket), [Array(operation.utf8)] + names(of: bucket) + arguments)
  }

  /// The arguments of `read` for the ranges of a plan, which are the same in all buckets.
  ///
  /// - Parameter limit: for each source; nil for none
  package func ranges(_ sources: [Plan.Source], _ wanted: Wanted, limit: Int?) -> [[UInt8]] {
    var arguments: [[UInt8]] = [schema.clusterLayout.version, Array(wanted.rawValue.utf8), text(limit ?? -1)]
    for source in sources {
      let lower: [UInt8] = Array("[".utf8) + head(tree: source.tree) + source.range.lower
      let upper: [UInt8] = Array("(".utf8) + head(tree: source.tree) + source.range.upper
      arguments += source.isDescending ? [Array("ZREVRANGEBYLEX".utf8), upper, lower] : [Array("ZRANGEBYLEX".utf8), lower, upper]
    }
    return arguments
  }

  package func read(_ ranges: [[UInt8]], in bucket: Int) -> ServerScript.Call { call("read", in: bucket, ranges) }

  /// The key of an entry's record, as on a node.
  package func key(inEntry entry: [UInt8]) -> [UInt8] { layout.prefix + entry.dropLast().suffix(Int(entry.last ?? 0)) }

  /// The values and the id in an index entry.
  package func values(inEntry entry: [UInt8]) -> ArraySlice<UInt8> {
    entry.dropFirst(schema.clusterLayout.version.count + 1).dropLast(1 + Int(entry.last ?? 0))
  }

  /// Replaces a claim's token if it is the expected one. nil stands for no claim.
  ///
  /// - Parameter rival: a key whose existence prevents that
  package static func replace(claim: [UInt8], _ expected: ClaimToken?, by token: ClaimToken?, rival: [UInt8] = []) -> ServerScript.Call {
    ServerScript.Call(BucketScript.script, inSlotOf: claim, [Array("claim".utf8), claim, rival, expected?.bytes ?? [], token?.bytes ?? []])
  }

  /// Finds the record that holds a claim. If there is none, the write with this token is refused from now on.
  package func revoke(_ token: ClaimToken, of claim: Claim, in bucket: Int) -> ServerScript.Call {
    call("revoke", in: bucket, [claim.key, token.bytes])
  }

  /// Finds entries whose records are gone, in steps. The first cursor is empty.
  package func orphans(in bucket: Int, after cursor: [UInt8]) -> ServerScript.Call { call("orphans", in: bucket, [cursor]) }

  /// Returns the heads of the entries that the bucket has for a record.
  package func inspect(_ record: PlacedRecord) -> ServerScript.Call { call("inspect", in: record.bucket, [record.id, record.name]) }
}

extension PlacedRecord {
  fileprivate var name: [UInt8] { Array(key.dropFirst(placement.layout.prefix.count)) }

  /// Whether the reply to `inspect` has exactly this record's entries, apart from its expiry and those of other versions.
  package func matches(heads stored: [[UInt8]]) -> Bool {
    guard !heads.isEmpty else { return stored.isEmpty }
    let version: [UInt8] = placement.schema.clusterLayout.version
    let own: Set<[UInt8]> = Set(stored.filter { $0.starts(with: version) || $0.first == UInt8(ascii: "u") })
    let held: [[UInt8]] = stored.filter { $0.first == UInt8(ascii: "c") }.map { Array($0.dropFirst().dropLast(ClaimToken.length)) }
    return own == Set(heads) && Set(held) == Set(claims.map(\.key))
  }
}

private func text(_ number: some BinaryInteger) -> [UInt8] { Array(String(number).utf8) }
private func counted(_ words: [[UInt8]]) -> [[UInt8]] { [text(words.count)] + words }
