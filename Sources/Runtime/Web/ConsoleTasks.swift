internal import Synchronization

/// The tasks that use the console's event loop. The loop must outlive them: NIO reports an error for work that arrives
/// after its end.
final class ConsoleTasks: Sendable {
  private static let pause: Duration = .milliseconds(5)
  private static let pausesMax: Int = 400

  private let running: Atomic<Int> = Atomic(0)

  func start(_ work: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    running.add(1, ordering: .relaxed)
    return Task {
      await work()
      running.subtract(1, ordering: .relaxed)
    }
  }

  /// Waits until all have ended. It gives up after two seconds, so that a slow client cannot delay the program's exit.
  func drain() async {
    // The caller may be cancelled, and then could not sleep.
    await Task {
      for _ in 0..<Self.pausesMax where running.load(ordering: .relaxed) > 0 { try? await Task.sleep(for: Self.pause) }
    }.value
  }
}
