import Benchmark
import TernMicro

/// Tern's inside, operation by operation; see Operations. In nanoseconds an operation.
let benchmarks: @Sendable () -> Void = {
  for micro in MicroBenchmark.all {
    Benchmark(
      micro.name,
      configuration: .init(
        metrics: [.wallClock], timeUnits: .nanoseconds, scalingFactor: micro.operations == 1000 ? .kilo : .mega,
        maxDuration: .seconds(1),
        maxIterations: 10_000)
    ) { (benchmark: Benchmark, prepared: MicroRun) in
      prepared.restore()
      benchmark.startMeasurement()
      let figure = prepared.run()
      benchmark.stopMeasurement()
      if figure == 0 { benchmark.error("it did nothing") }
    } setup: {
      micro.prepare()
    }
  }
}
