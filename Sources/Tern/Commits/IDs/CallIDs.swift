internal import TernNode
internal import TernReplication

/// Supplies new ids to one call whose code runs before the leader sees the write: an insert, or a closure on a
/// follower.
///
/// That code cannot wait for the leader. So it gets the first of these that is available: an id that the call already
/// owns, an id from the `IDChooser`, or a guess based on this instance's copy of the counter. If the leader refuses an
/// id, the call asks the leader for as many ids as the code's last run needed. Only the call's task uses this object.
final class CallIDs {
  /// The node on which the call's code runs. The reference is only valid during the hold of the node's lock in which
  /// `init` or `beginRun` set it.
  private unowned(unsafe) var core: NodeCore
  private let chooser: IDChooser
  /// The ids that the leader has granted to this call, or that the `IDChooser` has chosen for it. A rerun uses them
  /// again, so that it leaves no gap in the sequence.
  private var owned: [IDUse] = []
  /// The counters for which `IDChooser.closeCall` must be called when this call ends.
  private var openCounters: [Bytes] = []
  /// The call's latest request to the leader for ids. It is empty if the call has not asked for any.
  private var requests: [IDRequest] = []

  /// The ids that the last run has used.
  private(set) var uses: [IDUse] = []
  /// How many ids of each counter the last run has needed.
  private var needs: [IDRequest] = []
  /// Whether the last run has guessed an id although the leader recently refused a guess for the same counter. Asking
  /// for the ids is then cheaper than sending a write that will probably be refused.
  private(set) var expectsRefusal: Bool = false
  /// For each counter, the highest id guessed by the uncommitted closures whose writes the last run builds on.
  private var earlierGuesses: [Bytes: Int] = [:]
  /// When the call last took an id, in milliseconds of the steady clock.
  private var takenAt: Int64 = 0

  init(on core: NodeCore) {
    self.core = core
    chooser = CommitMemory.of(core).idChooser
  }

  deinit { for counter in openCounters { chooser.closeCall(of: counter) } }

  // MARK: runs of the call's code

  /// Prepares for another run of the call's code. Ids that the `IDChooser` chose in the previous run are kept for
  /// reuse.
  func beginRun(on core: NodeCore, after guesses: [Bytes: Int]) {
    self.core = core
    earlierGuesses = guesses
    if !uses.isEmpty { owned += uses.filter { use in use.mayBeBelowCounter && !owned.contains { $0.covers(use) } } }
    uses = []
    needs = []
    expectsRefusal = false
  }

  /// Returns a new id for the current run, or nil if the counter is exhausted. `Writer.newID` explains `span` and
  /// `next`.
  ///
  /// - Parameter stored: the counter's value in this instance's data
  func newID(from counter: Bytes, stored: Int, span: Int, database: Int, next: (_ last: Int) -> Int?) -> Int? {
    if let known: Int = needs.firstIndex(where: { $0.counter == counter }) {
      needs[known].count += span
    } else {
      needs.append(IDRequest(counter: counter, count: span))
    }
    takenAt = core.steadyTime
    let previous: Int = uses.reduce(.min) { $1.counter == counter ? max($0, $1.last) : $0 }
    var highest: Int = previous
    for range in owned where range.counter == counter {
      if let id: Int = next(max(previous, range.first - 1)).flatMap(range.id(atLeast:)) {
        return add(id, of: counter, from: range.source)
      }
      highest = max(highest, range.last)
    }
    let mayUseChooser: Bool = span == 1 && database == 0
    if mayUseChooser, let ownClass: IDClass = core.claimIDClass() ?? plantedClass {
      let opensCall: Bool = !openCounters.contains(counter)
      if opensCall { openCounters.append(counter) }
      if let (id, step) = chooser.take(
        from: counter, stored: stored, above: highest, in: ownClass, opensCall: opensCall, now: takenAt)
      {
        return add(id, of: counter, from: core.leaderAddress == .here ? .leader : .lease(step: step))
      }
    }
    let mayAskInstead: Bool = span == 1 && requests.isEmpty
    if mayAskInstead, chooser.refusesGuesses(of: counter, now: takenAt) { expectsRefusal = true }
    return next(max(highest, stored, earlierGuesses[counter] ?? .min)).map { add($0, of: counter, from: .guess) }
  }

  private var plantedClass: IDClass? { ShortcutPlants.has(.choosesWithoutLease) ? .all : nil }

  /// Records an id that the program has supplied itself, so that the leader raises the counter to at least that id.
  func raise(_ counter: Bytes, to id: Int) { _ = add(id, of: counter, from: .program) }

  private func add(_ id: Int, of counter: Bytes, from source: IDUse.Source) -> Int {
    let new = IDUse(counter: counter, last: id, source: source)
    // For ids from the `IDChooser`, the leader marks every id of a use as taken, so an id only extends a use if it is
    // exactly `step` above its last id. For the other sources only the first and last id matter, so they always merge.
    if let index: Int = uses.lastIndex(where: { $0.counter == counter && $0.source == source }),
      !new.mayBeBelowCounter || id - uses[index].last == new.step
    {
      uses[index].last = max(uses[index].last, id)
    } else {
      uses.append(new)
    }
    return id
  }

  // MARK: the leader's answers

  /// Tells the `IDChooser` that the leader has refused the ids of the last run.
  func noteRefusal() {
    for use in uses where use.needsCheck { chooser.noteRefusal(of: use, chosenAt: takenAt) }
  }

  /// Discards the call's ids, and returns a request to the leader for as many ids as the last run needed. Returns nil
  /// if the run needed none.
  func makeRequest() -> CommitRequest? {
    requests = needs
    owned = []
    uses = []
    return needs.isEmpty ? nil : .send(CommitEntry(.ids(needs)))
  }

  /// Stores the ids that the leader has granted in answer to `makeRequest`, for use by the next run.
  ///
  /// - Parameter lastIDs: the highest granted id of each requested counter
  func take(_ lastIDs: [Int], term: Int) {
    for (request, last) in zip(requests, lastIDs) where last >= request.count {
      let first: Int = last - request.count + 1
      owned.append(IDUse(counter: request.counter, first: first, last: last, source: .grant(term: term)))
    }
  }
}

extension IDUse {
  fileprivate func covers(_ other: IDUse) -> Bool {
    counter == other.counter && source == other.source && first <= other.first && other.last <= last
  }

  /// Returns the lowest id of this use that is at least `least`, or nil if there is none.
  ///
  /// - Parameter least: the lower bound, which must not be below `first`
  fileprivate func id(atLeast least: Int) -> Int? { least <= last ? least + (last - least) % step : nil }
}
