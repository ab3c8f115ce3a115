/// Which instances can read which collections: for the doctor, the readiness probe, and the decision to make a version
/// final.
package struct RecordReport: Sendable {
  /// One collection on one instance.
  private typealias Reader = (instance: String, status: CollectionStatus)

  private var readers: [Reader] = []
  /// The instances that do not answer.
  fileprivate var absent: [String] = []
  /// The instances that answer without a list of their collections.
  fileprivate var unlisted: [String] = []

  /// A report about one instance.
  package init(_ collections: [CollectionStatus], of instance: String) { add(collections, of: instance) }

  fileprivate mutating func add(_ collections: [CollectionStatus], of instance: String) {
    readers += collections.map { (instance, $0) }
  }

  private var names: [String] { Set(readers.map(\.status.name)).sorted() }
  private func readers(of name: String) -> [Reader] { readers.filter { $0.status.name == name } }
  private static func list(_ readers: [Reader]) -> String {
    Set(readers.map(\.instance)).sorted().joined(separator: ", ")
  }

  /// The highest version that is final, or that an instance stores.
  private func neededVersion(of name: String) -> Int {
    readers(of: name).map { max($0.status.storedVersion, $0.status.finalVersion) }.max() ?? 1
  }

  /// Whether an instance stores a version of the collection that `own` does not read.
  package func hasNewerWriter(than own: CollectionStatus) -> Bool {
    readers(of: own.name).contains { $0.status.storedVersion > own.version }
  }

  /// Why a version must not become final; nil if it may. An instance without the collection does not read it, and so
  /// does not count.
  package func obstacle(toVersion version: Int, of collection: String) -> String? {
    let outdated: [Reader] = readers(of: CollectionStatus.shownName(collection)).filter { $0.status.version < version }
    if !outdated.isEmpty { return "\(Self.list(outdated)) cannot read it. Finish the deploy first" }
    if let instance: String = absent.first {
      return
        "\(instance) does not answer, and may return with an older version. Start it, or remove it from the cluster"
    }
    return unlisted.first.map { "\($0) \(Self.unlistedText)" }
  }

  private static let unlistedText: String =
    "does not report its versions: it runs an earlier release of Tern, or has too many collections"

  /// For the verdict: requests fail, or will after the next write.
  var hazard: String? {
    let affected: String? = names.first { name in
      let needed: Int = neededVersion(of: name)
      return readers(of: name).contains { $0.status.failsQueries || $0.status.version < needed }
    }
    return affected.map { "not every instance can read all records of '\($0)'" }
      ?? readers.first(where: \.status.breaksRules).map { "the records of '\($0.status.name)' need a repair" }
  }

  /// The instances that cannot read all records.
  fileprivate var failingInstances: Set<String> {
    Set(
      readers.filter { $0.status.failsQueries || $0.status.version < neededVersion(of: $0.status.name) }.map(\.instance)
    )
  }

  package var notes: [String] {
    names.flatMap { unreadableNotes(of: $0) + versionNotes(of: $0) } + readers.flatMap(\.status.findings)
  }

  private func unreadableNotes(of name: String) -> [String] {
    let failing: [Reader] = readers(of: name).filter(\.status.failsQueries)
    let affected: [Reader] = failing.isEmpty ? readers(of: name) : failing
    guard let count: Int = affected.map(\.status.unreadableCount).max(), count > 0 else { return [] }
    let effect: String = failing.isEmpty ? "leave out" : "fail on \(Self.list(failing)), because of"
    return [
      "Queries of '\(name)' \(effect) \(count) unreadable \(count == 1 ? "key" : "keys"). See the log, or problems()."
    ]
  }

  private func versionNotes(of name: String) -> [String] {
    let all: [Reader] = readers(of: name)
    let needed: Int = neededVersion(of: name)
    var notes: [String] = []
    if case let outdated = all.filter({ $0.status.version < needed }), !outdated.isEmpty {
      let writers: [Reader] = all.filter { $0.status.storedVersion == needed }
      let reason: String =
        all.contains { $0.status.finalVersion == needed } ? "final" : "stored by \(Self.list(writers))"
      notes.append(
        """
        \(Self.list(outdated)) cannot read version \(needed) of '\(name)', which is \(reason). Deploy that version \
        there.
        """
      )
    }
    if needed > 1 {
      notes += unlisted.map { "\($0) may be unable to read version \(needed) of '\(name)'. It \(Self.unlistedText)." }
    }
    if let newest: Int = all.map(\.status.version).max(), newest > needed {
      notes.append(
        """
        '\(name)' is stored in version \(needed), so version \(newest) can be rolled back. To keep it, call \
        finalizeVersion().
        """
      )
    }
    return notes
  }
}

extension Coordinator {
  /// The voters, and all instances that this one or one of its peers reaches, without this one.
  var otherInstances: [MemberName] {
    Set(everyone + present.flatMap { $0.status.reachablePeers.map(\.name) }).subtracting([state.name]).sorted()
  }

  func title(of name: MemberName) -> String { ClusterReport.Member.title(name, addressAndStatus(of: name)?.address) }

  /// Covers this instance, and `otherInstances`.
  ///
  /// - Parameter collections: those of this instance, whose own status may be a second old
  package func recordReport(own collections: [CollectionStatus]) -> RecordReport {
    var report = RecordReport(collections, of: title(of: state.name))
    for name in otherInstances {
      guard let other: PeerStatus = status(of: name) else {
        report.absent.append(title(of: name))
        continue
      }
      if let listed: [CollectionStatus] = other.outlook.collections.flatMap(CollectionStatus.list) {
        report.add(listed, of: title(of: name))
      } else {
        report.unlisted.append(title(of: name))
      }
    }
    return report
  }

  var votersWithUnreadableRecords: [MemberName] {
    let failing: Set<String> = recordReport(own: own.outlook.collections.flatMap(CollectionStatus.list) ?? [])
      .failingInstances
    return state.voters.filter { failing.contains(title(of: $0)) }
  }

  /// `report` with the findings about records.
  package func report(own collections: [CollectionStatus]) -> ClusterReport {
    var report: ClusterReport = report
    let records: RecordReport = recordReport(own: collections)
    let gaps: [ProgramGap] = ProgramGap.all(among: statuses)
    report.notes += records.notes + gaps.map { "\(title(of: $0.name)) \($0.finding)." }
    // A cluster that is at risk anyway keeps its reason.
    if report.tolerance ?? 0 > 0, let hazard: String = records.hazard {
      report.hazard = hazard
      report.verdict = .up(tolerance: 0)
    }
    return report
  }
}
