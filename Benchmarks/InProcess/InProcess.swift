import Benchmark
import CAllocations

/// Operations on an in-process node from 1, 2 and 8 tasks, compared with a Dictionary protected by the same kind of
/// lock, and with redis-server over loopback (one request at a time on each task's own connection). Reports nanoseconds
/// per operation (over all tasks) and malloc calls per operation.
let benchmarks: @Sendable () -> Void = {
  for tasks in [1, 2, 8] {
    for operation in NodeOperations.all + DictionaryOperations.all { add(operation, tasks, .mega) }
    for operation in NodeOperations.slow { add(operation, tasks, .kilo) }
    for operation in LoopbackOperations.all { add(operation, tasks, .kilo) }
  }
}

/// A way of doing an operation many times over.
struct Operation: Sendable {
  typealias Body = @Sendable (_ task: Int, _ range: Range<Int>) throws -> Void

  let name: String
  /// Makes the data; `tasks` will run the body at once.
  let prepare: @Sendable (_ tasks: Int) throws -> Body
  var teardown: @Sendable () -> Void = {}

  init(_ name: String, _ prepare: @escaping @Sendable (_ tasks: Int) throws -> Body) {
    self.name = name
    self.prepare = prepare
  }
}

private let allocations = BenchmarkMetric.custom("Allocations")

private func add(_ operation: Operation, _ tasks: Int, _ factor: BenchmarkScalingFactor) {
  Benchmark(
    "\(operation.name), \(tasks) task\(tasks == 1 ? "" : "s")",
    configuration: .init(
      metrics: [.wallClock, allocations], timeUnits: .nanoseconds, scalingFactor: factor,
      maxDuration: .seconds(factor == .mega ? 3 : 1), maxIterations: 10_000)
  ) { (benchmark: Benchmark, body: @escaping Operation.Body) in
    let share = factor.rawValue / tasks
    benchmark.startMeasurement()
    let allocated = try await withThrowingTaskGroup(of: Int.self) { group in
      for task in 0..<tasks {
        group.addTask {
          let before = benchmark_allocations()
          try body(task, task * share..<(task + 1) * share)
          return Int(benchmark_allocations() - before)
        }
      }
      return try await group.reduce(0, +)
    }
    benchmark.stopMeasurement()
    benchmark.measurement(allocations, allocated)
  } setup: {
    try operation.prepare(tasks)
  } teardown: {
    operation.teardown()
  }
}
