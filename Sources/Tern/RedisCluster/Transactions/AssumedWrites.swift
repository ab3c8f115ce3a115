internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The ids and unique values that a run has written without asking whether they are free.
///
/// Asking would cost each insert a round trip and another run. So they are checked together: before a count, which
/// would include both records, and when the run ends, even if it throws or has given the value up again. If one is
/// taken, the next run gets `duplicate`.
///
/// The closure therefore has the same result as on a node.
struct AssumedWrites {
  /// Where a record would be that makes the write fail, or that it replaces.
  enum Rival {
    case id(Bytes)
    case value(RangeRead)
  }

  struct Value: Sendable {
    let value: UniqueValue
    /// Has its holders in the bucket of the written record.
    let range: RangeRead
  }

  private var idCount: Int = 0
  /// By the schema.
  private var uncounted: [ObjectIdentifier: [NewNames.Position: Rival]] = [:]
  /// Where the records with the closure's own ids belong, if their type has a partition key.
  private(set) var buckets: [Bytes: Int] = [:]
  private(set) var values: [Value] = []
  /// The last record that is known to have had each value.
  var holders: [UniqueValue: Duplicate.Holder]
  /// The ids for which the run has used the fallback, without asking whether a record has another spelling.
  var spellings: [(IDSpellings, any PlacedSchema)] = []
  private var schemasWithHolders: Set<ObjectIdentifier> = []

  init(holders: [UniqueValue: Duplicate.Holder]) { self.holders = holders }

  mutating func note(id key: Bytes, partition: [UInt8]?, _ placement: RecordPlacement) {
    idCount += 1
    uncounted[ObjectIdentifier(placement.schema), default: [:]][.id(idCount)] = .id(key)
    if placement.isPartitioned { buckets[key] = partition.map(Bucket.of) }
  }

  mutating func note(_ value: Value) {
    values.append(value)
    uncounted[ObjectIdentifier(value.range.placement.schema), default: [:]][.uniqueValue(values.count)] = .value(
      value.range)
  }

  /// The rivals of a collection's writes since the last call.
  mutating func takeUncounted(of schema: any PlacedSchema) -> [NewNames.Position: Rival] {
    uncounted.removeValue(forKey: ObjectIdentifier(schema)) ?? [:]
  }

  /// Adds a collection's copies to `holders`, once.
  mutating func noteHolders(among copies: SlotCopies, _ placement: RecordPlacement) {
    guard schemasWithHolders.insert(ObjectIdentifier(placement.schema)).inserted else { return }
    for (item, state) in copies.states where placement.id(of: item.key) != nil {
      guard let record: PlacedRecord = state.string?.withUnsafeBytes({ placement.place(item.key, $0) }) else {
        continue
      }
      for value in UniqueValue.all(of: record) {
        holders[value] = Duplicate.Holder(key: record.key, bucket: record.bucket)
      }
    }
  }
}

extension AssumedWrites.Value {
  /// The record of another bucket that has the value. Unlike `RecordCommit`, this does not disturb a write that is
  /// under way.
  func holderElsewhere(on cluster: RedisClusterKeyspace, until end: Duration) async throws -> Duplicate.Holder? {
    guard let claim: [UInt8] = value.claimKey else { return nil }
    let token: Bytes? = try await cluster.reply(to: KeyspaceRequest("GET").value(Bytes(claim)), until: end).bytes
    guard let bucket: Int = token.flatMap({ ClaimToken($0.array).bucket }), bucket != range.bucket else { return nil }
    var question = SlotCommit()
    question.isQuestion = true
    question.ranges = [(value.holders(in: bucket, range.placement), [])]
    guard case .changed(let reading) = try await RecordCommit.perform(question, on: cluster, until: end) else {
      return nil
    }
    return reading.records.first { !$0.state.bytes.isEmpty }.map { Duplicate.Holder(key: $0.key, bucket: bucket) }
  }
}
