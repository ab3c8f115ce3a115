/// Records which writes of a backup are also contained in a node's data files.
///
/// A node may only take over a backup if it has all of the backup's writes. Replication IDs cannot always prove that:
/// the files remember too few earlier IDs, and restored data have no ID. The node therefore keeps *claims* in a text
/// file beside its data files. Each claim refers to one *run*, which is a period in which one node wrote the backup.
///
///     <source>
///     claims
///     <timeline> <generation> <end, or "open"> <replication id> … [cluster=<cluster id>]
///     seen <place>/<generation>/<timeline>
///
/// The last line is the node's `BackupSighting`, which applies only while the backup's location stays the same.
///
/// In the older format 3, the file has only the first line, which claims every run of that source.
package struct BackupClaims: Hashable, Sendable {
  /// States that the node has the writes of one run, up to the log offset `end`.
  package struct Claim: Hashable, Sendable {
    var timeline: String
    var generation: Int64
    /// The log offset up to which the node has the run's writes, or nil while the claim is *open* because the node
    /// itself writes the run. The node's next start closes the claim at the offset that its data files have reached.
    var end: Int64?
    /// The replication IDs under which the node's log uses the same offsets as the run.
    var replids: [String]
    /// If set, the claim holds only while the node leads this cluster. The election proves that it has the data then.
    var cluster: String?

    /// The claim that a file in format 3 implies. It matches every run of the source.
    static let wildcard: Claim = Claim(timeline: "*", generation: 0, end: nil, replids: [])

    var isWildcard: Bool { timeline == "*" }

    func matches(_ run: BackupObject.Run) -> Bool {
      isWildcard || (timeline, generation) == (run.timeline, run.generation)
    }

    /// Returns whether the claim is still open, and applies to the replication history of the loaded data.
    func isOpen(for loaded: Position) -> Bool {
      guard end == nil else { return false }
      return replids.contains(loaded.replid) || isWildcard
    }
  }

  /// The replication ID and the log offset at which the data that a node has loaded from its files end.
  package typealias Position = (replid: String, offset: Int64)

  /// The name under which the backup stores this node's or cluster's objects, or nil if no backup is claimed.
  package private(set) var source: String?
  private var claims: [Claim] = []
  /// Identifies the backup's location, without revealing credentials that the location may contain.
  private var place: String = "-"
  var sighting: BackupSighting?

  private static let clusterPrefix: String = "cluster="
  private static let sightingPrefix: String = "seen "

  package init() {}

  /// Creates the claims of a node that was restored from a backup whose last object was `tip`. The node claims all
  /// writes up to `tip` even if an earlier time was restored, because the operator has then chosen to discard the later
  /// writes.
  package init(restoredAt tip: BackupObject) {
    source = tip.run.source
    claims = [Claim(timeline: tip.run.timeline, generation: tip.run.generation, end: tip.end, replids: [])]
  }

  /// Creates the claims of an empty node that joins `cluster`, from the `restorePoint` of one of its members. Returns
  /// nil if either text is malformed.
  ///
  /// Such a node does not restore, but copies the restored data from the cluster. Without a claim, it would refuse the
  /// backup if it led before the cluster's first upload.
  package init?(inheriting restorePoint: String, within cluster: String) {
    let parts: [Substring] = restorePoint.split(separator: "/")
    guard parts.count == 4, !cluster.isEmpty, cluster.allSatisfy(\.isHexDigit) else { return nil }
    self.init(text: "\(parts[0])\nclaims\n\(parts[1...].joined(separator: " "))\n")
    guard self.restorePoint == restorePoint else { return nil }
    for index in claims.indices { claims[index].cluster = cluster }
  }

  /// The claim that the node's own restore has given it, as `source/timeline/generation/end`, or nil if there is none.
  package var restorePoint: String? {
    guard let source, let claim = claims.first, let end = claim.end else { return nil }
    guard claim.replids.isEmpty, claim.cluster == nil else { return nil }
    return "\(source)/\(claim.timeline)/\(claim.generation)/\(end)"
  }

  /// Parses the text of a claims file. Malformed lines are skipped.
  package init(text: String) {
    let lines: [Substring] = text.split(separator: "\n")
    guard let first = lines.first else { return }
    if let last = lines.last, last.hasPrefix(Self.sightingPrefix) {
      let parts: [Substring] = last.dropFirst(Self.sightingPrefix.count).split(separator: "/")
      // The limit is that of the numbers in objects' names.
      if parts.count == 3, parts[1].count <= 18, let generation = Int64(parts[1]) {
        place = String(parts[0])
        sighting = BackupSighting(generation: generation, timeline: String(parts[2]))
      }
    }
    guard first.count == 16, first.allSatisfy(\.isHexDigit) else { return }
    source = String(first)
    if text == first { claims = [.wildcard] }
    for words in lines.dropFirst(2).map({ $0.split(separator: " ") }) where words.count >= 3 {
      let end: Int64? = Int64(words[2])
      let hasValidEnd: Bool = words[2] == "open" || end != nil
      guard let generation = Int64(words[1]), hasValidEnd else { continue }
      let replids: [String] = words[3...].filter { !$0.hasPrefix(Self.clusterPrefix) }.map(String.init)
      let clusterWord: Substring? = words[3...].first { $0.hasPrefix(Self.clusterPrefix) }
      let cluster: String? = clusterWord.map { String($0.dropFirst(Self.clusterPrefix.count)) }
      claims.append(
        Claim(timeline: String(words[0]), generation: generation, end: end, replids: replids, cluster: cluster))
    }
  }

  package var text: String {
    var lines: [String] = claims.map { claim in
      var words: [String] =
        [claim.timeline, "\(claim.generation)", claim.end.map { "\($0)" } ?? "open"] + claim.replids
      if let cluster: String = claim.cluster { words.append(Self.clusterPrefix + cluster) }
      return words.joined(separator: " ")
    }
    if let sighting { lines.append("\(Self.sightingPrefix)\(place)/\(sighting.generation)/\(sighting.timeline)") }
    return ([source ?? "-", "claims"] + lines).joined(separator: "\n") + "\n"
  }

  /// Sets the location to which the node backs up. If that has changed, the node expects no backup there.
  package mutating func move(to location: String) {
    let normalized: String = location.split(separator: "/").joined(separator: "/")
    // The hash is FNV-1a.
    let hash: UInt64 = normalized.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
    let newPlace: String = String(hash, radix: 16)
    if newPlace != place { sighting = nil }
    place = newPlace
  }

  /// Returns whether the node has seen a backup at `location`.
  package func hasSeenBackup(at location: String) -> Bool {
    var moved: BackupClaims = self
    moved.move(to: location)
    return moved.sighting != nil
  }

  /// Returns whether the node was writing the backup from the loaded data before it restarted. Only then can the backup
  /// be ahead of the node's files, so only then is it worth listing the store for `areOutdated`.
  package func haveWritten(_ loaded: Position) -> Bool {
    claims.contains { $0.isOpen(for: loaded) && !$0.isWildcard }
  }

  /// Returns whether the backup contains writes that this node uploaded, but that never reached the node's own files.
  package func areOutdated(_ loaded: Position, by catalog: BackupCatalog) -> Bool {
    guard let tip = catalog.newest?.tip, tip.end > loaded.offset else { return false }
    return claims.contains { $0.isOpen(for: loaded) && $0.timeline == tip.run.timeline }
  }

  /// Closes the open claims at the offset that the node has loaded from its files, and drops the claims that the files
  /// do not support. Call this at every start of the node at which no backup is restored.
  ///
  /// - Parameter loaded: Where the loaded data end, or nil if the files do not record a replication position.
  package mutating func close(at loaded: Position?, hasFiles: Bool) {
    claims = claims.compactMap { claim in
      guard claim.end == nil else { return hasFiles ? claim : nil }
      guard let loaded, claim.isOpen(for: loaded) else { return nil }
      return Claim(timeline: claim.timeline, generation: claim.generation, end: loaded.offset, replids: [loaded.replid])
    }
  }

  /// Returns the latest closed claim that covers all writes of the backup up to its last object `tip`, if there is one.
  ///
  /// - Parameter cluster: The ID of the cluster that the node leads, or `-` without a quorum.
  package func claim(to tip: BackupObject, leading cluster: String) -> Claim? {
    guard tip.run.source == source else { return nil }
    let usable: [Claim] = claims.filter { $0.cluster == nil || $0.cluster == cluster }
    return usable.last { $0.matches(tip.run) && ($0.end ?? -1) >= tip.end }
  }

  /// Drops the closed claims on `run`. Call this when another node turns out to be still writing that run.
  mutating func giveUp(_ run: BackupObject.Run) { claims.removeAll { $0.end != nil && $0.matches(run) } }

  /// Adds an open claim for a run that this node is about to write.
  ///
  /// The claims on `predecessor` and the three most recent claims are kept, because the node may need them again: the
  /// new run may never upload anything, or its store may turn out to be an empty mount point instead of the real
  /// backup.
  mutating func open(_ run: BackupObject.Run, after predecessor: BackupObject.Run?, replids: [String]) {
    if source != run.source { claims = [] }
    source = run.source
    let recent: [Claim] = claims.suffix(3).filter { !$0.isWildcard }
    claims = claims.filter { claim in
      let coversPredecessor: Bool = predecessor.map(claim.matches) ?? claim.isWildcard
      return coversPredecessor || recent.contains(claim)
    }
    claims.append(
      Claim(timeline: run.timeline, generation: run.generation, end: nil, replids: replids.filter { !$0.isEmpty }))
  }
}
