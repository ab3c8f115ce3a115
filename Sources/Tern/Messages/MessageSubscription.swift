package import TernNode

/// An element of a ``MessageSubscription``: a message, or a notice of messages that could not be delivered.
public enum MessageEvent<Value> {
  /// A committed message, and the channel that it was published to.
  case message(Value, channel: Bytes)
  /// A message that could not be decoded as a `Value`. The error has the code ``TernError/Code/notConvertible``, and
  /// names the channel.
  case unreadable(TernError)
  /// Messages are missing at this point in the sequence. If the buffer overflowed, `count` is the number of dropped
  /// messages. After a full sync, or a failover without a quorum, `count` is nil: any number of messages may be
  /// missing, or none. A replaced leader that undoes its last writes also reports a gap.
  case missed(count: Int?)
}

extension MessageEvent: Sendable where Value: Sendable {}
extension MessageEvent: Equatable where Value: Equatable {}

/// The limits on the unread messages that a subscription holds for its consumer. Beyond either limit the oldest
/// messages are dropped, and the consumer gets ``MessageEvent/missed(count:)`` instead. The newest message is always
/// kept.
public struct MessageBuffer: Hashable, Sendable {
  /// The maximum number of buffered messages. It must be at least 1.
  public var messages: Int
  /// The maximum total size of the encoded messages and their channels' names, in bytes. It must be at least 1.
  public var bytes: Int

  /// Creates the limits of a buffer. The defaults are 10,000 messages and 16 MiB.
  public init(messages: Int = 10_000, bytes: Int = 16 << 20) { (self.messages, self.bytes) = (messages, bytes) }
}

/// An asynchronous sequence of the messages on one or more channels, in the order in which the leader committed them.
/// See <doc:Messages>.
///
/// The sequence never throws. It ends when its task is cancelled, after ``cancel()``, and after the last committed
/// message when the node stops. Releasing it unsubscribes, too; until then it keeps its node alive. If several tasks
/// iterate over one subscription, each element goes to one of them.
public struct MessageSubscription<Value: Decodable>: AsyncSequence, Sendable {
  /// The type of the sequence's elements: messages, and notices of messages that could not be delivered.
  public typealias Element = MessageEvent<Value>
  /// The sequence never throws. It reports problems as elements, so that they do not end the consumer's loop.
  public typealias Failure = Never

  private let subscriber: Subscriber
  /// The simulated instance whose time passes while the consumer waits.
  var simulation: (any RecordHost)?

  package init(_ subscriber: Subscriber) { self.subscriber = subscriber }

  /// Unsubscribes, and discards the messages that have not been read.
  public func cancel() { subscriber.cancel() }

  /// Creates an iterator over the messages. All iterators share the subscription's buffer, so each element goes to only
  /// one of them.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(subscriber: subscriber, simulation: simulation) }

  /// An iterator that delivers the elements of a subscription one at a time.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let subscriber: Subscriber
    let simulation: (any RecordHost)?

    /// Waits for the next element and returns it. Returns nil after the subscription has ended.
    public mutating func next() async -> MessageEvent<Value>? { event(await subscriber.next(driving: simulation)) }

    /// Waits for the next element and returns it, isolated to the caller's actor. Returns nil after the subscription
    /// has ended.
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
