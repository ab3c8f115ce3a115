internal import TernNode

/// CPU time and memory of this process, for INFO.
package struct ProcessUsage {
  var cpu = CPUUsage()
  var memory = ProcessMemory()

  static func current() -> ProcessUsage {
    var result: ProcessUsage = ProcessUsage()
    (result.cpu.user, result.cpu.system, result.memory.peakBytes, result.memory.residentBytes) = CurrentProcess.usage
    result.memory.systemBytes = systemBytes
    return result
  }

  /// The machine's memory, or what this process may use of it.
  private static let systemBytes: Int = min(Machine.physicalBytes, ControlGroupMemory.current()?.limit ?? .max)
}
