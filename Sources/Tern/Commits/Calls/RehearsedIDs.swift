internal import Synchronization

/// The ids that a follower's closure takes. It cannot ask the leader while it runs, so it uses those that its call has requested before, and
/// guesses any others from its own copy of the counter. If a guess is stale, the call requests as many as the run has needed.
final class RehearsedIDs {
  private let requests: [IDRequest]
  private var grants: [Bytes: ClosedRange<Int>] = [:]
  private var term: Int = 0
  // Of the last run.
  private(set) var uses: [IDUse] = []
  private(set) var needs: [IDRequest] = []
  /// What the next call will probably need. Skips over taken ids do not recur, and the counter of a partition differs between calls.
  private(set) var hints: [IDRequest] = []
  /// The highest guesses of the closures before it in its chain.
  private var earlierGuesses: [Bytes: Int] = [:]

  init(requesting requests: [IDRequest]) { self.requests = requests }

  var hasLargeRequest: Bool { requests.contains { $0.count > IDHints.spareIDsMax } }

  /// - Parameter last: the leader's answer to the requests
  func take(_ last: [Int], term: Int) {
    self.term = term
    for (request, last) in zip(requests, last) where last >= request.count { grants[request.counter] = last - request.count + 1...last }
  }

  func beginRun(after guesses: [Bytes: Int]) {
    earlierGuesses = guesses
    hints = []
    uses = []
    needs = []
  }

  /// See `Writer.newID`.
  func newID(from counter: Bytes, stored: Int, span: Int, _ next: (_ last: Int) -> Int?) -> Int? {
    Self.add(span, of: counter, to: &needs)
    if span == 1 { Self.add(1, of: counter, to: &hints) }
    let index: Int = use(of: counter)
    let granted: ClosedRange<Int>? = grants[counter]
    if let granted, let id: Int = next(max(uses[index].last, granted.lowerBound - 1)), id <= granted.upperBound {
      uses[index].granted = uses[index].granted ?? (id, term)
      uses[index].last = id
      return id
    }
    let taken: Int = max(stored, granted?.upperBound ?? .min, earlierGuesses[counter] ?? .min)
    guard let id: Int = next(max(uses[index].last, taken)) else { return nil }
    uses[index].guessed = uses[index].guessed ?? id
    uses[index].last = id
    return id
  }

  func raise(_ counter: Bytes, to id: Int) {
    let index: Int = use(of: counter)
    uses[index].last = max(uses[index].last, id)
  }

  private static func add(_ count: Int, of counter: Bytes, to requests: inout [IDRequest]) {
    if let known: Int = requests.firstIndex(where: { $0.counter == counter }) {
      requests[known].count += count
    } else {
      requests.append(IDRequest(counter: counter, count: count))
    }
  }

  private func use(of counter: Bytes) -> Int {
    if let index: Int = uses.firstIndex(where: { $0.counter == counter }) { return index }
    uses.append(IDUse(counter: counter, last: .min))
    return uses.count - 1
  }
}

/// The ids that closures request before their first run, because an earlier one at the same place in the program had a stale guess. Unused
/// ids are gaps, so a closure that meets no other writer keeps guessing.
final class IDHints: Sendable {
  struct Place: Hashable {
    let file: UInt
    let line: UInt

    init(_ site: CallSite) {
      file = site.file.hasPointerRepresentation ? UInt(bitPattern: site.file.utf8Start) : 0
      line = site.line
    }
  }

  private static let placesMax: Int = 1024
  private static let countersMax: Int = 8
  /// A hint up to this size stays even if calls need less.
  static let spareIDsMax: Int = 32

  private let known: Mutex<[Place: [IDRequest]]> = Mutex([:])

  func needs(at site: CallSite) -> [IDRequest]? { known.withLock { $0.isEmpty ? nil : $0[Place(site)] } }

  func note(_ needs: [IDRequest], at site: CallSite) {
    known.withLock { known in
      guard !needs.isEmpty, known.count < Self.placesMax else { return }
      let others: [IDRequest] = known[Place(site), default: []].filter { old in !needs.contains { $0.counter == old.counter } }
      known[Place(site)] = Array((needs + others).prefix(Self.countersMax))
    }
  }

  /// Halves the hints of which a call has used less than a quarter. Otherwise one large import would leave a gap at every later call.
  func shrink(to used: [IDRequest], at site: CallSite) {
    known.withLock { known in
      known[Place(site)] = known[Place(site)]?.map { hint in
        let count: Int = used.first { $0.counter == hint.counter }?.count ?? 0
        return hint.count > max(Self.spareIDsMax, 4 * count) ? IDRequest(counter: hint.counter, count: hint.count / 2) : hint
      }
    }
  }
}
