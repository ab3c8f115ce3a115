package import TernIndex

extension RecordPlacement {
  /// What a read returns for each range.
  package enum Wanted: String, Sendable { case count, entries, records }

  func names(of bucket: Int) -> [[UInt8]] { [indexKey(bucket), tag(bucket) + layout.prefix] }

  private func call(_ operation: String, in bucket: Int, _ arguments: [[UInt8]]) -> ServerScript.Call {
    ServerScript.Call(
      BucketScript.script, inSlotOf: indexKey(bucket), [Array(operation.utf8)] + names(of: bucket) + arguments)
  }

  /// The arguments of `read` for the ranges of a plan, which are the same in all buckets.
  ///
  /// - Parameter limit: for each source; nil for none
  package func ranges(_ sources: [Plan.Source], _ wanted: Wanted, limit: Int?) -> [[UInt8]] {
    var arguments: [[UInt8]] = [
      schema.clusterLayout.version, Array(wanted.rawValue.utf8), ServerScript.text(limit ?? -1),
    ]
    for source in sources { arguments += words(of: source) }
    return arguments
  }

  /// The command and its bounds.
  func words(of source: Plan.Source) -> [[UInt8]] {
    Self.words(head: head(tree: source.tree), source.range, isDescending: source.isDescending)
  }

  static func words(head: [UInt8], _ range: ByteRange, isDescending: Bool) -> [[UInt8]] {
    let lower: [UInt8] = Array("[".utf8) + head + range.lower
    let upper: [UInt8] = Array("(".utf8) + head + range.upper
    return isDescending ? [Array("ZREVRANGEBYLEX".utf8), upper, lower] : [Array("ZRANGEBYLEX".utf8), lower, upper]
  }

  package func read(_ ranges: [[UInt8]], in bucket: Int) -> ServerScript.Call { call("read", in: bucket, ranges) }

  /// As `read`, for a slot that moves. It only uses the index, on the server that has it at the moment.
  package func peek(_ ranges: [[UInt8]], in bucket: Int) -> ServerScript.Call {
    ServerScript.Call(BucketScript.script, keys: [indexKey(bucket)], [Array("peek".utf8)] + names(of: bucket) + ranges)
  }

  /// Marks an index without a seal.
  package func open(_ bucket: Int, mark: [UInt8]) -> ServerScript.Call { call("open", in: bucket, [mark]) }

  /// Returns those of the records that have no listing, with their values.
  package func unlisted(_ records: [PlacedRecord], in bucket: Int) -> ServerScript.Call {
    call("unlisted", in: bucket, records.flatMap { [$0.id, $0.name] })
  }

  /// Seals an index that still has the mark.
  package func seal(_ bucket: Int, mark: [UInt8]) -> ServerScript.Call { call("seal", in: bucket, [mark]) }

  /// The key of an entry's record, as on a node.
  package func key(inEntry entry: [UInt8]) -> [UInt8] { layout.prefix + entry.dropLast().suffix(Int(entry.last ?? 0)) }

  /// The sort key of an entry's row, with inverted bytes if the source descends; nil if the entry's values may have
  /// been cut.
  package func sortKey(ofEntry entry: [UInt8], in source: Plan.Source) -> [UInt8]? {
    let values: ArraySlice<UInt8> = entry.dropFirst(schema.clusterLayout.version.count + 1).dropLast(
      1 + Int(entry.last ?? 0))
    guard values.count <= DocumentLayout.entryBytesMax else { return nil }
    return values.dropFirst(source.sortKeyStart ?? 0).map { source.isDescending ? ~$0 : $0 }
  }

  /// Replaces a claim's token if it is the expected one. nil stands for no claim.
  ///
  /// - Parameter rival: a key whose existence prevents that
  package static func replace(claim: [UInt8], _ expected: ClaimToken?, by token: ClaimToken?, rival: [UInt8] = [])
    -> ServerScript.Call
  {
    ServerScript.Call(
      BucketScript.script, inSlotOf: claim,
      [Array("claim".utf8), claim, rival, expected?.bytes ?? [], token?.bytes ?? []])
  }

  /// Finds the record that holds a claim. If there is none, the write with this token is refused from now on.
  ///
  /// - Parameter needsSeal: an index without a seal may have lost the holder, and revokes nothing
  package func revoke(_ token: ClaimToken, of claim: Claim, in bucket: Int, needsSeal: Bool) -> ServerScript.Call {
    call("revoke", in: bucket, [claim.key, token.bytes, ServerScript.text(needsSeal ? 1 : 0)])
  }

  /// Finds entries whose records are gone, in steps. The first cursor is empty.
  package func orphans(in bucket: Int, after cursor: [UInt8]) -> ServerScript.Call {
    call("orphans", in: bucket, [cursor])
  }

  /// Returns the heads of the entries that the bucket has for a record.
  package func inspect(_ record: PlacedRecord) -> ServerScript.Call {
    call("inspect", in: record.bucket, [record.id, record.name])
  }
}

extension PlacedRecord {
  var name: [UInt8] { Array(key.dropFirst(placement.layout.prefix.count)) }

  /// Whether the reply to `inspect` has exactly this record's entries, apart from its expiry and those of other
  /// versions.
  package func matches(heads stored: [[UInt8]]) -> Bool {
    guard !heads.isEmpty else { return stored.isEmpty }
    let version: [UInt8] = placement.schema.clusterLayout.version
    let own: Set<[UInt8]> = Set(stored.filter { $0.starts(with: version) || $0.first == UInt8(ascii: "u") })
    let held: [[UInt8]] = stored.filter { $0.first == UInt8(ascii: "c") }.map {
      Array($0.dropFirst().dropLast(ClaimToken.length))
    }
    return own == Set(heads) && Set(held) == Set(claims.map(\.key))
  }
}
