internal import TernEngine

/// How near a node is to what one machine holds and handles. INFO shows it, and the log says once when a limit is near.
struct Capacity {
  /// Reports a share that becomes high, and again only after it was clearly lower.
  struct Alarm {
    static let highPercent = 75
    static let lowPercent = 60
    private(set) var isOn = false

    /// Returns whether to report.
    mutating func note(_ percent: Int) -> Bool {
      let wasOn = isOn
      isOn = percent >= (wasOn ? Self.lowPercent : Self.highPercent)
      return isOn && !wasOn
    }
  }

  /// The processor time of the event loop in the last minute, by an average in which earlier seconds count less and
  /// less.
  struct Load {
    private static let minute = 60_000.0
    private(set) var share = 0.0
    private var last: (busyNanoseconds: Int64, time: Int64)?

    var percent: Int { Int((share * 100).rounded()) }

    /// - Parameters:
    ///   - busyNanoseconds: since the start
    ///   - now: in milliseconds
    mutating func note(busyNanoseconds: Int64, now: Int64) {
      defer { last = (busyNanoseconds, now) }
      guard let last, now > last.time else { return }
      let passed = Double(now - last.time)
      let present = min(1, max(0, Double(busyNanoseconds - last.busyNanoseconds) / 1e6 / passed))
      share += (present - share) * min(1, passed / Self.minute)
    }
  }

  /// Commands since the start, also those of scripts.
  struct Requests {
    var reads: Int64 = 0
    var writes: Int64 = 0
    var others: Int64 = 0

    init(_ table: CommandTable) {
      for index in table.records.indices where table.records[index].calls > 0 {
        let record: CommandRecord = table.records[index]
        if record.flags.contains(.write) {
          writes &+= record.calls
        } else if record.flags.contains(.readonly) {
          reads &+= record.calls
        } else {
          others &+= record.calls
        }
      }
    }
  }

  var memory: (used: Int, limit: Int) = (0, 0)
  var load = Load()
  private var memoryAlarm = Alarm()
  private var loadAlarm = Alarm()
  private var reads = OpsSamples()
  private var writes = OpsSamples()
  private var others = OpsSamples()

  var memoryPercent: Int { memory.limit > 0 ? Int((Double(memory.used) / Double(memory.limit) * 100).rounded()) : 0 }

  mutating func note(_ requests: Requests, now: Int64) {
    reads.note(requests.reads, now: now)
    writes.note(requests.writes, now: now)
    others.note(requests.others, now: now)
  }

  /// Returns lines for the log.
  ///
  /// - Parameter isCache: keys are evicted, so that full memory is normal
  mutating func warnings(isCache: Bool) -> [String] {
    var warnings: [String] = []
    if memoryAlarm.note(isCache ? 0 : memoryPercent) {
      let (used, limit) = (InfoBuilder.human(memory.used), InfoBuilder.human(memory.limit))
      warnings.append("Memory is \(memoryPercent) % full: \(used) of \(limit).")
    }
    if loadAlarm.note(load.percent) {
      warnings.append("The event loop was busy for \(load.percent) % of the last minute.")
    }
    return warnings.map { $0 + " See 'Outgrow one machine' in the documentation." }
  }

  func tell(_ info: inout InfoBuilder) {
    info.field("capacity_memory_bytes", memory.limit)
    info.field("capacity_memory_percent", memoryPercent)
    info.field("capacity_load_percent", load.percent)
    info.field("instantaneous_reads_per_sec", reads.perSecond)
    info.field("instantaneous_writes_per_sec", writes.perSecond)
    info.field("instantaneous_other_commands_per_sec", others.perSecond)
  }
}
