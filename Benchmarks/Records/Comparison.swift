import Foundation

/// Measures several ways to do the same thing in alternating rounds, so that a busy machine affects them alike.
struct Comparison {
  /// Does `steps.count` operations, and returns a number that depends on their results.
  typealias Side = (_ steps: Range<Int>) async throws -> Int

  private static let rounds: Int = 9
  /// Steps never repeat, so that no side finds its keys in the processor's cache.
  private var next: Int = 0

  /// Prints a row with the median microseconds of each side, and their ratios to the first.
  mutating func row(_ name: String, steps: Int, _ sides: Side...) async throws {
    var times: [[Double]] = sides.map { _ in [] }
    for _ in 0..<Self.rounds {
      var results: Set<Int> = []
      for (i, side) in sides.enumerated() {
        let start: ContinuousClock.Instant = .now
        results.insert(try await side(next..<next + steps))
        times[i].append(start.duration(to: .now) / .microseconds(1) / Double(steps))
        next += steps
      }
      if results.count != 1 {
        throw CocoaError(.coderInvalidValue, userInfo: [NSDebugDescriptionErrorKey: "\(name): results differ"])
      }
    }
    let medians: [Double] = times.map { $0.sorted()[Self.rounds / 2] }
    let cells: [String] = medians.enumerated().map {
      String(format: $0 == 0 ? "%.3g" : "%.3g (%.2f ×)", $1, $1 / medians[0])
    }
    print("| \(name) | \(cells.joined(separator: " | ")) |")
  }
}

extension Range<Int> {
  func sum(_ body: (Int) throws -> Int) rethrows -> Int { try reduce(0) { try $0 + body($1) } }

  func awaitedSum(_ body: (Int) async throws -> Int) async rethrows -> Int {
    var sum: Int = 0
    for step in self { sum += try await body(step) }
    return sum
  }
}
