internal import Synchronization
internal import TernEngine

/// Passes a sentinel's events and primaries from its own thread to the program.
final class SentinelAudience: Sendable {
  private struct State {
    var primaries: [(group: String, address: ServerAddress)] = []
    var readers: [Int: AsyncStream<Sentinel.Event>.Continuation] = [:]
    var nextReaderID: Int = 0
    var isFinished: Bool = false
  }

  private static let bufferedEventsMax: Int = 1024
  private let state: Mutex<State> = Mutex(State())

  /// - Parameter group: nil for the first one
  func primary(of group: String?) -> Node.Configuration.Endpoint? {
    let address: ServerAddress? = state.withLock { $0.primaries.first { group == nil || $0.group == group }?.address }
    return address.map { Node.Configuration.Endpoint(host: $0.host, port: $0.port) }
  }

  func makeStream() -> AsyncStream<Sentinel.Event> {
    let (stream, reader) = AsyncStream<Sentinel.Event>.makeStream(
      bufferingPolicy: .bufferingNewest(Self.bufferedEventsMax))
    let id: Int? = state.withLock { state in
      guard !state.isFinished else { return nil }
      state.nextReaderID += 1
      state.readers[state.nextReaderID] = reader
      return state.nextReaderID
    }
    guard let id else {
      reader.finish()
      return stream
    }
    reader.onTermination = { [weak self] _ in _ = self?.state.withLock { $0.readers.removeValue(forKey: id) } }
    return stream
  }

  func note(primaries: [(group: String, address: ServerAddress)]) {
    state.withLock { if !$0.isFinished { $0.primaries = primaries } }
  }

  func announce(_ event: Sentinel.Event) {
    let readers: [AsyncStream<Sentinel.Event>.Continuation] = state.withLock { Array($0.readers.values) }
    for reader in readers { reader.yield(event) }
  }

  /// Ends all streams, and those that are made later.
  func finish() {
    let former: State = state.withLock { exchange(&$0, with: State(isFinished: true)) }
    for reader in former.readers.values { reader.finish() }
  }
}
