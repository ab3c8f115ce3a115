import TernQuorum
import Testing

/// Fails a test whose simulated cluster violates an invariant of the quorum.
struct CheckingInvariants: SuiteTrait, TestTrait, TestScoping {
  var isRecursive: Bool { true }

  func provideScope(for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void) async throws {
    try await Invariants.watchTasks({ Issue.record("\"\($0)\" does not hold") }, during: function)
  }
}
