internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Runs a query on the buckets of a Redis Cluster, and merges their answers.
///
/// A page takes two round trips. The first asks each bucket for its first entry, which shows where the page ends at the
/// latest. The second reads up to there, in the few buckets that have anything. A query for one partition only needs
/// the second. Every record is checked against the condition.
struct ClusterSearch<Value: Record>: Sendable {
  struct Found: Sendable {
    var rows: [RecordRow] = []
    var unreadableCount: Int = 0
    /// When a record of these buckets expires next.
    var nextExpiry: Int64?
  }

  /// Buckets that are read as a whole at the same time.
  private static var concurrentBucketsMax: Int { 8 }

  private let search: RecordSearch<Value>
  private let records: ClusterRecords
  /// Those that can have matches.
  let buckets: [Int]

  init(_ search: RecordSearch<Value>, _ records: ClusterRecords) throws(TernError) {
    guard !search.hasSubqueries else { throw .noSubqueries(of: search.schema.layout.name) }
    self.search = search
    self.records = records
    buckets = search.buckets(in: records.placement)
  }

  /// As `RecordSearch.find`.
  func find(_ size: Int, after cursor: RecordCursor?) async throws -> FoundRows {
    let (limit, after): (Int, [UInt8]?) = try search.start(size, after: cursor)
    if let id: [UInt8] = search.witness(of: cursor) {
      let key: [UInt8] = id.withUnsafeBytes(search.schema.layout.key)
      try search.check(cursor, witness: id, json: try await records.find(key, until: records.cluster.deadline())?.value)
    }
    let found: Found = try await rows(limit: limit, after: after, in: buckets)
    return FoundRows(rows: found.rows, unreadableCount: found.unreadableCount)
  }

  func count() async throws -> Int {
    let plan: Plan = search.plan(limit: .max, isOrdered: false, in: nil)
    // The entries of an evicted record stay, so only its value shows that it is gone.
    let policy: EvictionPolicyCache.Policy = await records.cluster.eviction.policy(of: records.cluster)
    if plan.isExact, !plan.mayRepeat, policy != .evictsAny {
      let readings: [ClusterRecords.Reading] = try await read(plan.sources, .count, limit: nil, in: buckets)
      // The records that this version cannot read are among the ids.
      if readings.allSatisfy({ $0.unreadableCount == 0 && (policy == .keepsKeys || $0.nextExpiry == nil) }) {
        try search.checkEntries()
        return readings.flatMap(\.results).reduce(0) { $0 &+ ($1.integer ?? 0) }
      }
    }
    var count: Int = 0
    try await forEach { _ in count += 1 }
    return count
  }

  /// Visits all matching records, in no order.
  nonisolated(nonsending) func forEach(_ body: (Value) throws -> Void) async throws {
    let plan: Plan = search.plan(limit: .max, isOrdered: false, in: nil)
    try await readWhole(plan.sources, in: buckets) { reading in
      var seen: Set<[UInt8]> = []
      for row in rows(in: reading) where seen.insert(row.id).inserted { try body(try search.record(in: row)) }
    }
    try search.checkEntries(isOrdered: false)
  }

  /// The first `limit` rows after a sort key.
  func rows(limit: Int, after: [UInt8]?, in buckets: [Int]) async throws -> Found {
    let plan: Plan = search.plan(limit: limit, in: nil)
    var found: Found = Found()
    var start: [UInt8]? = after
    var batch: Int = limit
    // Filters, duplicates and removals may leave a window with too few rows.
    while true {
      let sources: [Plan.Source] = plan.sources.map { source in start.map { source.part(.after, $0) } ?? source }
      var window: Window?
      if plan.isOrdered, limit < 1 << 20 { window = try await readWindow(sources, batch: batch, in: buckets) }
      func take(_ reading: ClusterRecords.Reading) {
        found.rows += rows(in: reading).filter {
          start?.precedes($0.sortKey) ?? true && window?.end?.precedes($0.sortKey) != true
        }
        if found.rows.count / 2 - 32 > limit { found.rows.sort(keeping: limit) }
      }
      var all: [ClusterRecords.Reading] = window?.overview ?? []
      if let window {
        window.readings.forEach(take)
      } else {
        try await readWhole(sources, in: buckets) {
          take($0)
          all.append($0.withoutResults)
        }
      }
      found.unreadableCount = all.reduce(0) { $0 &+ $1.unreadableCount }
      found.nextExpiry = all.compactMap(\.nextExpiry).min()
      found.rows.sort(keeping: .max)
      // A record whose sorted fields change between two windows is in both.
      var seen: Set<[UInt8]> = []
      found.rows = Array(found.rows.filter { seen.insert($0.id).inserted }.prefix(limit))
      guard let end: [UInt8] = window?.end, found.rows.count < limit else { break }
      start = end
      batch = max(batch, min(batch * 4, 1000))
    }
    try search.checkEntries()
    return found
  }

  // MARK: windows

  /// All entries from the beginning of some sources up to a sort key.
  private struct Window {
    /// nil if it reaches the ends of the sources.
    var end: [UInt8]?
    var readings: [ClusterRecords.Reading] = []
    /// One for each bucket.
    var overview: [ClusterRecords.Reading] = []
  }

  /// A window with at least `batch` entries, if there are so many. nil if it meets an entry whose values were cut, and
  /// so is out of order.
  private func readWindow(_ sources: [Plan.Source], batch: Int, in buckets: [Int]) async throws -> Window? {
    var window: Window = Window()
    var asked: [Int] = buckets
    if buckets.count > 1 {
      window.overview = try await read(
        sources, .entries, limit: (2 * batch + buckets.count - 1) / buckets.count, in: buckets)
      var firsts: [(key: [UInt8], bucket: Int)] = []
      for reading in window.overview {
        for (source, entries) in zip(sources, reading.results) {
          for entry in entries.elements ?? [] {
            guard let key: [UInt8] = records.placement.sortKey(ofEntry: entry.bytes?.array ?? [], in: source) else {
              return nil
            }
            firsts.append((key, reading.bucket))
          }
        }
      }
      firsts.sort { $0.key.precedes($1.key) }
      window.end = firsts.count >= batch ? firsts[batch - 1].key : nil
      asked = Set(firsts.filter { window.end?.precedes($0.key) != true }.map(\.bucket)).sorted()
    }
    let bounded: [Plan.Source] = sources.map { source in window.end.map { source.part(.through, $0) } ?? source }
    if !asked.isEmpty { window.readings = try await read(bounded, .records, limit: batch, in: asked) }
    if buckets.count == 1 { window.overview = window.readings }
    for reading in window.readings {
      for (source, result) in zip(sources, reading.results) {
        guard let elements: [Reply] = result.elements, elements.count / 2 >= batch else { continue }
        let entry: [UInt8] = elements[elements.count - 2].bytes?.array ?? []
        guard let last: [UInt8] = records.placement.sortKey(ofEntry: entry, in: source) else { return nil }
        if window.end?.precedes(last) != true { window.end = last }
      }
    }
    return window
  }

  // MARK: reading

  private nonisolated(nonsending) func readWhole(
    _ sources: [Plan.Source], in buckets: [Int], _ body: (ClusterRecords.Reading) throws -> Void
  ) async throws {
    var rest: ArraySlice<Int> = buckets[...]
    if buckets.count > Self.concurrentBucketsMax {
      // The bounds of a descending source are sent in reverse, and nothing would be counted between them.
      var ascending: [Plan.Source] = sources
      for i in ascending.indices { ascending[i].isDescending = false }
      let counted: [ClusterRecords.Reading] = try await read(ascending, .count, limit: nil, in: buckets)
      let counts: [Int] = counted.map { $0.results.reduce(0) { $0 &+ ($1.integer ?? 0) } }
      for (reading, count) in zip(counted, counts) where count == 0 { try body(reading.withoutResults) }
      rest = zip(counted, counts).filter { $1 > 0 }.map(\.0.bucket)[...]
      // A small result fits into memory at once.
      if counts.reduce(0, &+) < 20_000 {
        return try await read(sources, .records, limit: nil, in: Array(rest)).forEach(body)
      }
    }
    while !rest.isEmpty {
      try await read(sources, .records, limit: nil, in: Array(rest.prefix(Self.concurrentBucketsMax))).forEach(body)
      rest = rest.dropFirst(Self.concurrentBucketsMax)
    }
  }

  private func read(
    _ sources: [Plan.Source], _ wanted: RecordPlacement.Wanted, limit: Int?, in buckets: [Int]
  ) async throws -> [ClusterRecords.Reading] {
    let readings: [ClusterRecords.Reading] = try await records.read(sources, wanted, limit: limit, in: buckets)
    if !search.skipsUnreadable, let record = readings.compactMap(\.firstUnreadable).first,
      let error: DocumentError = record.error
    {
      throw TernError(
        error.code,
        "a query of '\(search.schema.layout.name)' may lack '\(printable(record.key))', which \(error.reason)")
    }
    if case .records = wanted { for reading in readings { try verifyEntries(in: reading, of: sources) } }
    return readings
  }

  /// See StaleEntries.swift.
  private func verifyEntries(in reading: ClusterRecords.Reading, of sources: [Plan.Source]) throws(TernError) {
    for (source, result) in zip(sources, reading.results) where search.schema.computedTrees.contains(source.tree) {
      for case (let entry, let value?) in result.pairs {
        let key: [UInt8] = records.placement.key(inEntry: entry)
        guard let id: [UInt8] = records.placement.id(of: key),
          let record: Value = try? search.schema.decode(value, id: id)
        else {
          continue
        }
        let head: [UInt8] = records.placement.head(tree: source.tree)
        let current: [[UInt8]] =
          id.withUnsafeBytes { search.schema.currentPostings(of: record, id: $0) }?.values(inTree: source.tree) ?? []
        if current.contains(where: { entry.starts(with: head + $0) }) { continue }
        throw search.schema.staleIndex(inTree: source.tree, key: key)
      }
    }
  }

  private func rows(in reading: ClusterRecords.Reading) -> [RecordRow] {
    reading.results.flatMap(\.pairs).compactMap { entry, value in
      guard let value, let id: [UInt8] = records.placement.id(of: records.placement.key(inEntry: entry)) else {
        return nil
      }
      return id.withUnsafeBytes { id in value.withUnsafeBytes { search.row(id: id, json: $0) } }
    }
  }
}

extension RecordSearch {
  /// Those that can have matches.
  func buckets(in placement: RecordPlacement) -> [Int] {
    (placement.isPartitioned ? partitions : nil).map { Set($0.map(Bucket.of)).sorted() } ?? Array(placement.buckets)
  }
}

extension ClusterRecords.Reading {
  fileprivate var withoutResults: ClusterRecords.Reading {
    ClusterRecords.Reading(
      bucket: bucket, results: [], nextExpiry: nextExpiry, unreadableCount: unreadableCount, firstUnreadable: nil)
  }
}
