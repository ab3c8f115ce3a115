internal import TernEngine

/// Requests that are longer than a read.
///
/// A long value is copied twice: by the system into `pending`, and by its command into the keyspace. The second copy is
/// cheap as long as `pending` is in the processor's cache. So the connections of a loop share one buffer for requests
/// that arrive whole, and a pipeline of them is read and executed one by one.
extension ClientConnection {
  /// The most that is read at once, so that one client does not delay the others.
  private static let restBytesMax = 2 << 20
  /// Read after the end of a long request, to learn the length of the next one without another system call.
  private static let lookaheadBytes: Int = 256
  /// Longer requests do not fit into the cache anyway.
  private static let sharedBytes: ClosedRange<Int> = 32 << 10...256 << 10

  /// Executes the pending requests, and reads the rest of long ones from the socket. The next read reports an end or an
  /// error of the connection.
  func readAndConsume(_ session: Session, began: Int64? = nil) {
    var left: Int = Self.restBytesMax
    var isMoreToRead: Bool
    repeat {
      let isWhole: Bool = readRest(&left)
      consumePending(session, began: began)
      isMoreToRead = isWhole && hasPending && !isYielding && left > Self.restBytesMax / 2
    } while isMoreToRead
  }

  /// Returns whether this has completed a request.
  private func readRest(_ left: inout Int) -> Bool {
    guard !isClosing, !isBlocked, isOpen, neededBytes - pending.count >= Self.readBytes else { return false }
    let wanted: Int = neededBytes + Self.lookaheadBytes
    while left > 0, pending.count < neededBytes, pending.count <= host.limits.queryBytes {
      let count: Int = min(wanted - pending.count, left)
      var read = 0
      let hasRoom = pending.append(atMost: count, announced: wanted) { room in
        read = max(0, take(room, count))
        return read
      }
      if !hasRoom { isClosing = true }
      guard read > 0 else { return false }
      left -= read
    }
    return pending.count >= neededBytes
  }

  /// Takes the loop's buffer for the request that begins now, if that is long. `pending` is empty.
  func borrowSharedInput() {
    guard Self.sharedBytes.contains(neededBytes), loop.sharedInput.capacity > 0 else { return }
    pending.shrink()
    swap(&pending, &loop.sharedInput)
  }

  /// Leaves the buffer to the next connection that needs it. `pending` is empty.
  func shareInput() {
    guard Self.sharedBytes.contains(pending.capacity) else { return }
    loop.sharedInput.shrink()
    swap(&pending, &loop.sharedInput)
  }
}
