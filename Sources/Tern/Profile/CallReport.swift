internal import Synchronization
internal import TernEngine

/// One row of RECORDS CALLS.
struct CallSiteFigures: Sendable {
  /// By their names in the reply.
  enum Figure: String, CaseIterable {
    case calls
    case time = "usec"
    case waited = "waited_usec"
    case slowest = "slowest_usec"
    case decoded, returned, reruns, scans
  }

  let site: String
  let call: String
  private var figures: [Figure: Int] = [:]
  private var finding: QueryFinding?

  init(_ row: CallSiteRow) {
    site = row.site
    call = row.call
    finding = row.finding.withLock { $0 }
    let found: Int = row.total(.found)
    figures = [
      .calls: row.total(.calls), .time: row.total(.time) / 1000, .waited: row.total(.waited) / 1000,
      .slowest: row.total(.slowest) / 1000,
      .decoded: row.total(.decoded) &+ found, .returned: row.total(.returned) &+ found, .reruns: row.total(.reruns),
      .scans: row.total(.scans),
    ]
  }

  init?(reply: RESPValue) {
    guard let site: String = reply["place"]?.text, let call: String = reply["call"]?.text else { return nil }
    self.site = site
    self.call = call
    for figure in Figure.allCases { figures[figure] = Int(clamping: reply[figure.rawValue]?.integerValue ?? 0) }
    finding = reply["plan"]?.text.map {
      QueryFinding(plan: $0, index: reply["index"]?.text ?? "", type: reply["type"]?.text ?? "")
    }
  }

  subscript(figure: Figure) -> Int { figures[figure] ?? 0 }

  mutating func add(_ other: CallSiteFigures) {
    if finding == nil || other.finding != nil && other.rank > rank { finding = other.finding }
    for figure in Figure.allCases {
      figures[figure] = figure == .slowest ? max(self[figure], other[figure]) : self[figure] &+ other[figure]
    }
  }

  private var rank: (Int, Int) { (finding?.advice == nil ? 0 : 1, self[.decoded]) }

  /// Whether conflicts make this call site's closure run again so often that a `Procedure` would be much faster. That
  /// takes at least 50 reruns, which must be at least a quarter of the calls.
  private var needsProcedure: Bool {
    let kind: Substring = call.prefix { $0 != " " }
    let canConflict: Bool = kind == "\(CallKind.transaction)" || kind == "\(CallKind.update)"
    return canConflict && self[.reruns] >= 50 && self[.reruns] >= self[.calls] / 4
  }

  var reply: RESPValue {
    var fields: [(String, RESPValue)] = [("place", text(site)), ("call", text(call))]
    fields += Figure.allCases.map { ($0.rawValue, .integer(Int64(self[$0]))) }
    if let finding { fields.append(("plan", text(finding.plan))) }
    if let finding, !finding.index.isEmpty {
      // redis-cli would double the backslashes of a bulk string.
      fields += [("type", text(finding.type)), ("index", .simpleString(finding.index.utf8.filter { $0 >= 0x20 }))]
    }
    if needsProcedure {
      let advice: String = "This closure often runs again. As a procedure, it would run once, on the leader."
      fields.append(("advice", text(advice)))
    }
    return map(fields)
  }
}

/// The sum of the tables of some instances, and the instances that it lacks.
struct CallReport: Sendable {
  private var rows: [[String]: CallSiteFigures] = [:]
  private var instanceCount: Int = 0
  /// A sentence for each.
  var missing: [String] = []

  init(own figures: [CallSiteFigures]) { add(figures) }

  private mutating func add(_ figures: [CallSiteFigures]) {
    instanceCount += 1
    for row in figures where row[.calls] > 0 {
      if rows[[row.site, row.call]]?.add(row) == nil { rows[[row.site, row.call]] = row }
    }
  }

  /// - Parameter reply: to RECORDS CALLS; nil if there was none
  mutating func add(_ reply: RESPValue?, of member: String) {
    if let failure: String = Self.failure(in: reply, of: member) { return missing.append(failure) }
    guard let sites: [RESPValue] = reply?["places"]?.elements,
      case let figures = sites.compactMap(CallSiteFigures.init(reply:)),
      figures.count == sites.count
    else { return missing.append("\(member) has sent a reply that this release cannot read") }
    add(figures)
  }

  static func failure(in reply: RESPValue?, of member: String) -> String? {
    guard let reply else { return "\(member) does not answer" }
    guard reply.isError, let line: String = reply.text else { return nil }
    if line.hasPrefix("ERR unknown") {
      return "\(member) counts no calls: it runs an older release of Tern, or tern-server"
    }
    return "\(member) refuses: \(line.prefix(200))"
  }

  /// The call sites with the most time come first.
  func reply(limit: Int) -> RESPValue {
    let worst: [CallSiteFigures] = rows.values.map { (time: $0[.time], waited: $0[.waited], row: $0) }
      .sorted { ($1.time, $1.waited, $0.row.site, $0.row.call) < ($0.time, $0.waited, $1.row.site, $1.row.call) }.map(
        \.row)
    return map([
      ("places", .array(worst.prefix(limit).map(\.reply))), ("more", .integer(Int64(max(0, worst.count - limit)))),
      ("instances", .integer(Int64(instanceCount))), ("missing", .array(missing.map(text))),
    ])
  }
}

private func text(_ text: String) -> RESPValue { .bulkString(Array(text.utf8)) }

private func map(_ fields: [(String, RESPValue)]) -> RESPValue {
  .map(fields.map { RESPValue.KeyValue(key: text($0), value: $1) })
}
