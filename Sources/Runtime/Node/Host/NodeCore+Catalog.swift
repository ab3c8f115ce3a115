package import TernEngine

/// Compares the program's types with the catalog in the data. It is used under the node's lock.
package protocol CatalogKeeping: AnyObject {
  /// Why the program must not use these data, as it would miss some of them; nil if it may.
  var conflict: String? { get }

  /// Follows the changes of the catalog and of the data, in a step of limited length. Call it outside of transactions.
  /// Returns whether there is more to do.
  @discardableResult
  func advance(in engine: Engine) -> Bool
  /// What the catalog lacks to describe the program's types. The caller must store it.
  func takeMissingLines(in engine: Engine) -> CatalogChange
  /// The encoded command that makes a leader on another node apply the change.
  func command(for change: CatalogChange) -> [UInt8]
}

/// Writes the program's types into the catalog when no write of the program has done so yet.
extension NodeCore {
  private static let offerMilliseconds: Int64 = 5000

  /// Whether other instances share these data, and may run another release of the program.
  package var hasPeers: Bool { quorum != nil || !status.isAlone }

  /// Called at each tick.
  func tickCatalog() {
    guard loading == nil, !engine.isExecutingTransaction else { return }
    engine.derived.checks.lookForCatalog(in: engine)
    program.catalog?.advance(in: engine)
    if isReplica {
      offerCatalogLines()
    } else if !safeStart.expectsReplicas {
      completeCatalog()
    }
  }

  /// Sends the missing lines to the leader, which may lack the types. It sends the same lines only once on a link,
  /// since the leader may be a server that does not take them.
  private func offerCatalogLines() {
    guard let keeper: any CatalogKeeping = program.catalog, let relay, relay.carriesProgram, isConnectedToPrimary,
      engine.database(0).checked.listedCount > 0
    else { return }
    let change: CatalogChange = keeper.takeMissingLines(in: engine)
    guard !change.isEmpty, program.offeredLines.map({ $0 != (streamLink, change) }) ?? true else { return }
    program.offeredLines = (streamLink, change)
    let commands = ForwardedCommands(keeper.command(for: change), count: 1)
    relay.begin(
      ProgramCall(.commands(commands), withinMilliseconds: Self.offerMilliseconds) { [weak self] outcome in
        if case .failure = outcome { self?.program.offeredLines = nil }
      })
  }

  /// Adds the missing lines if this node leads and can write. A node without data stays empty, because only then can it
  /// join a cluster, or take its data back from a replica.
  package func completeCatalog() {
    guard let keeper: any CatalogKeeping = program.catalog, !isReplica, loading == nil, engine.database(0).count > 0,
      !engine.isExecutingTransaction, safeStart.waitingReason == nil, quorum == nil || quorumRefusal == nil
    else { return }
    let change: CatalogChange = keeper.takeMissingLines(in: engine)
    guard !change.isEmpty else { return }
    try? transact(writes: true, isUndoable: false, needsMemory: false, now: now) { change.apply(in: $0) }
  }
}
