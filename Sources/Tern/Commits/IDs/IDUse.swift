internal import TernEngine
internal import TernReplication

/// A request to the leader for `count` consecutive ids from a counter.
struct IDRequest: Equatable {
  let counter: Bytes
  var count: Int
}

/// A range of ids from one counter that a `CommitEntry` uses. Their source decides how the leader's `Sequences` checks
/// them.
struct IDUse {
  enum Source: Equatable {
    /// The program has supplied the id itself. The leader does not check it, and only raises the counter to it.
    case program
    /// A leader has granted the ids in answer to an `IDRequest`. `term` is the `Sequences.term` of that leadership.
    case grant(term: Int)
    /// The ids were guessed from a copy of the counter that may be stale. The leader only accepts them if they are
    /// still above its own counter.
    case guess
    /// A follower has chosen the ids, `step` apart, while it held a read lease. The leader accepts them if they are
    /// unused, even if they are below its counter.
    case lease(step: Int)
    /// The leader has chosen the id for an insert of its own. If the entry goes to a later leader, the id is checked as
    /// a guess, since the node that chose it may already have been deposed.
    case leader
  }

  let counter: Bytes
  let first: Int
  /// The highest id of the range. Applying the entry raises the counter to at least this value.
  var last: Int
  let source: Source

  init(counter: Bytes, first: Int? = nil, last: Int, source: Source = .program) {
    self.counter = counter
    self.first = first ?? last
    self.last = last
    self.source = source
  }

  /// The distance between neighbouring ids of the range.
  var step: Int { if case .lease(let step) = source { step } else { 1 } }

  /// Whether another call may have picked the same ids. If so, only a leader with a `Referee` may apply the entry.
  var needsCheck: Bool {
    switch source {
    case .program, .grant: false
    case .guess, .lease, .leader: true
    }
  }

  /// Whether the ids can be valid even if they are below the leader's counter, namely if they are among its
  /// `SkippedIDs`. This is true for ids from an `IDChooser`.
  var mayBeBelowCounter: Bool { needsCheck && source != .guess }
}

// The wire format of an `IDUse` is its counter, its last id, an optional grant (first id and term), and an optional
// first guessed id. Ids chosen under a read lease set both optional parts, and store their step in the field of the
// term. A real term is a hash, so the small step can be told from it.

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
  /// Reads one packed `IDUse` and appends it to `uses`. A grant and a guess that are packed together are appended as
  /// two uses.
  mutating func readIDUse(into uses: inout [IDUse]) throws(CommandError) {
    let counter: Bytes = try bytes()
    let last: Int = try integer()
    let grant: (first: Int, term: Int)? = try flag() ? (integer(), integer()) : nil
    let guess: Int? = try flag() ? integer() : nil
    func add(_ source: IDUse.Source, first: Int) {
      uses.append(IDUse(counter: counter, first: first, last: last, source: source))
    }
    if let grant {
      let isLease: Bool = grant.first == guess && 1...IDClass.modulusMax ~= grant.term
      if isLease {
        let step: Int = grant.term
        let isValidRange: Bool = 0 < grant.first && grant.first <= last
        guard isValidRange, (last - grant.first) % step == 0 else { throw malformed }
        return add(.lease(step: step), first: grant.first)
      }
      add(.grant(term: grant.term), first: grant.first)
    }
    if let guess { add(.guess, first: guess) }
    if grant == nil, guess == nil { add(.program, first: last) }
  }
}
