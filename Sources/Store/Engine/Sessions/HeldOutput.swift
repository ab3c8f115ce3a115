/// Output of a session that must wait until the log is as durable as promised. Most sessions never need it.
///
/// The order is: `ready`, which can be sent, then the parts, each with its own offset, and finally the session's reply
/// buffer while there are parts. Parts are released one by one, so that a client that sends requests without pause gets
/// its replies.
package final class HeldOutput {
  /// The output of one time slice, which is one hold of the node's lock by the session.
  package final class Part {
    package fileprivate(set) var bytes: [UInt8]
    /// The part can be sent when the log up to this offset is durable.
    package fileprivate(set) var offset: Int64
    /// Messages and invalidations caused by others, without replies.
    package let isPush: Bool
    /// The error for its replies, if the usual one would not be true of them.
    package var failure: String?
    fileprivate var isOver = false
    /// It waits only for the parts before it, and never fails.
    fileprivate var isFinal: Bool { offset == .min }

    fileprivate init(_ bytes: [UInt8], offset: Int64, isPush: Bool) {
      self.bytes = bytes
      self.offset = offset
      self.isPush = isPush
    }
  }

  private var ready: [UInt8] = []
  private var parts: [Part] = []
  private var first = 0
  /// The size of all parts, without `ready`.
  package private(set) var waitingBytes = 0
  /// The connection closes after this output.
  package var closesAfterwards = false
  /// The number of files that are being written for commands of this session. Its output waits for them.
  package var filesAwaited = 0
  package var awaitsFile: Bool { filesAwaited > 0 }

  package init() {}

  package var isWaiting: Bool { first < parts.count }
  package var isEmpty: Bool { !isWaiting && ready.isEmpty }

  package func add(_ bytes: UnsafeRawBufferPointer, offset: Int64, isPush: Bool) -> Part {
    let part = Part(Array(bytes), offset: offset, isPush: isPush)
    parts.append(part)
    waitingBytes += bytes.count
    return part
  }

  /// Appends output that need not wait itself, but must follow output that does. It stays as it is if that output
  /// fails.
  package func follow(_ bytes: UnsafeRawBufferPointer) {
    guard isWaiting || awaitsFile else { return ready.append(contentsOf: bytes) }
    guard isWaiting, let last = parts.last, last.isFinal else {
      _ = add(bytes, offset: .min, isPush: false)
      return
    }
    last.bytes.append(contentsOf: bytes)
    waitingBytes += bytes.count
  }

  /// From now on, the part waits only for those before it.
  package func settle(_ part: Part) { part.offset = .min }

  /// Releases everything up to `offset`. Returns whether there is any output.
  package func release(upTo offset: Int64) -> Bool {
    guard !awaitsFile else { return !ready.isEmpty }
    while first < parts.count, parts[first].isOver || parts[first].offset <= offset {
      ready.append(contentsOf: parts[first].bytes)
      waitingBytes -= parts[first].bytes.count
      parts[first].isOver = true
      parts[first].bytes = []
      first += 1
    }
    if first == parts.count {
      parts.removeAll(keepingCapacity: true)
      first = 0
    } else if first > 64 {
      parts.removeFirst(first)
      first = 0
    }
    return !ready.isEmpty
  }

  /// Replaces the replies of `part` with errors, which can be sent at once. Pushes between them continue to wait.
  package func fail(_ part: Part, _ line: String) {
    guard !part.isOver, !part.isPush else { return }
    // Earlier replies may be waiting for pushes. The errors must not overtake them.
    for earlier in parts[first...].prefix(while: { $0 !== part }) where earlier.isFinal {
      ready.append(contentsOf: earlier.bytes)
      waitingBytes -= earlier.bytes.count
      earlier.bytes = []
    }
    var pushes: [UInt8] = []
    let error = Array("-\(part.failure ?? line)\r\n".utf8)
    part.bytes.withUnsafeBytes { bytes in
      var at = 0
      while at < bytes.count, let end = ReplyScan.end(of: bytes, from: at) {
        if bytes[at] == UInt8(ascii: ">") {
          pushes.append(contentsOf: bytes[at..<end])
        } else {
          ready.append(contentsOf: error)
        }
        at = end
      }
    }
    waitingBytes += pushes.count - part.bytes.count
    part.bytes = pushes
    if pushes.isEmpty { part.isOver = true }
  }

  /// Removes and returns the output that can be sent.
  package func takeReady() -> [UInt8] {
    defer { ready = [] }
    return ready
  }
}

/// Finds the end of a reply without parsing its values.
package enum ReplyScan {
  /// nil if the reply is incomplete.
  package static func end(of bytes: UnsafeRawBufferPointer, from start: Int) -> Int? {
    var at = start
    var missing = 1
    while missing > 0 {
      guard at < bytes.count else { return nil }
      let type = bytes[at]
      var end = at + 1
      while end < bytes.count, bytes[end] != 10 { end += 1 }
      guard end < bytes.count else { return nil }
      let line = bytes[(at + 1)..<max(at + 1, end - 1)]
      at = end + 1
      missing -= 1
      switch type {
      case UInt8(ascii: "$"), UInt8(ascii: "="), UInt8(ascii: "!"):
        guard let count = Decimal.parse(Array(line)), count >= 0 else { continue }
        guard count <= bytes.count else { return nil }
        at += Int(count) + 2
        if at > bytes.count { return nil }
      case UInt8(ascii: "*"), UInt8(ascii: "~"), UInt8(ascii: ">"):
        if let count = Decimal.parse(Array(line)), count > 0 { missing += Int(min(count, 1 << 32)) }
      case UInt8(ascii: "%"):
        if let count = Decimal.parse(Array(line)), count > 0 { missing += Int(min(count, 1 << 32)) * 2 }
      case UInt8(ascii: "|"):
        // An attribute precedes its value.
        if let count = Decimal.parse(Array(line)), count >= 0 { missing += Int(min(count, 1 << 32)) * 2 + 1 }
      default: break
      }
    }
    return at
  }
}

extension Session {
  /// Since `forgetCommands`, the session has executed a command whose reply depends on the data.
  package var hasTouchedData: Bool {
    hot.pointee.commandFlags & (CommandFlags.touchesData.rawValue | CommandFlags.mayReplicate.rawValue) != 0
  }
  /// The same for a command that may have written.
  package var mayHaveWritten: Bool {
    hot.pointee.commandFlags & (CommandFlags.write.rawValue | CommandFlags.mayReplicate.rawValue) != 0
  }
  /// Unlike `mayHaveWritten`, this leaves out commands that only reach the log, such as PUBLISH. A script counts if it
  /// has called a write.
  package var hasRunWrite: Bool { hot.pointee.commandFlags & CommandFlags.write.rawValue != 0 }
  /// None of those commands can have changed the data or the server.
  package var hasOnlyRead: Bool { !mayHaveWritten && hot.pointee.commandFlags & CommandFlags.admin.rawValue == 0 }
  /// One of those commands was a read of data.
  package var hasRunRead: Bool { hot.pointee.commandFlags & CommandFlags.readonly.rawValue != 0 }
  package func forgetCommands() { hot.pointee.commandFlags = 0 }
  /// CLIENT DURABILITY async: replies are not held.
  package var isAsynchronous: Bool {
    get { hot.pointee.isAsynchronous }
    set { hot.pointee.isAsynchronous = newValue }
  }
}
