internal import Tern

/// Holds back a queue's jobs after the cluster has lost an instance that may have been running some. Bad jobs often
/// come in a row, and the next one would take the majority.
///
/// It ends when the cluster can lose this instance again, or when each worker that had jobs has renewed its lease or
/// was given up.
struct CrashCaution: Sendable {
  /// Unchanged since the cluster began to need this instance; nil while it does not.
  private var silent: Set<OtherWorker>?

  var isNeeded: Bool { silent != nil }
  var holdsJobs: Bool { silent?.isEmpty == false }

  mutating func observe(_ expendability: Expendability, busy workers: [OtherWorker]) {
    silent = expendability == .needed ? silent?.intersection(workers) ?? Set(workers) : nil
  }
}
