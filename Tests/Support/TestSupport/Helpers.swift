import Foundation

package struct TestFailure: Error, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}

/// Blocks until the condition holds.
///
/// - Parameter what: for the error that is thrown after the limit
package func blockUntil(
  _ what: @autoclosure () -> String, within limit: Duration = .seconds(30), _ condition: () throws -> Bool
) throws {
  let end: ContinuousClock.Instant = .now + limit
  while try !condition() {
    guard .now < end else { throw TestFailure("timed out: \(what())") }
    usleep(2000)
  }
}

/// Suspends until the condition holds.
package func waitUntil(_ what: String, within limit: Duration = .seconds(60), _ condition: () async throws -> Bool)
  async throws
{
  let end: ContinuousClock.Instant = .now + limit
  while try await !condition() {
    guard .now < end else { throw TestFailure("timed out: \(what)") }
    try await Task.sleep(for: .milliseconds(5))
  }
}

/// The seeds of a random test. `TERN_SEEDS=100-199` chooses others, for a longer hunt.
package func testSeeds(_ usual: ClosedRange<UInt64>) -> [UInt64] {
  let ends: [UInt64] = (ProcessInfo.processInfo.environment["TERN_SEEDS"] ?? "").split(separator: "-").compactMap {
    UInt64($0)
  }
  return Array(ends.count == 2 && ends[0] <= ends[1] ? ends[0]...ends[1] : usual)
}
