internal import TernFormats
internal import TernNode
import TernQuorum

/// Disks that fail for a while, damaged files, and the operator's reaction.
extension World {
  /// A spell in which one node's disk fails now and then.
  func failDisk(of node: SimulatedNode) {
    count(.failingDisk)
    noteFault("the disk of \(node.name) fails")
    node.beginSpell(faults.failingDiskShare)
    let (host, incarnation) = (node.host, node.incarnation)
    after(Int64.random(in: faults.failingDiskLength, using: &random)) { world in
      guard world.isAlive(host, incarnation) else { return }
      world.noteFault("the disk of \(node.name) works again")
      node.endSpell()
    }
  }

  /// From now on nothing more fits on the node's disk, also after a restart; or it does again.
  package func fillDisk(of node: SimulatedNode, _ isFull: Bool) {
    noteFault("the disk of \(node.name) \(isFull ? "is full" : "has room again")")
    node.fillDisk(isFull)
  }

  /// A majority of the members restarts without its volumes. The others must wait for them, however long it takes.
  func loseMajorityOfDisks() {
    guard let members = ledger.members, countingMemberships.count == 1 else { return }
    let counted: [SimulatedNode] = nodes.filter { members.names.contains($0.memberName ?? "") }
    guard counted.allSatisfy({ $0.isUp && !$0.isEnding && $0.remembers && $0.remembersWhenDown }) else { return }
    // The leader is among them: with it, the others could go on.
    let leader: SimulatedNode? = presentLeader?.node
    let order: [SimulatedNode] = counted.shuffled(using: &random)
    let lost: [SimulatedNode] = Array(
      (order.filter { $0 === leader } + order.filter { $0 !== leader }).prefix(members.copies))
    guard leader != nil, lost.count < counted.count else { return }
    count(.unmounted)
    let returnsIn: Int64 = Int64.random(in: 500...6_000, using: &random)
    for node in lost {
      crash(node.host)
      noteFault("the volume of \(node.name) is not mounted")
      let volume: SimulatedDisk = node.disk.unmount()
      node.isUnmounted = true
      restart(node.host)
      after(returnsIn) { world in
        world.crash(node.host)
        world.noteFault("the volume of \(node.name) is back")
        (node.disk, node.isUnmounted) = (volume, false)
        world.restart(node.host)
      }
    }
  }

  /// A node refuses to start, as its disk was damaged. That must say where; then an operator gives it an empty disk.
  func replaceDisk(of node: SimulatedNode, _ error: any Error) {
    noteFault("\(node.name) refuses to start: \(error)")
    if !Self.locatesDamage(error) {
      ledger.note("\(node.name) refuses to start without saying which file is damaged, and where: \(error)")
    }
    if node.repairsItself {
      ledger.note("\(node.name) does not repair itself: \(error)")
    }
    guard !node.awaitsDisk else { return }
    count(.refusedStart)
    node.awaitsDisk = true
    after(Int64.random(in: faults.restartDelay, using: &random)) { world in
      node.awaitsDisk = false
      guard !node.isUp else { return }
      world.noteFault("\(node.name) gets an empty disk")
      node.wipe()
      world.restart(node.host)
    }
  }

  private static func locatesDamage(_ error: any Error) -> Bool {
    switch error {
    case let error as AOFError:
      // A manifest is a text of a few lines, and its errors name the line.
      if case .manifest = error.code { return !error.file.isEmpty }
      return !error.file.isEmpty && error.offset != nil
    case let failure as RDBFileLoader.Failure:
      guard case .rdb(let error, let path) = failure else { return false }
      return !path.isEmpty && error.offset >= 0
    case let error as QuorumState.Malformed: return !error.description.isEmpty
    default: return false
    }
  }
}
