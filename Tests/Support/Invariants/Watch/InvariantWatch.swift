import Synchronization
import TernQuorum
import Testing

/// A broken machine may violate an invariant at each event.
private let reported: Mutex<Set<String>> = Mutex([])

/// Makes each violated invariant an issue of the current test, or of the run if it happens on a node's own thread.
/// Start.c calls it.
@_cdecl("tern_watch_invariants")
public func watchInvariants() {
  Invariants.observeProcess { what in
    let key: String = "\(Test.current?.id.description ?? "") \(what)"
    if reported.withLock({ $0.insert(key).inserted }) { Issue.record("the invariant \"\(what)\" does not hold") }
  }
}
