internal import Tern
internal import TernSimulation

/// Virtual time passes only in some calls. A loop without one of them, such as `while cluster.leader == nil {}`, would
/// never end.
extension SimulatedCluster {
  private static let questionsMax = 100_000
  private static let advice = "virtual time stands still: let it pass in the loop, with advance(by:)"

  private func isStuck() -> Bool {
    if world.now != questionsSince { (questionsSince, questions) = (world.now, 0) }
    questions += 1
    return questions > Self.questionsMax
  }

  /// Counts a read of the data. Its result cannot change until something is written or time passes.
  func countRead() throws {
    if isStuck() { throw TernError(.other, "\(Self.questionsMax) reads of the same data: \(Self.advice)") }
  }

  /// For properties, which cannot throw: prints the advice, and lets time pass.
  func countQuestion() {
    guard isStuck(), !isInClosure else { return }
    print("SimulatedCluster was asked \(Self.questionsMax) times for the same state: \(Self.advice)")
    world.note(Self.advice)
    world.run(for: 1_000)
  }
}
