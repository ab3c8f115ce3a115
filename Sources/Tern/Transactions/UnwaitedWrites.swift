internal import Logging
internal import Synchronization

/// In a cluster with a quorum: logs, once for each place in the program, writes that return before the quorum has them. A failover can lose
/// such writes.
final class UnwaitedWrites: Sendable {
  private let logger: Logger
  private enum Place: Hashable {
    /// `name`: the address of the file's or method's name, which is quicker to compare than its text.
    case source(name: UInt, line: UInt)
    case command(String)
  }
  /// Places that were logged. The number is limited.
  private let known = Mutex<Set<Place>>([])
  private static let placesMax = 1024

  init(_ logger: Logger) { self.logger = logger }

  /// A closure of the program.
  func note(_ file: StaticString, _ line: UInt) {
    guard isNew(file, line) else { return }
    tell("\(file):\(line)", "try await node.transaction { … }")
  }

  /// A single operation; `method` is its name with its labels.
  func note(method: StaticString) {
    guard isNew(method, 0) else { return }
    tell("Node.\(method)", "try await node.leader.\("\(method)".prefix { $0 != "(" })(…)")
  }

  /// A command by its name, or by its typed method.
  func note(command: String) {
    if isNew(.command(command)) { tell(command, "try await node.leader.run(…)") }
  }

  private func isNew(_ name: StaticString, _ line: UInt) -> Bool {
    name.hasPointerRepresentation && isNew(.source(name: UInt(bitPattern: name.utf8Start), line: line))
  }

  private func isNew(_ place: Place) -> Bool {
    known.withLock { $0.count < Self.placesMax && $0.insert(place).inserted }
  }

  private func tell(_ place: String, _ safe: String) {
    logger.warning(
      "\(place) writes without waiting for the quorum: a failover can lose the write. To wait: \(safe)",
      metadata: ["tern.write.site": "\(place)"])
  }
}
