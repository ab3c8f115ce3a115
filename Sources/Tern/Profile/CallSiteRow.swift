internal import Synchronization

/// The figures of one kind of call at one call site. Threads count in different lanes, so that they rarely share a
/// cache line.
final class CallSiteRow: @unchecked Sendable {
  private static var laneBits: Int { 4 }
  private static var laneWords: Int { 16 }
  private static var wordCount: Int { laneWords << laneBits }

  let key: CallSiteTable.Key
  /// `Shop/Orders.swift:12`
  let site: String
  let kind: CallKind?
  /// A collection or a command; empty for a closure.
  let subject: String
  /// The finding of the costliest query so far.
  let finding: Mutex<QueryFinding?> = Mutex(nil)
  /// A query of this cost replaces the finding.
  let nextFindingCost: Atomic<Int> = Atomic(0)
  private let lanes: UnsafeMutablePointer<Atomic<Int>>
  private weak var profile: CallProfile?

  init(_ key: CallSiteTable.Key, site: String, kind: CallKind?, subject: String, in profile: CallProfile) {
    self.key = key
    self.site = site
    self.kind = kind
    self.subject = subject
    self.profile = profile
    lanes = UnsafeMutableRawPointer.allocate(byteCount: Self.wordCount * 8, alignment: Self.laneWords * 8)
      .bindMemory(to: Atomic<Int>.self, capacity: Self.wordCount)
    for word in 0..<Self.wordCount { (lanes + word).initialize(to: Atomic(0)) }
  }

  deinit { lanes.deallocate() }

  /// `query ticket`
  var call: String { (kind.map { "\($0)" } ?? "any") + (subject.isEmpty ? "" : " " + subject) }

  @inline(__always)
  func lane(of thread: UInt) -> CallSiteHandle {
    let lane = Int(truncatingIfNeeded: (UInt64(thread) &* 0x9E37_79B9_7F4A_7C15) >> (64 - Self.laneBits))
    return CallSiteHandle(row: .passUnretained(self), counters: lanes + lane &* Self.laneWords)
  }

  func total(_ counter: CallSiteHandle.Counter) -> Int {
    stride(from: counter.rawValue, to: Self.wordCount, by: Self.laneWords).reduce(0) { total, word in
      let value: Int = lanes[word].load(ordering: .relaxed)
      return counter == .slowest ? max(total, value) : total &+ value
    }
  }

  func reset() {
    for word in 0..<Self.wordCount { lanes[word].store(0, ordering: .relaxed) }
    finding.withLock { finding in
      finding = nil
      nextFindingCost.store(0, ordering: .relaxed)
    }
  }

  func reportSlowRun(_ nanoseconds: Int) { profile?.report(self, ranFor: Int64(nanoseconds)) }
}
