/// An average rate per second over sixteen samples, as for `instantaneous_ops_per_sec` in INFO.
struct OpsSamples {
  private var samples: [Int64] = []
  private var last: (count: Int64, time: Int64)?

  mutating func note(_ count: Int64, now: Int64) {
    if let last, now > last.time { samples.append(max(0, count - last.count) * 1000 / (now - last.time)) }
    if samples.count > 16 { samples.removeFirst() }
    last = (count, now)
  }
  var perSecond: Int64 { samples.isEmpty ? 0 : samples.reduce(0, +) / Int64(samples.count) }
}

/// Processor time in seconds. The driver updates it ten times a second.
package struct CPUUsage: Sendable {
  package var system = 0.0
  package var user = 0.0
  package var eventLoop = EventLoopUsage()
  package init() {}
}

package struct ProcessMemory: Sendable {
  package var residentBytes = 0
  package var peakBytes = 0
  /// The machine's memory, or the limit of the control group; 0 if unknown.
  package var systemBytes = 0
  /// The resident pages of files, which the kernel drops when it needs room.
  package var droppableBytes: Int = 0
  /// Other processes and files in memory that count for the same limit.
  package var foreignBytes: Int = 0
  package init() {}

  /// The kernel kills a process when this reaches `systemBytes`.
  package var chargedBytes: Int { max(0, residentBytes - droppableBytes) + foreignBytes }
}
