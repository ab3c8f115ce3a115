package import TernEngine

/// Ends a query that takes too long. Its loops report their estimated time, and the clock is read only now and then.
package final class WorkLimit {
  package static let exceeded: CommandError = CommandError("Timeout limit was reached")
  private static let checkNanoseconds: Int = 50_000

  private let isOver: (_ nanosecondsAhead: Int) -> Bool
  @exclusivity(unchecked) private var unchecked: Int = 0
  /// `spend` has thrown.
  @exclusivity(unchecked) package private(set) var isExceeded: Bool = false

  /// - Parameter isOver: gets the estimate of the work that is about to begin
  package init(isOver: @escaping (_ nanosecondsAhead: Int) -> Bool = { _ in false }) { self.isOver = isOver }

  /// Call this before the work, with a rough estimate: for each batch of a loop, or for each element if it is costly.
  package func spend(nanoseconds: Int) throws(CommandError) {
    if !allows(nanoseconds: nanoseconds) { throw Self.exceeded }
  }

  package func allows(nanoseconds: Int) -> Bool {
    unchecked &+= nanoseconds
    if unchecked >= Self.checkNanoseconds, !isExceeded {
      unchecked = 0
      isExceeded = isOver(nanoseconds)
    }
    return !isExceeded
  }
}
