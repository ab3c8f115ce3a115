internal import TernEngine

/// The elements of an import. It continues by skipping as many as the mark counts.
///
/// An item's position is a hash of all ids up to it. This reveals an input that has changed or has another order, as a
/// `Set` does in each process. Skipping would otherwise leave out records silently.
struct InputSource<Input: AsyncIteratorProtocol>: BatchSource {
  typealias Element = Input.Element

  /// nil after its end.
  private var input: Input?
  private let total: Int?
  private let identify: (Element) throws -> [UInt8]
  private var buffer: [BatchItem<Element>] = []
  /// The number of items before the buffer, and the position of the last one.
  private var passed: (count: Int, position: [UInt8]) = (0, [])

  init(_ input: Input, total: Int?, identify: @escaping (Element) throws -> [UInt8]) {
    self.input = input
    self.total = total
    self.identify = identify
  }

  nonisolated(nonsending) mutating func items(after mark: inout BatchMark) async throws -> (
    ArraySlice<BatchItem<Element>>, areLast: Bool
  ) {
    mark.total = total
    guard passed.count <= mark.completed else {
      throw TernError(.other, "a failover has undone a part of the import: call it again")
    }
    try await fill()
    while passed.count < mark.completed, !buffer.isEmpty {
      let count: Int = min(buffer.count, mark.completed - passed.count)
      passed = (passed.count + count, buffer[count - 1].position)
      buffer.removeFirst(count)
      if passed.count < mark.completed { await Task.yield() }
      try await fill()
    }
    guard passed == (mark.completed, mark.position) else {
      throw TernError(
        .configuration, "the input does not begin with the \(mark.completed) records that this migration has inserted")
    }
    return (buffer[...], input == nil)
  }

  private nonisolated(nonsending) mutating func fill() async throws {
    while buffer.count < BatchPace.recordsMax {
      guard let element: Element = try await input?.next(isolation: #isolation) else {
        input = nil
        break
      }
      let chain: [UInt8] = try (buffer.last?.position ?? passed.position) + identify(element)
      let hash: UInt64 = chain.withUnsafeBytes { XXH3.hash($0) }
      buffer.append(BatchItem(element: element, position: withUnsafeBytes(of: hash.bigEndian) { Array($0) }))
    }
    // An `AsyncStream` ends early when its task is cancelled, which must not finish the migration.
    try Task.checkCancellation()
  }
}

/// A `Sequence` as the input of an import.
struct SynchronousInput<Base: IteratorProtocol>: AsyncIteratorProtocol {
  var base: Base

  mutating func next(isolation actor: isolated (any Actor)?) async -> Base.Element? { base.next() }
}
