internal import Synchronization

/// The messages of one subscription of the embedding program. The node fills it under its lock, and tasks empty it
/// without that lock.
///
/// A message arrives before its transaction is in the log. It then gets the log's offset (`stamp`), and becomes ready
/// when the log is committed up to there (`release`). The limits count all messages, ready or not. Beyond them the
/// oldest are dropped, and the subscriber receives a gap instead.
package final class MessageInbox: Sendable {
  package enum Item: Sendable {
    case message([UInt8], channel: [UInt8])
    /// The number of missing messages; nil if it is unknown.
    case gap(Int?)
  }

  private struct Entry {
    var item: Item
    /// Nil until it is stamped.
    var offset: Int64?
  }

  private struct State {
    var entries: ArraySlice<Entry> = []
    /// The first entries, which may be taken.
    var readyCount: Int = 0
    var bytes: Int = 0
    /// Stands for the dropped entries, and comes before all others.
    var gap: Item?
    var isEnded: Bool = false
    var wakes: [@Sendable () -> Void] = []

    mutating func removeFirst() -> Item? {
      guard let item: Item = entries.first?.item else { return nil }
      // The slice keeps its storage, which must not keep the message.
      entries[entries.startIndex].item = .gap(nil)
      entries.removeFirst()
      readyCount = max(0, readyCount - 1)
      bytes -= item.bytes
      return item
    }

    mutating func dropFirst() {
      let dropped: Int? = if case .message? = removeFirst() { 1 } else { nil }
      let before: Int? = if case .gap(let count)? = gap { count } else { 0 }
      gap = .gap(before.flatMap { before in dropped.map { before + $0 } })
    }

    mutating func dropUncommitted() {
      for entry in entries.dropFirst(readyCount) { bytes -= entry.item.bytes }
      entries.removeLast(entries.count - readyCount)
    }
  }

  package let names: [[UInt8]]
  package let isPattern: Bool
  private let messagesMax: Int
  private let bytesMax: Int
  private let state: Mutex<State> = Mutex(State())

  package init(names: [[UInt8]], isPattern: Bool, messagesMax: Int, bytesMax: Int) {
    (self.names, self.isPattern, self.messagesMax, self.bytesMax) = (names, isPattern, messagesMax, bytesMax)
  }

  /// Wakes the consumers if `body` has left something for them.
  private func change<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
    let (value, wakes): (Value, [@Sendable () -> Void]) = state.withLock { state in
      let value: Value = body(&state)
      guard state.readyCount > 0 || state.gap != nil || state.isEnded else { return (value, []) }
      defer { state.wakes = [] }
      return (value, state.wakes)
    }
    for wake in wakes { wake() }
    return value
  }

  // MARK: the node's side

  /// The newest entry always stays, so that a message above the limit reaches a consumer that keeps up.
  func append(_ item: Item) {
    change { state in
      guard !state.isEnded else { return }
      state.entries.append(Entry(item: item))
      state.bytes += item.bytes
      while state.entries.count > 1, state.entries.count > messagesMax || state.bytes > bytesMax { state.dropFirst() }
    }
  }

  /// For a message from a Redis Cluster, which waits for no log.
  package func deliver(_ item: Item) {
    append(item)
    stamp(.min)
    _ = release(upTo: .min)
  }

  /// The new entries depend on the log up to `offset`.
  func stamp(_ offset: Int64) {
    state.withLock { state in
      for index in state.entries.indices.reversed() {
        guard state.entries[index].offset == nil else { return }
        state.entries[index].offset = offset
      }
    }
  }

  /// Returns whether entries still wait.
  func release(upTo committed: Int64) -> Bool {
    change { state in
      state.readyCount +=
        state.entries.dropFirst(state.readyCount).prefix { $0.offset.map { $0 <= committed } ?? false }.count
      return state.readyCount < state.entries.count
    }
  }

  /// The log that the waiting entries belong to is gone, and messages may have been missed.
  package func interrupt() {
    change { state in
      guard !state.isEnded else { return }
      state.dropUncommitted()
      if case .gap? = state.entries.last?.item { return }
      state.entries.append(Entry(item: .gap(nil), offset: .min))
      state.readyCount += 1
    }
  }

  // MARK: the consumer's side

  package var isEnded: Bool { state.withLock { $0.isEnded } }

  /// Nothing more arrives.
  ///
  /// - Parameter keepsReady: committed messages can still be taken
  package func end(keepsReady: Bool) {
    change { state in
      if keepsReady { state.dropUncommitted() } else { state = State(wakes: state.wakes) }
      state.isEnded = true
    }
  }

  /// The next item, if one is ready.
  package func take() -> Item? { state.withLock { $0.gap.take() ?? ($0.readyCount > 0 ? $0.removeFirst() : nil) } }

  /// Calls `wake` once, when an item is ready or the inbox has ended. This may be immediately, or under the node's
  /// lock.
  package func notify(_ wake: @escaping @Sendable () -> Void) { change { $0.wakes.append(wake) } }
}

extension MessageInbox.Item {
  fileprivate var bytes: Int {
    if case .message(let message, let channel) = self { message.count + channel.count } else { 0 }
  }
}
