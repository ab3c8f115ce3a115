/// The identity of a cluster, and where its latest leaderships began. Each leader continues it in its marker (rule 12).
package struct Lineage: Hashable, Sendable {
  /// Drawn by the first leader that found none.
  package let cluster: String
  /// The history epoch of that leader's data; 0 if the cluster began then. Leaders of earlier versions drop the
  /// lineage.
  private let since: UInt64
  /// The epoch and the first offset of each, oldest first.
  private var starts: [QuorumPosition]

  /// The text is part of a line of the handshake, which may have 1024 bytes.
  private static let startsMax: Int = 16
  /// A leader that no quorum has elected skips this many epochs. Its epoch is then above any that it has missed, and
  /// the gap tells returning members that it may lack acknowledged writes.
  package static let recoveryEpochs: UInt64 = 1_000_000

  /// - Parameters:
  ///   - previous: of the leader's data
  ///   - data: their end
  ///   - random: hexadecimal digits, for a new identity
  package init(continuing previous: Lineage?, epoch: UInt64, data: QuorumPosition, random: String) {
    cluster = previous?.cluster ?? String(random.prefix(16))
    since = previous?.since ?? data.historyEpoch
    starts =
      (previous?.starts.suffix(Self.startsMax - 1) ?? []) + [QuorumPosition(historyEpoch: epoch, offset: data.offset)]
  }

  /// `<cluster>,<since>,<epoch>@<offset>,…`
  package var text: String {
    (["\(cluster),\(since)"] + starts.map { "\($0.historyEpoch)@\($0.offset)" }).joined(separator: ",")
  }

  package init?(_ text: some StringProtocol) {
    let words: [String] = text.split(separator: ",").map { String($0) }
    guard (3...Self.startsMax + 2).contains(words.count), words[0].utf8.count == 16, words[0].allSatisfy(\.isHexDigit),
      let since = UInt64(words[1])
    else { return nil }
    cluster = words[0]
    self.since = since
    starts = []
    for word in words.dropFirst(2) {
      let parts: [Substring] = word.split(separator: "@")
      guard parts.count == 2, let epoch = UInt64(parts[0]), let offset = Int64(parts[1]) else { return nil }
      starts.append(QuorumPosition(historyEpoch: epoch, offset: offset))
    }
  }

  /// Whether data of that epoch and cluster have never been part of this one.
  package func isForeign(to other: String?, historyEpoch: UInt64) -> Bool {
    other.map { $0 != cluster } == true && since < historyEpoch
  }

  /// Whether a later leadership began before `position`, so that this log does not contain it.
  package func lacks(_ position: QuorumPosition) -> Bool {
    starts.contains { $0.historyEpoch > position.historyEpoch && $0.offset < position.offset }
  }

  /// Whether a leader after this epoch was appointed by a recovery.
  package func hasRecovery(after epoch: UInt64) -> Bool {
    starts.contains { $0.historyEpoch > epoch && $0.historyEpoch - epoch >= Self.recoveryEpochs }
  }

  /// The end of the part that data with this lineage share with another log; nil if the two have no epoch in common.
  package func fork(ofDataUpTo end: QuorumPosition, from other: Lineage) -> QuorumPosition? {
    guard cluster == other.cluster, starts.last?.historyEpoch == end.historyEpoch,
      let common: QuorumPosition = starts.last(where: other.starts.contains)
    else { return nil }
    let later: [Int64] = (starts + other.starts).filter { $0.historyEpoch > common.historyEpoch }.map(\.offset)
    return QuorumPosition(historyEpoch: common.historyEpoch, offset: min(later.min() ?? .max, end.offset))
  }

  package var firstEpoch: UInt64 { starts.first?.historyEpoch ?? 0 }
  /// Where the oldest listed leadership began.
  package var firstOffset: Int64 { starts.first?.offset ?? 0 }
  /// Where the newest leadership began.
  package var lastOffset: Int64 { starts.last?.offset ?? 0 }

  package mutating func removeEpochs(after epoch: UInt64) { starts.removeAll { $0.historyEpoch > epoch } }

  /// Whether this log certainly continues data of the same cluster that end at `position`.
  package func continues(_ position: QuorumPosition) -> Bool {
    starts.contains { $0.historyEpoch == position.historyEpoch } && !lacks(position)
  }
}
