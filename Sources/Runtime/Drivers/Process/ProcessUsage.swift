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
    result.memory.peakBytes = usage.peakBytes
    result.memory.residentBytes = usage.residentBytes
    result.memory.systemBytes = systemBytes
    return result
  }

  /// For the sizes of buffers. It knows only the limit.
  static var budget: MemoryBudget {
    var memory = ProcessMemory()
    memory.systemBytes = systemBytes
    return MemoryBudget(process: memory)
  }

  /// The machine's memory, or what this process may use of it.
  static let systemBytes: Int = min(Machine.physicalBytes, ControlGroupMemory.current()?.limit ?? .max)
}
