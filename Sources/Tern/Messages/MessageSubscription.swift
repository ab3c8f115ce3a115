package import TernNode

/// An element of a ``MessageSubscription``.
public enum MessageEvent<Value> {
  /// A committed message, and the channel that it was published to.
  case message(Value, channel: Bytes)
  /// A message that is not a `Value`. The error has the code ``TernError/Code/notConvertible``, and names the channel.
  case unreadable(TernError)
  /// Messages are missing at this place. `count` is their number if the buffer has overflowed. It is nil after a full
  /// sync, or a failover without a quorum: any number may be missing then, also none.
  case missed(count: Int?)
}

extension MessageEvent: Sendable where Value: Sendable {}
extension MessageEvent: Equatable where Value: Equatable {}

/// How much a subscription holds for its consumer. Beyond either limit the oldest messages are dropped, and the
/// consumer gets ``MessageEvent/missed(count:)`` in their place. The newest message is always kept.
public struct MessageBuffer: Hashable, Sendable {
  /// The number of messages; at least 1.
  public var messages: Int
  /// The size of the encoded messages and their channels' names; at least 1.
  public var bytes: Int

  /// A buffer with these limits.
  public init(messages: Int = 10_000, bytes: Int = 16 << 20) { (self.messages, self.bytes) = (messages, bytes) }
}

/// The messages of channels, in the order in which the leader has committed them. See <doc:Messages>.
///
/// The sequence never throws. It ends when its task is cancelled, after ``cancel()``, and after the last committed
/// message when the node stops. Releasing it unsubscribes, too; until then it keeps its node alive. If several tasks
/// iterate over one subscription, each element goes to one of them.
public struct MessageSubscription<Value: Decodable>: AsyncSequence, Sendable {
  /// Messages, and notices of those that cannot be delivered.
  public typealias Element = MessageEvent<Value>
  /// Problems are elements, so that they do not end the loop.
  public typealias Failure = Never

  private let subscriber: Subscriber
  /// The simulated instance whose time passes while the consumer waits.
  var simulation: (any RecordHost)?

  package init(_ subscriber: Subscriber) { self.subscriber = subscriber }

  /// Unsubscribes, and discards the messages that have not been read.
  public func cancel() { subscriber.cancel() }

  /// All iterators share the subscription's buffer.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(subscriber: subscriber, simulation: simulation) }

  /// Delivers one element after the other.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let subscriber: Subscriber
    let simulation: (any RecordHost)?

    /// The next element; nil when the subscription has ended.
    public mutating func next() async -> MessageEvent<Value>? { event(await subscriber.next(driving: simulation)) }

    /// As ``next()``, isolated to the caller's actor.
    public mutating func next(isolation actor: isolated (any Actor)?) async -> MessageEvent<Value>? {
      event(await subscriber.next(driving: simulation))
    }

    private func event(_ item: MessageInbox.Item?) -> MessageEvent<Value>? {
      switch item {
      case nil: return nil
      case .gap(let count): return .missed(count: count)
      case .message(let payload, let name):
        let channel: Bytes = Bytes(name)
        do {
          return .message(try subscriber.coder.message(Value.self, in: Bytes(payload), from: channel), channel: channel)
        } catch {
          return .unreadable(error)
        }
      }
    }
  }
}

/// The consumer's end of an inbox. It unsubscribes when the program releases it.
package final class Subscriber: Sendable {
  let coder: any ValueCoder
  private let inbox: MessageInbox
  private let unsubscribe: @Sendable () -> Void

  /// - Parameter unsubscribe: may be called several times, on any thread, also under the node's lock
  package init(_ inbox: MessageInbox, coder: any ValueCoder, unsubscribe: @escaping @Sendable () -> Void = {}) {
    (self.inbox, self.coder, self.unsubscribe) = (inbox, coder, unsubscribe)
  }

  deinit { cancel() }

  func cancel() {
    inbox.end(keepsReady: false)
    unsubscribe()
  }

  /// A second of virtual time. After that, the simulation advances it only when another task writes.
  private static let simulatedRoundsMax: Int = 100

  /// - Parameter simulation: advances its virtual time while there is no message
  func next(driving simulation: (any RecordHost)?) async -> MessageInbox.Item? {
    if Task.isCancelled { cancel() }
    var round: Int = 0
    while true {
      // This comes first, as the last messages may arrive between the two questions.
      let isEnded: Bool = inbox.isEnded
      if let item: MessageInbox.Item = inbox.take() { return item }
      if isEnded { return nil }
      if let simulation, !Task.isCancelled {
        _ = try? await simulation.wait(for: nil, round: round < Self.simulatedRoundsMax ? round : .max)
        await Task.yield()
        round += 1
        continue
      }
      let signal: WakeSignal = WakeSignal()
      inbox.notify { signal.set() }
      await withTaskCancellationHandler {
        await signal.wait()
      } onCancel: {
        cancel()
      }
    }
  }
}
