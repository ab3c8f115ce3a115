internal import TernEngine

/// One pass over a snapshot for a comparison of the members' data. A driver runs it without the lock, and then calls
/// `NodeCore.digestEnded`.
///
/// Each key belongs to a *bucket*, by the digest of its name. The first pass adds up the digests in each bucket. If
/// the members' sums differ, a second pass lists the keys of a few of those buckets.
package final class DigestJob: Sendable {
  static let bucketCountMax: Int = 1 << 16
  /// Keeps a listing below the least `proto-max-bulk-len`.
  static let listedKeysMax: Int = 2048

  /// The data that the members compare.
  struct Subject {
    let round: Int64
    let snapshot: Snapshot
    /// The leader's time of day at the snapshot, in milliseconds since 1970.
    let time: Int64
    let bucketCount: Int
  }

  let subject: Subject
  let isCancelled: Flag = Flag()
  /// nil in the first pass.
  private let listedBuckets: Set<Int>?

  init(_ subject: Subject, listing buckets: Set<Int>? = nil) {
    self.subject = subject
    listedBuckets = buckets
  }

  /// Returns the answer for the leader; nil if the job was cancelled.
  ///
  /// - Parameter pace: called after each short step of work. It may sleep, and returns false to cancel
  package func run(pace: @escaping () -> Bool = { true }) -> ComparisonMessage? {
    let digester: KeyDigester = KeyDigester(time: subject.time) { [isCancelled] in !isCancelled.isUp && pace() }
    let answer: ComparisonMessage =
      if let listedBuckets {
        .keys(round: subject.round, listKeys(in: listedBuckets, digester))
      } else {
        .sums(round: subject.round, sumBuckets(digester))
      }
    return digester.isCancelled ? nil : answer
  }

  /// One digest of all keys. It includes expired ones, so that it is equal whenever members load the same files.
  static func digestAllKeys(of snapshot: Snapshot) -> UInt64 {
    let job: DigestJob = DigestJob(Subject(round: 0, snapshot: snapshot, time: .min, bucketCount: 1))
    return job.sumBuckets(KeyDigester(time: .min) { true }).reduce(0, &+)
  }

  private func sumBuckets(_ digester: KeyDigester) -> [UInt64] {
    var sums: [UInt64] = Array(repeating: 0, count: subject.bucketCount)
    forEachKey(digester) { entry, _, nameDigest in
      sums[bucket(of: nameDigest)] &+= digester.digest(of: entry, nameDigest: nameDigest) ?? 0
    }
    return sums
  }

  private func listKeys(in buckets: Set<Int>, _ digester: KeyDigester) -> KeyListing {
    var listing: KeyListing = KeyListing()
    forEachKey(digester) { entry, database, nameDigest in
      guard listing.isComplete, buckets.contains(bucket(of: nameDigest)) else { return }
      guard let digest: UInt64 = digester.digest(of: entry, nameDigest: nameDigest) else { return }
      guard listing.keys.count < Self.listedKeysMax else {
        listing.isComplete = false
        return
      }
      let name: [UInt8] = Array(entry.keyBytes.prefix(KeyName.bytesMax))
      listing.keys[nameDigest] = KeyListing.Key(name: KeyName(bytes: name, database: database), digest: digest)
    }
    return listing
  }

  private func bucket(of nameDigest: UInt64) -> Int { Int(nameDigest % UInt64(subject.bucketCount)) }

  private func forEachKey(_ digester: KeyDigester, _ body: (Entry, _ database: Int, _ nameDigest: UInt64) -> Void) {
    for (database, tree) in subject.snapshot.databases.enumerated() {
      var walk: TableWalk = TableWalk(tree)
      while !digester.isCancelled, let entry: Entry = walk.next() {
        body(entry, database, digester.nameDigest(of: entry, database: database))
      }
    }
  }
}
