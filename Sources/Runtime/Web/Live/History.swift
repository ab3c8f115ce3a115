internal import TernEngine

/// The figures of the last hour, for charts: a point every ten seconds.
struct History: Sendable {
  static let stepMilliseconds: Int64 = 10_000
  static let pointsMax = 360

  enum Series: Int, CaseIterable {
    case ops, hits, misses, memory, rss, clients, cpu, input, output, keys, lag, latency
  }

  /// Counters whose growth is shown.
  private struct Counters {
    var time: Int64
    var operations, hits, misses, cpuSeconds, calls, microseconds: Double

    init(_ info: InfoText, now: Int64) {
      time = now
      operations = info.number("total_commands_processed") ?? 0
      hits = info.number("keyspace_hits") ?? 0
      misses = info.number("keyspace_misses") ?? 0
      cpuSeconds = (info.number("used_cpu_sys") ?? 0) + (info.number("used_cpu_user") ?? 0)
      calls = 0
      microseconds = 0
      for command in info.section("commandstats") {
        let parts = InfoText.parts(command.value)
        calls += parts["calls"].flatMap { Double($0) } ?? 0
        microseconds += parts["usec"].flatMap { Double($0) } ?? 0
      }
    }
  }

  /// NaN where nothing is known. All have the same count.
  private var values: [[Float]] = Series.allCases.map { _ in [] }
  private var last: Counters?
  private(set) var end: Int64 = 0

  /// Adds a point if it is time for one.
  mutating func add(_ info: InfoText, now: Int64) {
    let counters = Counters(info, now: now)
    guard let before = last, now >= before.time else {
      last = counters
      return
    }
    // A timer may come a little early.
    let elapsed = now - before.time
    guard elapsed >= Self.stepMilliseconds - 200 else { return }
    last = counters
    // The machine was asleep, or the node did not answer.
    let missing = min(Int(elapsed / Self.stepMilliseconds) - 1, Self.pointsMax)
    for _ in 0..<max(0, missing) { append { _ in .nan } }
    let seconds = Double(elapsed) / 1000
    // Counters start again after CONFIG RESETSTAT.
    func perSecond(_ growth: Double) -> Float { growth < 0 ? .nan : Float(growth / seconds) }
    let calls = counters.calls - before.calls
    append { series in
      switch series {
      case .ops: perSecond(counters.operations - before.operations)
      case .hits: perSecond(counters.hits - before.hits)
      case .misses: perSecond(counters.misses - before.misses)
      case .cpu: perSecond((counters.cpuSeconds - before.cpuSeconds) * 100)
      case .latency: calls > 0 ? Float(max(0, counters.microseconds - before.microseconds) / calls) : .nan
      case .memory: Self.value(info, "used_memory")
      case .rss: Self.value(info, "used_memory_rss")
      case .clients: Self.value(info, "connected_clients")
      case .input: Self.value(info, "instantaneous_input_kbps")
      case .output: Self.value(info, "instantaneous_output_kbps")
      case .keys: Self.keys(info)
      case .lag: Self.lag(info)
      }
    }
    end = now
  }

  private mutating func append(_ value: (Series) -> Float) {
    for series in Series.allCases {
      values[series.rawValue].append(value(series))
      if values[series.rawValue].count > Self.pointsMax { values[series.rawValue].removeFirst() }
    }
  }

  private static func value(_ info: InfoText, _ name: String) -> Float { info.number(name).map { Float($0) } ?? .nan }

  private static func keys(_ info: InfoText) -> Float {
    info.section("keyspace").reduce(0) { $0 + (InfoText.parts($1.value)["keys"].flatMap { Float($0) } ?? 0) }
  }

  /// The lag of the replica that is furthest behind. The time that a replica is without its primary does not count.
  private static func lag(_ info: InfoText) -> Float {
    guard info["role"] == "master", let end = info.number("master_repl_offset") else { return .nan }
    let offsets = info.section("replication").filter { $0.name.isReplicaField }.compactMap {
      Double(InfoText.parts($0.value)["offset"] ?? "")
    }
    return offsets.min().map { Float(max(0, end - $0)) } ?? .nan
  }

  var json: JSON {
    [
      "step": .integer(Self.stepMilliseconds / 1000), "end": .integer(end),
      "series": .object(
        Series.allCases.map { series in
          .init(name: "\(series)", value: .array(values[series.rawValue].map(Self.json)))
        }),
    ]
  }

  /// Short: three digits are enough for a chart.
  private static func json(_ value: Float) -> JSON {
    guard value.isFinite else { return .null }
    guard value.magnitude < 1e15 else { return .double(Double(value)) }
    return value.magnitude >= 100 ? .integer(Int64(value)) : .double(Double((value * 100).rounded()) / 100)
  }
}

extension String {
  /// `slave0` …: a replica in INFO replication.
  var isReplicaField: Bool { hasPrefix("slave") && count > 5 && dropFirst(5).allSatisfy(\.isNumber) }
}
