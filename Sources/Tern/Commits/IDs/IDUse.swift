internal import TernEngine
internal import TernReplication

/// Asks the leader for consecutive ids of a counter.
struct IDRequest: Equatable {
  let counter: Bytes
  var count: Int
}

/// Ids of one counter that an entry writes. Their source decides how `Sequences` checks them.
struct IDUse {
  enum Source: Equatable {
    /// The program has named the id itself. It only raises the counter.
    case program
    /// The leader with this `Sequences.term` has answered an `IDRequest`.
    case grant(term: Int)
    /// They follow a copy of the counter that may be out of date, so they must still be above the leader's counter.
    case guess
    /// A follower has chosen them under its read lease, `step` apart. They only have to be unused.
    case lease(step: Int)
    /// The leader has chosen the id for its own insert. A later leader checks it as a guess, since this one may
    /// already have been deposed.
    case leader
  }

  let counter: Bytes
  let first: Int
  /// The counter rises to this.
  var last: Int
  let source: Source

  init(counter: Bytes, first: Int? = nil, last: Int, source: Source = .program) {
    self.counter = counter
    self.first = first ?? last
    self.last = last
    self.source = source
  }

  var step: Int { if case .lease(let step) = source { step } else { 1 } }

  /// Whether another call may have the same ids, so that only a `Referee` may apply the entry.
  var needsCheck: Bool {
    switch source {
    case .program, .grant: false
    case .guess, .lease, .leader: true
    }
  }

  /// Whether the ids may be below the leader's counter, among its `SkippedIDs`.
  var mayBeBelowCounter: Bool { needsCheck && source != .guess }
}

// Packed, a use is its counter, its last id, an optional grant (first id and term), and an optional first guess. A use
// under a lease sets both, and stores its step in place of the term, which is otherwise a hash. So a leader of 0.6.0
// sees the grant of another leader, and checks the ids as a guess.

extension PackedWriter {
  mutating func add(_ use: IDUse) {
    add(use.counter.array)
    add(use.last)
    let term: Int? =
      switch use.source {
      case .grant(let term), .lease(step: let term): term
      case .program, .guess, .leader: nil
      }
    add(optional: term == nil ? nil : Int64(use.first))
    if let term { add(term) }
    add(optional: use.needsCheck ? Int64(use.first) : nil)
  }
}

extension PackedReader {
  /// Reads one packed use. A member of 0.6.0 may have put a grant and a guess into it.
  mutating func readIDUse(into uses: inout [IDUse]) throws(CommandError) {
    let counter: Bytes = try bytes()
    let last: Int = try integer()
    let grant: (first: Int, term: Int)? = try flag() ? (integer(), integer()) : nil
    let guess: Int? = try flag() ? integer() : nil
    func add(_ source: IDUse.Source, first: Int) {
      uses.append(IDUse(counter: counter, first: first, last: last, source: source))
    }
    if let grant, grant.first == guess, 1...IDClass.modulusMax ~= grant.term {
      guard 0 < grant.first, grant.first <= last, (last - grant.first) % grant.term == 0 else { throw malformed }
      return add(.lease(step: grant.term), first: grant.first)
    }
    if let grant { add(.grant(term: grant.term), first: grant.first) }
    if let guess { add(.guess, first: guess) }
    if grant == nil, guess == nil { add(.program, first: last) }
  }
}
