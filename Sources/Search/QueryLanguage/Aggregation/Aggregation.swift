package import TernEngine

/// The steps of FT.AGGREGATE, as they were given. `Pipeline` runs them.
package struct Aggregation: Sendable {
  /// Of steps, and of the fields, keys and reducers in them.
  package static let partsMax: Int = 1024
  /// Of the groups, the rows that wait to be sorted, and the result.
  package static let bytesMax: Int = 256 << 20

  enum Step {
    case load(path: [UInt8], name: [UInt8])
    case loadAll
    case apply(Expression, name: [UInt8])
    case filter(Expression)
    case group(keys: [[UInt8]], [Reducer])
    case arrange(Arrangement)
  }

  /// A SORTBY, a LIMIT, or both.
  struct Arrangement {
    var keys: [(name: [UInt8], isAscending: Bool)] = []
    var offset: Int = 0
    /// Nil is 10, as in RediSearch.
    var count: Int?
    var hasLimit: Bool = false

    var range: Range<Int> { offset..<offset + min(count ?? 10, .max - offset) }
  }

  /// A SORTBY that gets all hits, and keeps only the first.
  package struct FirstSort {
    /// Of the first sort key.
    package let name: [UInt8]
    package let isAscending: Bool
    package let hasFurtherKeys: Bool
    /// A LOAD precedes it that has the key's value.
    package let isLoaded: Bool
    package let count: Int
  }

  package var cursor: CursorOptions?
  private var steps: [Step] = []
  private var parts: Int = 0

  package init() {}

  /// nil if an earlier step drops or groups rows, or computes the first sort key.
  package var firstSort: FirstSort? {
    var computed: [[UInt8]] = [Array("__score".utf8)]
    var loaded: [[UInt8]] = []
    var loadsAll: Bool = false
    for step in steps {
      switch step {
      case .loadAll: loadsAll = true
      case .load(let path, let name): if path == name { loaded.append(name) } else { computed.append(name) }
      case .apply(_, let name): computed.append(name)
      case .filter, .group: return nil
      case .arrange(let sort):
        guard let key: (name: [UInt8], isAscending: Bool) = sort.keys.first, !computed.contains(key.name) else {
          return nil
        }
        return FirstSort(
          name: key.name, isAscending: key.isAscending, hasFurtherKeys: sort.keys.count > 1,
          isLoaded: loadsAll || loaded.contains(key.name),
          count: sort.range.upperBound)
      }
    }
    return nil
  }

  /// - Parameter rowsMax: more rows in the result are an error
  package func run(
    _ source: any RowSource, rowsMax: Int, bytesMax: Int = Aggregation.bytesMax, _ limit: WorkLimit
  ) throws(CommandError) -> PendingRows {
    let run: AggregationRun = AggregationRun(source, limit, bytesMax: bytesMax)
    var pipeline: Pipeline = Pipeline(run)
    for step in steps { try pipeline.add(step) }
    return try pipeline.finish(rowsMax: rowsMax)
  }

  /// Returns false if the next argument does not begin a step.
  @_optimize(none)
  package mutating func parseStep(_ reader: inout ArgumentReader) throws(CommandError) -> Bool {
    if reader.take("LOAD") {
      try parseLoad(&reader)
    } else if reader.take("GROUPBY") {
      try parseGroup(&reader)
    } else if reader.take("SORTBY") {
      try parseSort(&reader)
    } else if reader.take("LIMIT") {
      try parseLimit(&reader)
    } else if reader.take("APPLY") {
      let text: Bytes = try reader.view(for: "APPLY")
      steps.append(
        .apply(try Expression(parsing: text), name: reader.take("AS") ? try reader.bytes(for: "AS") : Array(text)))
    } else if reader.take("FILTER") {
      steps.append(.filter(try Expression(parsing: try reader.view(for: "FILTER"))))
    } else if reader.take("WITHCURSOR") {
      try parseCursor(&reader)
    } else {
      return false
    }
    try count(1)
    return true
  }

  private mutating func count(_ more: Int) throws(CommandError) {
    guard more <= Self.partsMax - parts else {
      throw CommandError("The aggregation has more than \(Self.partsMax) steps and fields")
    }
    parts += more
  }

  /// A count, and that many arguments.
  @_optimize(none)
  private mutating func list(_ reader: inout ArgumentReader, for option: StaticString) throws(CommandError)
    -> ArraySlice<[UInt8]>
  {
    var ahead: ArgumentReader = reader
    try count(min(try ahead.integer(for: option), ahead.remaining))
    return try reader.list(for: option)[...]
  }

  @_optimize(none)
  private mutating func parseLoad(_ reader: inout ArgumentReader) throws(CommandError) {
    for case .group in steps { throw CommandError("LOAD cannot be applied after projectors or reducers") }
    if reader.take("*") { return steps.append(.loadAll) }
    var words: ArraySlice<[UInt8]> = try list(&reader, for: "LOAD")
    while let path: [UInt8] = words.popFirst()?.asProperty {
      guard words.first?.spells("as") == true else {
        steps.append(.load(path: path, name: path))
        continue
      }
      words.removeFirst()
      guard let name: [UInt8] = words.popFirst() else {
        throw CommandError("LOAD path AS name - must be accompanied with NAME")
      }
      steps.append(.load(path: path, name: name))
    }
  }

  @_optimize(none)
  private mutating func parseGroup(_ reader: inout ArgumentReader) throws(CommandError) {
    var keys: [[UInt8]] = []
    for key in try list(&reader, for: "GROUPBY") {
      guard key.first?.character == "@" else {
        throw ArgumentReader.bad("GROUPBY", "Unknown property `\(excerpt(key))`. Did you mean `@\(excerpt(key))`?")
      }
      keys.append(key.asProperty)
    }
    var reducers: [Reducer] = []
    while reader.take("REDUCE") {
      try count(1)
      var reducer: Reducer = try Reducer(try reader.bytes(for: "REDUCE"), Array(try list(&reader, for: "REDUCE")))
      if reader.take("AS") { reducer.name = try reader.bytes(for: "AS") }
      reducers.append(reducer)
    }
    steps.append(.group(keys: keys, reducers))
  }

  @_optimize(none)
  private mutating func parseSort(_ reader: inout ArgumentReader) throws(CommandError) {
    var sort: Arrangement = Arrangement()
    // Clients put LIMIT on either side of SORTBY, and mean a page of the sorted rows.
    if case .arrange(let last)? = steps.last, last.keys.isEmpty {
      sort = last
      steps.removeLast()
    }
    for word in try list(&reader, for: "SORTBY") {
      if word.first?.character == "@" {
        sort.keys.append((word.asProperty, true))
      } else if !sort.keys.isEmpty, word.spells("asc") || word.spells("desc") {
        sort.keys[sort.keys.count - 1].isAscending = word.spells("asc")
      } else {
        throw CommandError("MISSING ASC or DESC after sort field (\(excerpt(word)))")
      }
    }
    if reader.take("MAX") {
      let count: Int = try reader.integer(for: "MAX")
      if count > 0, !sort.hasLimit { sort.count = count }
    }
    steps.append(.arrange(sort))
  }

  /// The LIMIT becomes part of the SORTBY before it, which then keeps only that many rows, unless a step between them
  /// changes their number.
  @_optimize(none)
  private mutating func parseLimit(_ reader: inout ArgumentReader) throws(CommandError) {
    guard let offset: Int = try? reader.integer(for: "LIMIT"), let count: Int = try? reader.integer(for: "LIMIT") else {
      throw CommandError("LIMIT needs two numeric arguments")
    }
    var isFiltered: Bool = false
    for i in steps.indices.reversed() {
      if case .group = steps[i] { break }
      if case .filter = steps[i] { isFiltered = true }
      guard case .arrange(var sort) = steps[i] else { continue }
      if sort.hasLimit { break }
      if !isFiltered {
        steps[i] = .arrange(Arrangement(keys: sort.keys, offset: offset, count: count, hasLimit: true))
        return
      }
      sort.count = sort.count ?? .max
      steps[i] = .arrange(sort)
      break
    }
    steps.append(.arrange(Arrangement(offset: offset, count: count, hasLimit: true)))
  }

  @_optimize(none)
  private mutating func parseCursor(_ reader: inout ArgumentReader) throws(CommandError) {
    var options: CursorOptions = CursorOptions()
    while true {
      if reader.take("COUNT") {
        options.count = try reader.integer(for: "COUNT", in: 1...Int.max)
      } else if reader.take("MAXIDLE") {
        options.idleMilliseconds = min(
          try reader.integer(for: "MAXIDLE", in: 1...Int.max), CursorOptions.idleMillisecondsMax)
      } else {
        cursor = options
        return
      }
    }
  }
}

extension [UInt8] {
  /// Without a leading `@`.
  var asProperty: [UInt8] { first?.character == "@" ? Array(dropFirst()) : self }
  func spells(_ word: StaticString) -> Bool { withUnsafeBytes { $0.spells(word) } }
}
