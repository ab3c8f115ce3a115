internal import TernEngine

/// How busy a node's event loops are together, for INFO.
package struct EventLoopUsage: Sendable {
  /// The number of iterations of the event loop. Each iteration handles all ready connections, then waits.
  package private(set) var passes: Int64 = 0
  /// Processor time.
  package private(set) var busyNanoseconds: Int64 = 0
  /// Values at the last CONFIG RESETSTAT, which INFO subtracts.
  private var passesBefore: Int64 = 0
  private var busyNanosecondsBefore: Int64 = 0
  private var passSamples = OpsSamples()
  private var busySamples = OpsSamples()

  package init() {}

  /// Called ten times a second with totals since the start.
  package mutating func note(passes: Int64, busyNanoseconds: Int64, now: Int64) {
    self.passes = passes
    self.busyNanoseconds = busyNanoseconds
    passSamples.note(passes, now: now)
    busySamples.note(busyNanoseconds, now: now)
  }

  mutating func reset() {
    passesBefore = passes
    busyNanosecondsBefore = busyNanoseconds
  }

  /// The driver measures without knowledge of CONFIG RESETSTAT, so the values from the last reset are kept.
  package mutating func keepReset(of last: EventLoopUsage) {
    passesBefore = last.passesBefore
    busyNanosecondsBefore = last.busyNanosecondsBefore
  }

  func tell(_ info: inout InfoBuilder, commandNanoseconds: Int64) {
    let perSecond = passSamples.perSecond
    info.field("eventloop_cycles", passes - passesBefore)
    info.field("eventloop_duration_sum", (busyNanoseconds - busyNanosecondsBefore) / 1000)
    info.field("eventloop_duration_cmd_sum", commandNanoseconds / 1000)
    info.field("instantaneous_eventloop_cycles_per_sec", perSecond)
    info.field("instantaneous_eventloop_duration_usec", perSecond > 0 ? busySamples.perSecond / perSecond / 1000 : 0)
  }
}
