internal import TernEngine
internal import TernNode

/// Finds the leader of a plain replica whose primary follows another server, by asking each for its ROLE. Used on the
/// main loop.
///
/// A wrong answer does no harm, since each link to a leader checks the role again.
final class PrimaryChain: @unchecked Sendable {
  /// Ends the search if replicas follow each other in a circle.
  private static let hopsMax: Int = 8
  private static let answerMilliseconds: Int64 = 1000

  private var found: (primary: ServerAddress, leader: ServerAddress)?
  private var links: [ServerAddress: ServerLink] = [:]
  private var isSearching: Bool = false

  func leader(of primary: ServerAddress) -> ServerAddress {
    found.flatMap { $0.primary == primary ? $0.leader : nil } ?? primary
  }

  /// Whether the request may have gone to a server that does not lead.
  static func isDoubtful(_ outcome: Result<[RESPValue], LeaderLinkFailure>) -> Bool {
    guard case .success(let replies) = outcome else { return true }
    return replies.contains { reply in
      reply.isError && ["READONLY", "NOLEADER"].contains { reply.text?.hasPrefix($0) == true }
    }
  }

  func search(from primary: ServerAddress, _ host: NodeHost) {
    // The members of a quorum follow their leader directly.
    guard !isSearching, !host.withCore({ $0.offersQuorum }) else { return }
    isSearching = true
    ask(primary, after: [], host)
  }

  func close(besides kept: [ServerAddress] = []) {
    for address in links.keys where !kept.contains(address) {
      links.removeValue(forKey: address)?.close("it is no longer needed")
    }
  }

  private func ask(_ address: ServerAddress, after replicas: [ServerAddress], _ host: NodeHost) {
    if links[address]?.isOver != false { links[address] = ServerLink(host.mainLoop, address, host.leaderAccess) }
    let request = LinkRequest(RESPCommand.encode("ROLE"), replies: 1) { [self] outcome in
      let role: [RESPValue] = (try? outcome.get())?.first?.elements ?? []
      if replicas.count < Self.hopsMax, let next: ServerAddress = Self.primary(in: role, of: address) {
        return ask(next, after: replicas + [address], host)
      }
      let leads: Bool = role.first?.text == "master"
      if leads { found = replicas.first.map { ($0, address) } }
      isSearching = false
      close(besides: role.isEmpty || leads && replicas.isEmpty ? replicas : replicas + [address])
    }
    links[address]?.send(request, withinMilliseconds: Self.answerMilliseconds, else: "it did not answer")
  }

  private static func primary(in role: [RESPValue], of replica: ServerAddress) -> ServerAddress? {
    guard role.count >= 4, role[0].text == "slave", role[3].text == "connected", let host: String = role[1].text,
      let port: Int64 = role[2].integerValue
    else { return nil }
    // A loopback address means the replica's machine, which may not be this one.
    let isRemote: Bool = Loopback.contains(host[...]) && !Loopback.contains(replica.host[...])
    return ServerAddress(host: isRemote ? replica.host : host, port: Int(clamping: port))
  }
}
