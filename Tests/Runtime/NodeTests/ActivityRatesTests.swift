import TernEngine
import Testing

@testable import TernNode

@Suite struct ActivityRatesTests {
  @Test func `the rates cover all connections, and those between nodes separately`() {
    var statistics = EngineStatistics()
    var rates = ActivityRates()
    for second in 0..<30 {
      rates.note(statistics, commands: Int64(second) * 7, now: Int64(second) * 1000)
      statistics.inputBytes += 1024
      statistics.outputBytes += 2048
      statistics.replicationOutputBytes += 10 * 1024
    }
    var process = EngineInfo.Process()
    rates.write(to: &process)
    #expect(process.operationsPerSecond == 7)
    #expect(process.inputKilobytesPerSecond == 1)
    #expect(process.outputKilobytesPerSecond == 12)
    #expect(process.replicationInputKilobytesPerSecond == 0)
    #expect(process.replicationOutputKilobytesPerSecond == 10)
  }
}
