internal import TernNode
internal import TernReplication

/// The new ids of one call whose code runs before the leader sees it: an insert, or a follower's closure.
///
/// The code cannot wait for the leader. So it tries, in this order: an id that the call already owns, one from the
/// `IDChooser`, and a guess from this instance's copy of the counter. If the leader refuses an id, the call requests as
/// many as its run has needed.
final class CallIDs {
  /// The node that runs the code. Only valid under its lock, after `beginRun`.
  private unowned(unsafe) var core: NodeCore
  private let chooser: IDChooser
  /// Granted and chosen ids stay valid, so a rerun leaves no gap.
  private var owned: [IDUse] = []
  /// The counters for which `IDChooser.closeCall` is due.
  private var openCounters: [Bytes] = []
  private var requests: [IDRequest] = []

  // The state of the last run.
  private(set) var uses: [IDUse] = []
  private var needs: [IDRequest] = []
  /// The run has guessed an id although the leader has lately refused one. A request is cheaper than another refusal.
  private(set) var expectsRefusal: Bool = false
  /// The highest guesses of the closures before it in its chain.
  private var earlierGuesses: [Bytes: Int] = [:]
  /// When the last id was chosen, in steady milliseconds.
  private var takenAt: Int64 = 0

  init(on core: NodeCore) {
    self.core = core
    chooser = CommitMemory.of(core).idChooser
  }

  deinit { for counter in openCounters { chooser.closeCall(of: counter) } }

  // MARK: runs

  func beginRun(on core: NodeCore, after guesses: [Bytes: Int]) {
    self.core = core
    earlierGuesses = guesses
    if !uses.isEmpty { owned += uses.filter { use in use.mayBeBelowCounter && !owned.contains { $0.covers(use) } } }
    uses = []
    needs = []
    expectsRefusal = false
  }

  /// See `Writer.newID`. Returns nil if there are no more ids.
  func newID(from counter: Bytes, stored: Int, span: Int, database: Int, _ next: (_ last: Int) -> Int?) -> Int? {
    if let known: Int = needs.firstIndex(where: { $0.counter == counter }) {
      needs[known].count += span
    } else {
      needs.append(IDRequest(counter: counter, count: span))
    }
    takenAt = core.steadyTime
    let previous: Int = uses.reduce(.min) { $1.counter == counter ? max($0, $1.last) : $0 }
    var highest: Int = previous
    for run in owned where run.counter == counter {
      if let id: Int = next(max(previous, run.first - 1)).flatMap(run.id(atLeast:)) {
        return add(id, of: counter, from: run.source)
      }
      highest = max(highest, run.last)
    }
    if span == 1, database == 0, let ownClass: IDClass = core.claimIDClass() ?? plantedClass {
      let opensCall: Bool = !openCounters.contains(counter)
      if opensCall { openCounters.append(counter) }
      if let (id, step) = chooser.take(
        from: counter, stored: stored, above: highest, in: ownClass, opensCall: opensCall, now: takenAt)
      {
        return add(id, of: counter, from: core.leaderPlace == .here ? .leader : .lease(step: step))
      }
    }
    if span == 1, requests.isEmpty, chooser.refusesGuesses(of: counter, now: takenAt) { expectsRefusal = true }
    return next(max(highest, stored, earlierGuesses[counter] ?? .min)).map { add($0, of: counter, from: .guess) }
  }

  private var plantedClass: IDClass? { ShortcutPlants.has(.choosesWithoutLease) ? .all : nil }

  /// The program has named an id itself.
  func raise(_ counter: Bytes, to id: Int) { _ = add(id, of: counter, from: .program) }

  private func add(_ id: Int, of counter: Bytes, from source: IDUse.Source) -> Int {
    let new = IDUse(counter: counter, last: id, source: source)
    // The leader marks each id of a use under a lease as taken, so only ids that are `step` apart are merged. Of the
    // other sources, only the first and the last id matter.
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

  func noteRefusal() {
    for use in uses where use.needsCheck { chooser.noteRefusal(of: use, chosenAt: takenAt) }
  }

  /// Asks for as many ids as the last run has needed; nil if it has needed none.
  func makeRequest() -> CommitRequest? {
    requests = needs
    owned = []
    uses = []
    return needs.isEmpty ? nil : .send(CommitEntry(.ids(needs)))
  }

  /// - Parameter lastIDs: the answer to `makeRequest`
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

  /// - Parameter least: not below `first`
  fileprivate func id(atLeast least: Int) -> Int? { least <= last ? least + (last - least) % step : nil }
}
