import SampleSupport
import TernWire

/// The view of the cluster as lines of text.
struct ClusterView {
  var layout: ClusterLayout
  var consoles: ClusterConsoles
  var snapshot: ClusterSnapshot
  var ledger: CounterLedger
  var upTime: Duration
  /// How long a broken member stays out.
  var downTime: Duration
  /// The current activity, shown in the first line.
  var activity: String

  var lines: [String] {
    // Without empty lines, so that a terminal of 24 lines has room for the events.
    var lines = ["\(ClusterLayout.masterName) · up \(upTime.seconds(0)) · \(activity)"]
    lines += table
    lines.append(counterLine)
    lines += breakIt
    lines += lookInside
    return lines
  }

  private var table: [String] {
    var rows = [["member", "port", "pid", "role", "offset", "lag", "counter", ""]]
    for row in snapshot.redis {
      var cells = [row.member.name, "\(row.member.port)", row.pid.map { "\($0)" } ?? "-"]
      switch row.answer {
      case .success(let status):
        let isMaster = status.role == "master"
        cells += [
          isMaster ? "master" : "replica", "\(status.offset)",
          isMaster ? "-" : snapshot.lag(of: row).map { "\($0) B" } ?? "?",
          status.counter.map { "\($0)" } ?? "-", note(status),
        ]
      case .failure(let error): cells += ["-", "-", "-", "-", row.pid == nil ? "not running" : error.message]
      }
      rows.append(cells)
    }
    for row in snapshot.sentinels {
      let pid: String = row.pid.map { "\($0)" } ?? "-"
      rows.append([row.member.name, "\(row.member.port)", pid, "sentinel", note(row)])
    }
    return Self.columns(rows)
  }

  private func note(_ row: ClusterSnapshot.Row<SentinelStatus>) -> String {
    switch row.answer {
    case .success(let status):
      let troubles: String = status.flags.subtracting(["master"]).sorted().map { " " + $0 }.joined()
      return "master \(status.master.port)\(troubles), epoch \(status.configEpoch), "
        + "\(status.replicaCount) replicas, \(status.otherSentinelCount) peers"
    case .failure(let error): return row.pid == nil ? "not running" : error.message
    }
  }

  private func note(_ status: RedisStatus) -> String {
    if status.isLoading { return "loading" }
    if status.role == "master" { return "\(status.replicas.count(where: { $0.state == "online" })) replicas online" }
    let link: String = status.masterLinkIsUp ? "follows" : status.syncInProgress ? "syncs with" : "no link to"
    return "\(link) \(status.masterPort ?? 0)"
  }

  private var counterLine: String {
    var line = "counter: \(ledger.acknowledged) acknowledged, "
    line += "lost \(ledger.lost == 0 ? "none" : "at least \(ledger.lost)"), \(ledger.unknown) unknown"
    if let trouble = ledger.currentTrouble {
      line += " · NO WRITES for \((ContinuousClock.now - trouble.since).seconds(1))"
    } else if let outage = ledger.outages.last {
      line += " · last outage \(outage.duration.seconds(1))"
    }
    return line
  }

  private var masterPort: Int { snapshot.master?.member.port ?? layout.redis.first?.port ?? 0 }

  private var breakIt: [String] {
    let pid: String = snapshot.master?.pid.map { "\($0)" } ?? "PID"
    return [
      "break it:     kill -9 \(pid)  ·  kill -STOP \(pid)  ·  shutdown in redis-cli",
      "              or any other of the six; it comes back after \(downTime.seconds(0))",
    ]
  }

  private var lookInside: [String] {
    let sentinel = layout.sentinels.first?.port ?? 0
    return [
      "look inside:  redis-cli -p \(masterPort)     then type:",
      """
                      auth \(ClusterLayout.password)  ·  keys *  ·  get \(ClusterLayout.counterKey)  ·  info \
      replication
      """,
      "              redis-cli -p \(sentinel) sentinel master \(ClusterLayout.masterName)",
    ] + consoles.lines(layout)
  }

  /// One status line, for output that is not a terminal.
  var oneLine: String {
    let roles = snapshot.redis.map { row in
      guard let status = row.status else { return "\(row.member.name) down" }
      if status.role == "master" { return "\(row.member.name) master at \(status.offset)" }
      return "\(row.member.name) replica"
        + (status.masterLinkIsUp ? snapshot.lag(of: row).map { " lag \($0) B" } ?? "" : " link down")
    }
    let counter = snapshot.master?.status?.counter.map { "\($0)" } ?? "-"
    let wait: String = snapshot.missing.map { "; not whole: \($0)" } ?? ""
    return roles.joined(separator: ", ") + "; counter \(counter), \(ledger.acknowledged) acknowledged" + wait
  }

  static func columns(_ rows: [[String]]) -> [String] {
    let count = rows.map(\.count).max() ?? 0
    // A row's last cell may run into the following columns.
    let widths = (0..<count).map { column in rows.map { column + 1 < $0.count ? $0[column].count : 0 }.max() ?? 0 }
    return rows.map { row in
      var line = ""
      for (column, cell) in row.enumerated() {
        line += cell
        if column + 1 < row.count { line += String(repeating: " ", count: widths[column] - cell.count + 2) }
      }
      return line
    }
  }
}
