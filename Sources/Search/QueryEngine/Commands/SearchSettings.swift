internal import Synchronization
internal import TernEngine
internal import TernQueryLanguage

/// What FT.CONFIG sets.
struct SearchSettings: Sendable {
  var dialect: Int = 1
  /// 0 means no limit.
  var timeoutMilliseconds: Int = 5000
  /// `ON_TIMEOUT RETURN`: queries do not wait for a build.
  var acceptsPartial: Bool = false
  var resultsMax: Int = 1_000_000
  var rowsMax: Int = 1 << 31
  var prefixMin: Int = 2

  fileprivate var all: [(name: String, value: String)] {
    [
      ("DEFAULT_DIALECT", "\(dialect)"), ("TIMEOUT", "\(timeoutMilliseconds)"),
      ("ON_TIMEOUT", acceptsPartial ? "return" : "fail"),
      ("MAXSEARCHRESULTS", "\(resultsMax)"), ("MAXAGGREGATERESULTS", "\(rowsMax)"), ("MINPREFIX", "\(prefixMin)"),
    ]
  }

  @_optimize(none)
  fileprivate mutating func set(_ reader: inout ArgumentReader) throws(CommandError) {
    func count(_ name: StaticString, from least: Int) throws(CommandError) -> Int {
      try reader.integer(for: name, in: least...1 << 31)
    }
    switch reader.take(anyOf: [
      "DEFAULT_DIALECT", "TIMEOUT", "ON_TIMEOUT", "MAXSEARCHRESULTS", "MAXAGGREGATERESULTS", "MINPREFIX",
    ]) {
    case 0:
      let value: Int = try count("DEFAULT_DIALECT", from: 1)
      guard value <= 4 else { throw CommandError("Default dialect version cannot be higher than 4") }
      dialect = value
    case 1: timeoutMilliseconds = try count("TIMEOUT", from: 0)
    case 2:
      guard let policy: Int = reader.take(anyOf: ["FAIL", "RETURN"]) else {
        throw CommandError("Invalid ON_TIMEOUT value")
      }
      acceptsPartial = policy == 1
    case 3: resultsMax = Int(UInt32(truncatingIfNeeded: try count("MAXSEARCHRESULTS", from: -1)))
    case 4: rowsMax = Int(UInt32(truncatingIfNeeded: try count("MAXAGGREGATERESULTS", from: -1)))
    case 5: prefixMin = try count("MINPREFIX", from: 1)
    default: throw .unsupported("The option `\(printable(try reader.view(for: "FT.CONFIG")))`")
    }
  }
}

/// What the search commands of one node share. It is not replicated.
final class SearchState: MemoryKeeper, Sendable {
  let settings: Mutex<SearchSettings> = Mutex(SearchSettings())
  let cursors: Cursors = Cursors()
  let leases: SnapshotLeases = SnapshotLeases()

  /// Cursors may take a quarter of `maxmemory`, together with the old values that snapshots keep.
  func maintain(in engine: Engine) -> Int {
    let share: Int = engine.settings.memory.bytesMax / 4
    cursors.expire(now: engine.dataTime)
    leases.release(in: engine)
    return cursors.limit(to: share > 0 ? share : .max, snapshotBytes: engine.retiredBytes)
  }

  @_optimize(none)
  func get(_ call: Call) {
    let found: [(name: String, value: String)] = settings.withLock { $0.all }.filter {
      Glob.matches(call.text(2), $0.name, ignoringCase: true)
    }
    if call.reply.isRESP3 { call.reply.map(found.count) } else { call.reply.array(found.count) }
    for (name, value) in found {
      if !call.reply.isRESP3 { call.reply.array(2) }
      call.reply.simple(name)
      call.reply.bulk(value)
    }
  }

  @_optimize(none)
  func set(_ call: Call) throws(CommandError) {
    var (changed, reader): (SearchSettings, ArgumentReader) = (settings.withLock { $0 }, ArgumentReader(call, from: 2))
    try changed.set(&reader)
    settings.withLock { $0 = changed }
    call.reply.ok()
  }
}
