internal import TernNode

/// CPU time and memory of this process, for INFO.
package struct ProcessUsage {
  var cpu = CPUUsage()
  var memory = ProcessMemory()

  static func current() -> ProcessUsage {
    var result: ProcessUsage = ProcessUsage()
    let usage: (userSeconds: Double, systemSeconds: Double, peakBytes: Int, residentBytes: Int) = CurrentProcess.usage
    result.cpu.user = usage.userSeconds
    result.cpu.system = usage.systemSeconds
    result.memory = MemoryGauge.shared.measure(
      residentBytes: usage.residentBytes, now: FileClock.monotonicNanoseconds())
    result.memory.peakBytes = usage.peakBytes
    return result
  }

  /// For the sizes of buffers. It knows only the limit.
  static var budget: MemoryBudget {
    var memory = ProcessMemory()
    memory.systemBytes = MemoryGauge.shared.limitBytes
    return MemoryBudget(process: memory)
  }
}
