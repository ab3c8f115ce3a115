import TernEngine
import TernNode
import TernSimulation

/// The time, the random numbers and the transcript of one trial.
final class Timeline: @unchecked Sendable {
  /// Milliseconds since 1970, on all machines.
  private(set) var now: Int64 = 1_700_000_000_000
  var random: SplitMix64
  private(set) var transcript: [String] = []
  /// A hash of all traffic, so that equal transcripts mean equal runs.
  private(set) var fingerprint: UInt64 = 0
  private var events: EventQueue<() -> Void> = EventQueue()

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  func after(_ milliseconds: Int64, _ body: @escaping () -> Void) { events.schedule(body, at: now + milliseconds) }

  func every(_ milliseconds: ClosedRange<Int64>, _ body: @escaping () -> Void) {
    after(pick(milliseconds)) { [self] in
      body()
      every(milliseconds, body)
    }
  }

  /// Returns whether the condition came true in time.
  @discardableResult
  func run(for milliseconds: Int64, until isDone: () -> Bool = { false }) -> Bool {
    let end: Int64 = now + milliseconds
    while !isDone(), let next = events.nextTime, next <= end, let (time, body) = events.next() {
      now = max(now, time)
      body()
    }
    return isDone()
  }

  /// Time that the present event takes.
  func spend(_ milliseconds: Int64) { now += milliseconds }

  /// Drops all events, whose closures hold the trial's objects.
  func end() { events = EventQueue() }

  func pick(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &random) }
  func pick<Element>(from elements: [Element]) -> Element { elements[.random(in: elements.indices, using: &random)] }
  func oneIn(_ count: Int64) -> Bool { pick(1...count) == 1 }

  func note(_ text: String) { transcript.append("\(now % 1_000_000) \(text)") }
  func record(_ bytes: [UInt8]) { fingerprint = fingerprint &* 31 &+ bytes.withUnsafeBytes { XXH3.hash($0) } }

  /// A node without files that claims to be Redis 7.4, whose hash fields can expire.
  func makeCore() -> NodeCore {
    var configuration: Configuration = Configuration()
    (configuration.savePoints, configuration.databases) = (SavePoints([]), 2)
    var identity: NodeCore.Identity = NodeCore.Identity(runID: "\(random.next())")
    identity.compatibleVersion = "7.4.0"
    return NodeCore(
      configuration: configuration, identity: identity, random: SplitMix64(seed: random.next()), now: now,
      monotonicNanoseconds: { [unowned self] in now * 1_000_000 })
  }
}

extension NodeCore {
  /// Runs commands as a new client, and returns their replies. There are fewer while writes are paused.
  @discardableResult
  func call(_ commands: [[[UInt8]]], now: Int64) -> [RESPValue] {
    let session: Session = engine.openSession(address: "writer", localAddress: "")
    defer { closeSession(session, now: now) }
    _ = commands.flatMap { RESPCommand.encode($0) }.withUnsafeBytes { receive(session, $0, now: now) }
    return session.takeReplies()
  }

  /// Visits the keys that have not expired, with a description of their values. The mirror's own keys are left out.
  func forEachValue(now: Int64, _ body: (_ name: [UInt8], _ database: Int, _ value: String) -> Void) {
    let snapshot: Snapshot = engine.takeSnapshot()
    defer { engine.release(snapshot) }
    snapshot.forEachValue(now: now, body)
  }
}

extension Snapshot {
  func forEachValue(now: Int64, _ body: (_ name: [UInt8], _ database: Int, _ value: String) -> Void) {
    for (database, tree) in databases.enumerated() {
      var walk: TableWalk = TableWalk(tree)
      while let entry = walk.next() {
        guard entry.expiry ?? .max > now, !entry.keyBytes.starts(with: "__tern:".utf8) else { continue }
        var parts: [String] = entry.type == .hash ? [] : ["\(entry.type) \(entry.valueDigest.prefix(6))"]
        if entry.type == .hash {
          entry.forEachField {
            if $2 ?? .max > now { parts.append("\(printable($0))=\(printable($1)) until \($2 ?? 0)") }
          }
        }
        if !parts.isEmpty { body(Array(entry.keyBytes), database, "\(parts.sorted()) until \(entry.expiry ?? 0)") }
      }
    }
  }
}

extension Session {
  func takeReplies() -> [RESPValue] {
    defer { reply.removeAll() }
    return RESPValue.all(in: reply.bytes)
  }
}

extension RESPValue {
  static func all(in bytes: some Sequence<UInt8>) -> [RESPValue] {
    var parser: RESPReplyParser = RESPReplyParser()
    parser.append(bytes)
    return Array(AnyIterator { try? parser.next() })
  }
}

func words(_ line: String) -> [[UInt8]] { line.utf8.split(separator: UInt8(ascii: " ")).map(Array.init) }
