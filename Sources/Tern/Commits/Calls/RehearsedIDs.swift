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

  init(requesting requests: [IDRequest]) { self.requests = requests }

  /// - Parameter last: the leader's answer to the requests
  func take(_ last: [Int], term: Int) {
    self.term = term
    for (request, last) in zip(requests, last) where last >= request.count { grants[request.counter] = last - request.count + 1...last }
  }

  func beginRun() {
    uses = []
    needs = []
  }

  /// See `Writer.newID`.
  func newID(from counter: Bytes, stored: Int, span: Int, _ next: (_ last: Int) -> Int?) -> Int? {
    if let known: Int = needs.firstIndex(where: { $0.counter == counter }) {
      needs[known].count += span
    } else {
      needs.append(IDRequest(counter: counter, count: span))
    }
    let index: Int = use(of: counter)
    let granted: ClosedRange<Int>? = grants[counter]
    if let granted, let id: Int = next(max(uses[index].last, granted.lowerBound - 1)), id <= granted.upperBound {
      uses[index].granted = uses[index].granted ?? (id, term)
      uses[index].last = id
      return id
    }
    guard let id: Int = next(max(uses[index].last, stored, granted?.upperBound ?? .min)) else { return nil }
    uses[index].guessed = uses[index].guessed ?? id
    uses[index].last = id
    return id
  }

  func raise(_ counter: Bytes, to id: Int) {
    let index: Int = use(of: counter)
    uses[index].last = max(uses[index].last, id)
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
  private struct Place: Hashable {
    let file: UInt
    let line: UInt

    init(_ site: CallSite) {
      file = site.file.hasPointerRepresentation ? UInt(bitPattern: site.file.utf8Start) : 0
      line = site.line
    }
  }

  private static let placesMax: Int = 1024
  private static let countersMax: Int = 8
  private static let idsMax: Int = 32

  private let known: Mutex<[Place: [IDRequest]]> = Mutex([:])

  func needs(at site: CallSite) -> [IDRequest]? { known.withLock { $0.isEmpty ? nil : $0[Place(site)] } }

  func note(_ needs: [IDRequest], at site: CallSite) {
    let small: [IDRequest] = needs.filter { $0.count <= Self.idsMax }
    known.withLock { known in
      guard !small.isEmpty, known.count < Self.placesMax else { return }
      let others: [IDRequest] = known[Place(site), default: []].filter { old in !small.contains { $0.counter == old.counter } }
      known[Place(site)] = Array((small + others).prefix(Self.countersMax))
    }
  }
}
