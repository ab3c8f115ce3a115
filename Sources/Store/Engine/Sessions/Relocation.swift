/// The servers that have taken over the data. Commands about keys are answered `MOVED slot host:port`, which clients of
/// a cluster follow.
package struct Relocation: Equatable, Sendable {
  /// Each as `host:port`.
  package var addresses: [String]
  /// For each slot the index of its server. Empty: the first server has all.
  package var owners: [UInt16]

  package init(addresses: [String], owners: [UInt16] = []) {
    self.addresses = addresses
    self.owners = owners
  }

  func error(slot: Int) -> CommandError {
    let owner = owners.indices.contains(slot) ? Int(owners[slot]) : 0
    return CommandError(
      "MOVED \(slot) \(addresses.indices.contains(owner) ? addresses[owner] : addresses.first ?? "?:0")")
  }
}

extension Engine {
  /// Sends clients to the servers that have the data now; nil: they are served here. Clients that wait for keys are
  /// told at once, as nothing will come here any more.
  package func relocate(to relocation: Relocation?) {
    guard self.relocation != relocation else { return }
    let wasHere = self.relocation == nil
    self.relocation = relocation
    guard let relocation else {
      gates.remove(.moved)
      return
    }
    gates.insert(.moved)
    guard wasHere else { return }
    for session in sessions.inOrder {
      guard case .keys(let wait)? = session.blocked else { continue }
      end(wait, .failed(relocation.error(slot: 0)))
    }
  }

  /// The answer to a command about data that are elsewhere; nil if it is about something else.
  func movedError(_ call: Call, _ flags: CommandFlags) -> CommandError? {
    guard let relocation, !flags.isDisjoint(with: [.touchesData, .mayReplicate]), !call.changesSharedUsers else {
      return nil
    }
    let key = KeyReference.find(call.command.pointee.spec, call.arguments, call.count).first
    return relocation.error(slot: key.map { HashSlot.of(call[$0.index].buffer) } ?? 0)
  }
}
