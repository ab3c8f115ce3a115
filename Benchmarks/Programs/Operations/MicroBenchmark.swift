/// An internal operation of Tern, repeated `operations` times in each run.
///
/// The measured code has `package` access, so it is not visible to other packages. The benchmarks are therefore part of
/// Tern's own package, and both `Micro` in Benchmarks/Package.swift (time) and `tern-budget` (instructions) run them.
/// Tern itself does not depend on this module.
public struct MicroBenchmark: Sendable {
  public let name: String
  /// 1000 or 1 000 000: the factors that package-benchmark divides by.
  public let operations: Int
  /// Creates the data for the runs. Not measured; may take seconds and gigabytes.
  public let prepare: @Sendable () -> MicroRun

  package init(_ name: String, operations: Int = 1000, _ prepare: @escaping @Sendable () -> MicroRun) {
    self.name = name
    self.operations = operations
    self.prepare = prepare
  }

  public static let all =
    ParserBenchmarks.all + TableBenchmarks.all + StructureBenchmarks.all + SnapshotBenchmarks.all + FileBenchmarks.all
    + RequestBenchmarks.all + ScriptBenchmarks.all
}

/// The data of one benchmark. Used by one thread at a time, and freed when it is released.
public struct MicroRun {
  /// Puts the data back to how a run wants to find them. To be called before each run, not measured.
  public let restore: () -> Void
  /// Runs the operations. The result depends on all of them, so the compiler cannot remove any; 0 reports a failure.
  public let run: () -> Int

  package init(restore: @escaping () -> Void = {}, run: @escaping () -> Int) {
    self.restore = restore
    self.run = run
  }
}
