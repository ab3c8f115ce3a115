/// What a node's files have of a backup. It is kept beside them, since their replication ids do not reach back far
/// enough, and since restored data have none.
///
///     <source>
///     claims
///     <timeline> <generation> <end, or "open"> <replication id> …
///
/// Format 3 has only the first line, which claims every run of that source.
package struct BackupClaims: Hashable, Sendable {
  /// The node has the writes of a run up to `end`.
  struct Claim: Hashable, Sendable {
    var timeline: String
    var generation: Int64
    /// nil while the node writes that run. The next start sees how much of it has reached the files.
    var end: Int64?
    /// The names under which the node's log has the run's offsets.
    var histories: [String]

    static let anyRun: Claim = Claim(timeline: "*", generation: 0, end: nil, histories: [])

    func names(_ run: BackupObject.Run) -> Bool {
      timeline == "*" || (timeline, generation) == (run.timeline, run.generation)
    }
    func isOpen(for loaded: Position) -> Bool { end == nil && (histories.contains(loaded.replid) || timeline == "*") }
  }

  /// Where the data that a node has loaded end.
  package typealias Position = (replid: String, offset: Int64)

  package private(set) var source: String?
  private var claims: [Claim] = []

  package init() {}

  /// For a node that was restored while the backup ended with `tip`. Whoever asks for an earlier moment gives up the
  /// writes after it.
  package init(restoredAt tip: BackupObject) {
    source = tip.run.source
    claims = [Claim(timeline: tip.run.timeline, generation: tip.run.generation, end: tip.end, histories: [])]
  }

  /// Lines that cannot be read claim nothing.
  package init(text: String) {
    let lines: [Substring] = text.split(separator: "\n")
    guard let first = lines.first, first.count == 16, first.allSatisfy(\.isHexDigit) else { return }
    source = String(first)
    if text == first { claims = [.anyRun] }
    for words in lines.dropFirst(2).map({ $0.split(separator: " ") }) where words.count >= 3 {
      guard let generation = Int64(words[1]), words[2] == "open" || Int64(words[2]) != nil else { continue }
      claims.append(
        Claim(
          timeline: String(words[0]), generation: generation, end: Int64(words[2]),
          histories: words[3...].map(String.init)))
    }
  }

  package var text: String {
    let lines: [String] = claims.map {
      ([$0.timeline, "\($0.generation)", $0.end.map { "\($0)" } ?? "open"] + $0.histories).joined(separator: " ")
    }
    return ([source ?? "-", "claims"] + lines).joined(separator: "\n") + "\n"
  }

  /// Whether these files have written the backup, so that it is worth asking `areOutdated`.
  package func haveWritten(_ loaded: Position) -> Bool {
    claims.contains { $0.isOpen(for: loaded) && $0.timeline != "*" }
  }

  /// Whether the backup has writes of this node that never reached its files.
  package func areOutdated(_ loaded: Position, by catalog: BackupCatalog) -> Bool {
    guard let tip = catalog.newest?.tip, tip.end > loaded.offset else { return false }
    return claims.contains { $0.isOpen(for: loaded) && $0.timeline == tip.run.timeline }
  }

  /// Call this at each start that restores nothing.
  ///
  /// - Parameter loaded: nil if the files do not say
  package mutating func close(at loaded: Position?, hasFiles: Bool) {
    claims = claims.compactMap { claim in
      guard claim.end == nil else { return hasFiles ? claim : nil }
      guard let loaded, claim.isOpen(for: loaded) else { return nil }
      return Claim(
        timeline: claim.timeline, generation: claim.generation, end: loaded.offset, histories: [loaded.replid])
    }
  }

  /// The claim that covers all writes up to `tip`.
  func claim(to tip: BackupObject) -> Claim? {
    tip.run.source == source ? claims.last { $0.names(tip.run) && $0.end ?? -1 >= tip.end } : nil
  }

  /// Another node has gone on writing that run.
  mutating func giveUp(_ run: BackupObject.Run) { claims.removeAll { $0.end != nil && $0.names(run) } }

  /// A few earlier claims stay: the run may never write anything, or its place may turn out to be an empty mount point.
  mutating func open(_ run: BackupObject.Run, after predecessor: BackupObject.Run?, histories: [String]) {
    if source != run.source { claims = [] }
    source = run.source
    let latest: ArraySlice<Claim> = claims.suffix(3).filter { $0.timeline != "*" }[...]
    claims = claims.filter { claim in predecessor.map(claim.names) ?? (claim.timeline == "*") || latest.contains(claim)
    }
    claims.append(
      Claim(timeline: run.timeline, generation: run.generation, end: nil, histories: histories.filter { !$0.isEmpty }))
  }
}
