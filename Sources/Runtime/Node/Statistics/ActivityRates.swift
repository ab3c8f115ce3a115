internal import TernEngine

/// Commands and bytes per second, for the `instantaneous_` fields of INFO.
struct ActivityRates {
  private var operations = OpsSamples()
  private var input = OpsSamples()
  private var output = OpsSamples()
  private var replicationInput = OpsSamples()
  private var replicationOutput = OpsSamples()

  /// Takes totals since the start.
  mutating func note(_ statistics: EngineStatistics, commands: Int64, now: Int64) {
    operations.note(commands, now: now)
    input.note(statistics.inputBytes + statistics.replicationInputBytes, now: now)
    output.note(statistics.outputBytes + statistics.replicationOutputBytes, now: now)
    replicationInput.note(statistics.replicationInputBytes, now: now)
    replicationOutput.note(statistics.replicationOutputBytes, now: now)
  }

  func write(to process: inout EngineInfo.Process) {
    process.operationsPerSecond = operations.perSecond
    process.inputKilobytesPerSecond = Double(input.perSecond) / 1024
    process.outputKilobytesPerSecond = Double(output.perSecond) / 1024
    process.replicationInputKilobytesPerSecond = Double(replicationInput.perSecond) / 1024
    process.replicationOutputKilobytesPerSecond = Double(replicationOutput.perSecond) / 1024
  }
}
