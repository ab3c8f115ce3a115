/// Messages to a thread, in order.
final class Mailbox<Message: Sendable>: @unchecked Sendable {
  /// The flag is set while there are messages.
  private let condition = FlagLock()
  private var messages: [Message] = []

  func post(_ message: Message) {
    condition.lock()
    messages.append(message)
    condition.unlock(setting: true)
  }

  /// Returns all messages.
  func take() -> [Message] {
    condition.lock()
    let taken = messages
    messages = []
    condition.unlock(setting: false)
    return taken
  }

  /// Waits for messages up to this time, or without limit (nil).
  func wait(milliseconds: Int64?) -> [Message] {
    if let milliseconds {
      guard condition.lockWhenSet(withinMilliseconds: Double(milliseconds)) else { return [] }
    } else {
      condition.lockWhenSet()
    }
    let taken = messages
    messages = []
    condition.unlock(setting: false)
    return taken
  }
}

/// The result of a task on another thread.
final class Outcome<Value: Sendable>: @unchecked Sendable {
  private let condition = FlagLock()
  private var value: Value?

  func set(_ value: Value) {
    condition.lock()
    self.value = value
    condition.unlock(setting: true)
  }

  /// nil before the result is available.
  var poll: Value? {
    condition.lock()
    defer { condition.unlock() }
    return value
  }

  func wait() -> Value {
    while true {
      condition.lockWhenSet()
      let value = value
      condition.unlock()
      if let value { return value }
    }
  }
}

/// Runs tasks one after the other on a thread. A stepped worker has no thread, and runs them in `step`.
final class Worker: @unchecked Sendable {
  private enum Message: Sendable {
    case run(@Sendable () -> Void)
    case end
  }

  private let mailbox: Mailbox<Message>
  private let thread: BackgroundThread?
  private var waiting: [@Sendable () -> Void] = []

  init?(isStepped: Bool = false, yields: Bool = false) {
    let mailbox = Mailbox<Message>()
    if isStepped {
      self.mailbox = mailbox
      thread = nil
      return
    }
    let thread = BackgroundThread(yields: yields) {
      while true {
        for message in mailbox.wait(milliseconds: nil) {
          switch message {
          case .run(let body): body()
          case .end: return
          }
        }
      }
    }
    guard let thread else { return nil }
    self.mailbox = mailbox
    self.thread = thread
  }

  func run(_ body: @escaping @Sendable () -> Void) {
    if thread == nil { waiting.append(body) } else { mailbox.post(.run(body)) }
  }

  /// For a stepped worker: runs the oldest task. Returns false if there is none.
  func step() -> Bool {
    guard !waiting.isEmpty else { return false }
    waiting.removeFirst()()
    return true
  }

  /// Call this before waiting for the result of a task, as a stepped worker would not run it otherwise.
  func settle() { while step() {} }

  /// Returns when all posted tasks are complete. Call this once, and post nothing afterwards.
  func end() {
    settle()
    mailbox.post(.end)
    thread?.join()
  }
}
