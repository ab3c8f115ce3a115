internal import CTernSystem

/// The events that a descriptor is ready for, or monitored for. The values are those of `CTernSystem`.
@usableFromInline
package struct Readiness: OptionSet, Hashable, Sendable {
  @usableFromInline package let rawValue: UInt32
  @inlinable package init(rawValue: UInt32) { self.rawValue = rawValue }
  @inlinable package static var reading: Readiness { Readiness(rawValue: 1) }
  @inlinable package static var writing: Readiness { Readiness(rawValue: 4) }
}

/// Has the layout of `tern_ready`.
package struct ReadyDescriptor: Sendable {
  package let descriptor: Int32
  package let readiness: Readiness
}

/// Waits for descriptors. After an error or the end of a connection, a descriptor counts as ready for everything that
/// it is monitored for.
package protocol Poller: AnyObject {
  /// Changes the events for which `descriptor` is monitored. An empty set stops the monitoring. Returns 0 or the
  /// system's error.
  func setInterest(_ descriptor: Int32, for readiness: Readiness, insteadOf former: Readiness) -> Int32

  /// Waits until some descriptors are ready, or until the time has passed (-1: no limit). Returns the number of events
  /// in `ready`.
  func wait(milliseconds: Int32, _ ready: UnsafeMutableBufferPointer<ReadyDescriptor>) -> Int
}

/// epoll(7) or kqueue(2). The time of a pass depends on the ready sockets, not on all of them.
package final class KernelPoller: Poller {
  /// `TERN_POLLER=poll` is the way out if the kernel's mechanism misbehaves.
  private static let isDisabled: Bool = CurrentProcess.variable("TERN_POLLER") == "poll"

  /// The mechanism that event loops use.
  package static var name: String { isDisabled ? "poll" : String(cString: tern_poller_name()) }

  private let descriptor: Int32

  /// nil if it is disabled, or if the system has no more descriptors.
  package init?() {
    guard !Self.isDisabled, let descriptor: Int32 = try? checked(tern_poller()) else { return nil }
    self.descriptor = descriptor
  }

  deinit { Descriptor.close(descriptor) }

  package func setInterest(_ monitored: Int32, for readiness: Readiness, insteadOf former: Readiness) -> Int32 {
    -tern_poller_watch(descriptor, monitored, readiness.rawValue, former.rawValue)
  }

  package func wait(milliseconds: Int32, _ ready: UnsafeMutableBufferPointer<ReadyDescriptor>) -> Int {
    ready.withMemoryRebound(to: tern_ready.self) {
      Int(tern_poller_wait(descriptor, $0.baseAddress, Int32(clamping: $0.count), milliseconds))
    }
  }
}

/// poll(2), which every system has. The time of a pass grows with the number of connections.
package final class PollPoller: Poller {
  private var entries: [tern_watch] = []
  private var entryIndexes: [Int32: Int] = [:]
  /// Where the next search begins, so that later descriptors are served, too, if more are ready than fit into a result.
  private var first: Int = 0

  package init() {}

  package func setInterest(_ descriptor: Int32, for readiness: Readiness, insteadOf former: Readiness) -> Int32 {
    let entry: tern_watch = tern_watch(
      descriptor: descriptor, wanted: Int16(truncatingIfNeeded: readiness.rawValue), found: 0)
    switch (entryIndexes[descriptor], readiness.isEmpty) {
    case (nil, true): break
    case (nil, false):
      entryIndexes[descriptor] = entries.count
      entries.append(entry)
    case (let index?, false): entries[index] = entry
    case (let index?, true):
      entries.swapAt(index, entries.count - 1)
      entryIndexes[entries[index].descriptor] = index
      entryIndexes[entries.removeLast().descriptor] = nil
    }
    return 0
  }

  package func wait(milliseconds: Int32, _ ready: UnsafeMutableBufferPointer<ReadyDescriptor>) -> Int {
    guard tern_poll(&entries, entries.count, milliseconds) > 0 else { return 0 }
    var count: Int = 0
    for step in entries.indices {
      let index: Int = (first + step) % entries.count
      guard entries[index].found != 0 else { continue }
      if count == ready.count {
        first = index
        break
      }
      let readiness: Readiness = Readiness(rawValue: UInt32(truncatingIfNeeded: entries[index].found))
      ready[count] = ReadyDescriptor(descriptor: entries[index].descriptor, readiness: readiness)
      count += 1
    }
    return count
  }
}

/// A list of descriptors that are checked for input without waiting.
package struct InputCheck {
  private var entries: [tern_watch] = []

  package init(_ descriptors: [Int32] = []) { descriptors.forEach { append($0) } }

  package var indices: Range<Int> { entries.indices }

  package mutating func append(_ descriptor: Int32) {
    entries.append(tern_watch(descriptor: descriptor, wanted: Int16(TERN_READING), found: 0))
  }

  package mutating func check() { _ = tern_poll(&entries, entries.count, 0) }

  /// As of the last `check`.
  package func isReady(_ index: Int) -> Bool { entries[index].found != 0 }

  /// The system skips negative descriptors.
  package mutating func ignore(_ index: Int) { entries[index] = tern_watch(descriptor: -1, wanted: 0, found: 0) }
  package func isIgnored(_ index: Int) -> Bool { entries[index].descriptor < 0 }
}
