internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// What FT.SEARCH and FT.AGGREGATE have in common: the query with its options, and where it runs.
struct QueryRequest: Sendable {
  /// A longer query starts again on a snapshot, if its client can wait.
  private static let lockedNanosecondsMax: Int64 = 1_000_000
  /// A caller that cannot wait for a build continues it for this time, or this many steps where time is virtual.
  private static let buildNanosecondsMax: Int64 = 20_000_000
  private static let buildStepsMax: Int = 1000

  let settings: SearchSettings
  private(set) var dialect: Int
  var options: QueryOptions = QueryOptions()
  /// FILTER and GEOFILTER
  var filters: [QueryNode] = []
  private var text: [UInt8] = []
  private var parameters: [(name: [UInt8], value: [UInt8])] = []
  private var timeoutMilliseconds: Int
  private var keepsStopWords: Bool = false
  private let readableKeys: KeyFilter?

  init(_ call: Call, _ state: SearchState) {
    settings = state.settings.withLock { $0 }
    (dialect, timeoutMilliseconds) = (settings.dialect, settings.timeoutMilliseconds)
    (options.prefixMin, options.acceptsPartial) = (settings.prefixMin, settings.acceptsPartial)
    readableKeys = call.readableKeys
  }

  /// Reads the query after the index's name.
  mutating func begin(_ call: Call) throws(CommandError) -> ArgumentReader {
    guard call.count > 2 else { throw CommandError("No query string provided") }
    text = call.bytes(2)
    return ArgumentReader(call, from: 3)
  }

  /// Reads an option that both commands have. Any other is an error.
  mutating func parseOption(_ reader: inout ArgumentReader) throws(CommandError) {
    if reader.take("DIALECT") {
      guard let value: Int = try? reader.integer(for: "DIALECT", in: 1...4) else {
        throw CommandError("DIALECT requires a non negative integer >=1 and <= 4")
      }
      dialect = value
    } else if reader.take("PARAMS") {
      let count: Int = try reader.integer(for: "PARAMS")
      guard count % 2 == 0 else { throw CommandError("Parameters must be specified in PARAM VALUE pairs") }
      guard parameters.count + count / 2 <= 4096 else { throw CommandError("A query has at most 4096 parameters") }
      for _ in 0..<count / 2 {
        let name: [UInt8] = try reader.bytes(for: "PARAMS")
        guard !parameters.contains(where: { $0.name == name }) else {
          throw CommandError("Duplicate parameter `\(printable(name))`")
        }
        parameters.append((name, try reader.bytes(for: "PARAMS")))
      }
    } else {
      try parseRareOption(&reader)
    }
  }

  @_optimize(none)
  private mutating func parseRareOption(_ reader: inout ArgumentReader) throws(CommandError) {
    let name: String = reader.next.map { printable($0) } ?? ""
    let position: Int = reader.position - 2
    _ = try reader.view(for: "the query")
    switch name.uppercased() {
    case "TIMEOUT": timeoutMilliseconds = try reader.integer(for: "TIMEOUT", in: 0...1 << 31)
    case "VERBATIM": options.stems = false
    case "NOSTOPWORDS": keepsStopWords = true
    case "SLOP": options.slop = try [reader.integer(for: "SLOP", in: -1...Int.max)].first { $0 >= 0 }
    case "INORDER": options.isInOrder = true
    case "INFIELDS": options.fields = try reader.list(for: "INFIELDS")
    case "INKEYS": options.keys = try reader.list(for: "INKEYS")
    case "LANGUAGE":
      options.language = try reader.language()
      try options.language?.requireStems()
    case "WITHCOUNT": options.countsAll = true
    case "WITHOUTCOUNT": options.countsAll = false
    case "SCORER":
      let wanted: String = printable(try reader.view(for: "SCORER"))
      options.normalizesScores = wanted.uppercased() == "BM25STD.NORM"
      let base: String = options.normalizesScores ? "BM25STD" : wanted.uppercased()
      guard let kind: Scorer.Kind = Scorer.Kind.names.first(where: { $0.1 == base })?.0 else {
        throw CommandError("No such scorer \(wanted)")
      }
      options.scorer = kind
    case "FORMAT":
      if !reader.take("STRING") { throw .unsupported("FORMAT \(printable(try reader.view(for: "FORMAT")))") }
    case "SUMMARIZE", "EXPANDER", "EXPLAINSCORE", "PAYLOAD", "WITHPAYLOADS": throw .unsupported(name.uppercased())
    default: throw CommandError("Unknown argument `\(name)` at position \(position) for <main>")
    }
  }

  func query(for index: SearchIndex) throws(CommandError) -> Query {
    let stopWords: StopWords = keepsStopWords ? StopWords([]) : index.stopWords
    var query: Query = try text.withUnsafeBytes { text in
      Result { () throws(CommandError) in
        try Query(parsing: text, dialect: dialect, parameters: parameters, stopWords: stopWords)
      }
    }.get()
    if case .everything = query.root.kind, !filters.isEmpty {
      query.root = QueryNode(.all(filters))
    } else if !filters.isEmpty {
      query.root = QueryNode(.all([query.root] + filters))
    }
    return query
  }

  func hits(in reader: IndexReader, _ limit: WorkLimit, page: FirstPage? = nil) throws(CommandError) -> Hits {
    try limit.spend(nanoseconds: 20 * text.count)
    var options: QueryOptions = options
    // The highest score may be on any page.
    if !options.normalizesScores { options.page = page }
    return try Hits(try query(for: reader.index), in: reader, options, limit)
  }

  // MARK: running

  /// It writes nothing before its last error.
  typealias Answer = @Sendable (IndexReader, WorkLimit, ReplyBuffer) throws(CommandError) -> Void

  static func noIndex(_ name: some Sequence<UInt8>) -> CommandError {
    CommandError("\(printable(name, count: 256)): no such index")
  }

  /// Answers under the lock. If that takes long, or the index is being built, a client waits while it runs on a
  /// snapshot.
  ///
  /// - Parameter leases: lends the reader a snapshot, so that it outlives the command. That needs a client's command on
  ///   a built index.
  func run(_ call: Call, leases: SnapshotLeases? = nil, _ answer: @escaping Answer) throws(CommandError) {
    let derived: DerivedData = call.engine.derived
    guard let (number, index) = SearchIndex.find(call[1].buffer, in: derived.followers) else {
      throw Self.noIndex(call[1].buffer)
    }
    try index.definition.authorize(readableKeys)
    index.statistics.uses.wrappingAdd(1, ordering: .relaxed)
    index.statistics.dialects.bitwiseOr(1 << dialect, ordering: .relaxed)
    let (clock, mayLeave): (@Sendable () -> Int64, Bool) = (call.engine.monotonicNanoseconds, call.mayReadOnSnapshot)
    let started: Int64 = clock()
    let deadline: Int64 = timeoutMilliseconds == 0 ? .max : started + Int64(timeoutMilliseconds) * 1_000_000
    let access: DerivedAccess = derived.access(of: number)
    var steps: Int = mayLeave ? 0 : Self.buildStepsMax
    while steps > 0, access.root.map(SearchRoot.init)?.isBuilt != true, derived.build(steps: 1),
      clock() < min(deadline, started + Self.buildNanosecondsMax)
    { steps -= 1 }
    let lease: SnapshotLease? =
      leases != nil && mayLeave && IndexReader(index, root: access.root, keys: access.reader)?.isBuilt == true
      ? leases?.take(from: call.engine) : nil
    let limit: WorkLimit = WorkLimit {
      mayLeave ? clock() &+ Int64($0) > started + Self.lockedNanosecondsMax : clock() > deadline
    }
    do throws(CommandError) {
      guard var reader: IndexReader = IndexReader(index, root: access.root, keys: access.reader) else {
        throw QueryOptions.notReady
      }
      reader.lease = lease
      if let listener: ExpiredKeyReports.Listener = ExpiredKeyReports(call.engine).listener {
        reader.reportExpiredKeys(to: listener)
      }
      return try answer(reader, limit, call.reply)
    } catch {
      guard mayLeave, limit.isExceeded || error == QueryOptions.notReady else {
        throw Self.explained(error, access.root)
      }
    }
    readOnSnapshot(call, lease, until: deadline, answer)
  }

  private func readOnSnapshot(_ call: Call, _ lease: SnapshotLease?, until deadline: Int64, _ answer: @escaping Answer)
  {
    let clock: @Sendable () -> Int64 = call.engine.monotonicNanoseconds
    _ = call.readOnSnapshot { [name = call.bytes(1), readableKeys] (latest, reply, isCancelled) throws(CommandError) in
      let snapshot: Snapshot = lease?.snapshot ?? latest
      guard let (number, index) = name.withUnsafeBytes({ SearchIndex.find($0, in: snapshot.derived.followers) }) else {
        throw Self.noIndex(name)
      }
      try index.definition.authorize(readableKeys)
      let root: ValueBlock? = snapshot.derived.roots[number]
      do throws(CommandError) {
        guard var reader: IndexReader = IndexReader(index, root: root, keys: snapshot.reader(of: 0)) else {
          throw QueryOptions.notReady
        }
        reader.lease = lease
        try answer(reader, WorkLimit { _ in clock() > deadline || isCancelled() }, reply)
        return .done
      } catch {
        guard error == QueryOptions.notReady, clock() < deadline else { throw Self.explained(error, root) }
        return .notYet
      }
    }
  }

  private static func explained(_ error: CommandError, _ root: ValueBlock?) -> CommandError {
    error == QueryOptions.notReady
      ? CommandError("\(error.line): \(Int(100 * (root.map(SearchRoot.init)?.progress ?? 0))) % are done") : error
  }
}
