internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Keeps the writes of an optional module from replicas that may lack it. Such a replica would skip them, and still
/// acknowledge them.
///
/// Tern names its modules in the handshake. Redis does not, and Redis Stack has the same handshake as a Redis without
/// modules. So a Redis proves that it has a module by loading an RDB with the module's data. Otherwise it refuses that
/// RDB, and names the module itself.
///
///     event                            Tern without the module   Redis without a proof
///     a write of the module            is disconnected           is disconnected; during a full sync, at its end
///     PSYNC from before such a write   gets a full sync          gets a full sync
///     PSYNC while the data need it     is refused                gets the RDB, which is its proof
///
/// While a voter without the module is connected, the leader refuses the write instead. So a rolling upgrade cannot
/// cost the quorum.
final class ModulePeers: NodePart {
  /// One bit for each module, by its position.
  typealias Mask = UInt64

  /// A replica that may lack modules.
  private struct Peer {
    let id: Int
    let name: String
    let isTern: Bool
    var unproven: Mask
    /// The modules that were written since its full sync began; nil without one.
    var missed: Mask?
  }

  /// Values are not counted by type. So the data count as having some for this long after the last sign, which spares a
  /// replica that would refuse them a full sync each second.
  private static let presenceMilliseconds: Int64 = 30_000

  private let modules: [Module]
  private var peers: [Peer] = []
  /// The modules that were written since the last PSYNC of a peer.
  private var written: Mask = 0
  /// For each module: the log has none of its writes after `offset`, apart from `written`; and when its data were last
  /// seen.
  private var uses: [(offset: Int64, seenAt: Int64)]
  /// By the name of a Redis: the modules that it has if it has loaded the RDB of this offset.
  private var proofs: [String: (modules: Mask, offset: Int64)] = [:]
  /// When each refusal of a replica was last logged.
  private var refusedAt: [String: Int64] = [:]

  init(_ modules: [Module], _ engine: Engine, _ effects: EffectList) {
    self.modules = modules
    uses = modules.map { _ in (-1, .min / 2) }
    super.init(engine, effects)
  }

  private func mask(where isIncluded: (Int) -> Bool) -> Mask {
    modules.indices.reduce(0) { isIncluded($1) ? $0 | 1 << $1 : $0 }
  }

  private func names(_ mask: Mask) -> String {
    "the module "
      + modules.indices.filter { mask >> $0 & 1 == 1 }.map { "'\(modules[$0].name)'" }.joined(separator: " and ")
  }

  // MARK: writes

  /// The commands of the modules. Those that write report to their node, so that other commands pay nothing.
  static func guarded(_ modules: NodeModules) -> [CommandSpec] {
    func guarded(_ spec: CommandSpec) -> CommandSpec {
      var changed: CommandSpec = spec
      changed.subcommands = spec.subcommands.map(guarded)
      guard spec.flags.contains(.write), let number = modules.all.firstIndex(where: { $0 == spec.module }) else {
        return changed
      }
      changed.handler = { [handler = spec.handler] call throws(CommandError) in
        try call.node.modulePeers.write(number, call, handler)
      }
      return changed
    }
    return modules.commands.map(guarded)
  }

  /// Runs RESTORE, whose payload may have the type of a module.
  func restore(_ call: Call, _ handler: (Call) throws(CommandError) -> Void) throws(CommandError) {
    // The type of module values, and the mark of a length of 64 bits.
    guard call[3].count > 10, call[3].buffer.starts(with: [7, 0x81]) else { return try handler(call) }
    let id: UInt64 = UInt64(bigEndian: call[3].buffer.loadUnaligned(fromByteOffset: 2, as: UInt64.self))
    guard let number = modules.firstIndex(where: { $0.types.contains { $0.id == id } }) else {
      return try handler(call)
    }
    try write(number, call, handler)
  }

  private func write(_ number: Int, _ call: Call, _ handler: (Call) throws(CommandError) -> Void) throws(CommandError) {
    let (bit, before): (Mask, Int64) = (1 << number, engine.dirty)
    if !peers.isEmpty { try refuseForVoter(bit, call.node) }
    defer { if engine.dirty != before { noteWrite(number, call.node) } }
    try handler(call)
  }

  private func refuseForVoter(_ bit: Mask, _ node: NodeCore) throws(CommandError) {
    guard node.leads, let quorum = node.quorum else { return }
    for peer in peers where peer.isTern && peer.unproven & bit != 0 {
      guard let member = quorum.leadership.members[peer.id], quorum.machine?.membership.names.contains(member) == true
      else { continue }
      throw CommandError(
        "ERR the member at \(peer.name) does not have \(names(bit)): upgrade it, or add the module, before you use it")
    }
  }

  private func noteWrite(_ number: Int, _ node: NodeCore) {
    let bit: Mask = 1 << number
    written |= bit
    uses[number].seenAt = steadyTime
    for i in peers.indices.reversed() where peers[i].unproven & bit != 0 {
      // Its RDB may yet be the proof. Under steady writes, no other one could be completed.
      if !peers[i].isTern, let missed = peers[i].missed {
        peers[i].missed = missed | bit
      } else {
        drop(at: i, for: bit, node)
      }
    }
  }

  private func drop(at index: Int, for lacking: Mask, _ node: NodeCore) {
    let peer: Peer = peers.remove(at: index)
    let reason: String =
      peer.isTern
      ? "it does not have \(names(lacking)), which a write has used"
      : """
      a write has used \(names(lacking)), which it may not have. It needs a full sync, and refuses that if it \
      lacks the module
      """
    log(.warning, "Replica \(peer.name) is disconnected: \(reason).")
    node.perform(node.downstream.drop(peer.id, now: steadyTime))
  }

  // MARK: replicas

  /// Checks a connection that asks for a sync. Returns whether it may continue from `offset`.
  ///
  /// - Parameter offset: the end of the log that it has; negative for none
  func admit(_ session: Session, offset: Int64, _ downstream: DownstreamMachine) throws(CommandError) -> Bool {
    let id: Int = Int(session.id)
    guard downstream.replica(id) == nil, downstream.isServer(id) else { return true }
    let (name, isTern): (String, Bool) = (
      downstream.candidateName(id, address: session.peerHost), downstream.isTern(id)
    )
    if isTern || offset < proofs[name]?.offset ?? 0 { proofs[name] = nil }
    let unproven: Mask = mask { !downstream.hasModule(modules[$0].name, id) } & ~(proofs[name]?.modules ?? 0)
    forget(session)
    guard unproven != 0 else { return true }
    for i in uses.indices {
      uses[i].offset = written >> i & 1 == 1 ? engine.log.endOffset : min(uses[i].offset, engine.log.endOffset)
    }
    written = 0
    let needed: Mask = unproven & mask(where: isPresent)
    if isTern, needed != 0 {
      let reason: String = "does not have \(names(needed)), which the data need: upgrade it, or add the module"
      refusedAt = refusedAt.filter { steadyTime - $0.value < Self.presenceMilliseconds }
      if refusedAt[name] == nil {
        log(.warning, "Replica \(name) is refused: it \(reason).")
        refusedAt[name] = steadyTime
      }
      // With this code, a replica keeps its data and asks again.
      throw CommandError("NOMASTERLINK the replica at \(name) \(reason)")
    }
    peers.append(Peer(id: id, name: name, isTern: isTern, unproven: unproven))
    return unproven & mask { offset < uses[$0].offset } == 0
  }

  /// An earlier release of Tern would skip definitions in a full sync, so the answer for those must be exact.
  private func isPresent(_ number: Int) -> Bool {
    !modules[number].types.isEmpty && steadyTime - uses[number].seenAt < Self.presenceMilliseconds
      || modules[number].definitions?.items(of: engine.derived.followers).isEmpty == false
  }

  func noteFullSync(of session: Session) {
    guard let index = peers.firstIndex(where: { $0.id == session.id }) else { return }
    peers[index].missed = 0
  }

  /// The transfer of an RDB has ended.
  ///
  /// - Parameter contents: nil if nothing was sent
  func noteTransfer(to session: Session, _ contents: RDBEncoder?, isComplete: Bool, _ node: NodeCore) {
    guard let index = peers.firstIndex(where: { $0.id == session.id }) else { return }
    let (peer, sent): (Peer, Mask) = (peers[index], mask { contents?.hasData(of: modules[$0]) == true })
    for i in uses.indices where sent >> i & 1 == 1 { uses[i].seenAt = steadyTime }
    if peer.unproven & sent != 0 {
      log(
        .notice,
        "The RDB for replica \(peer.name) needs \(names(peer.unproven & sent)). A replica without that refuses it.")
    }
    guard isComplete, !peer.isTern else { return }
    (peers[index].unproven, peers[index].missed) = (peer.unproven & ~sent, nil)
    if proofs.count >= 1000 { proofs = [:] }
    proofs[peer.name] = (~peers[index].unproven, contents?.logOffset ?? .max)
    if let missed = peer.missed, missed & ~sent != 0 { drop(at: index, for: missed & ~sent, node) }
  }

  func forget(_ session: Session) { if !peers.isEmpty { peers.removeAll { $0.id == session.id } } }
}
