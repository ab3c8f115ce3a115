import TernWire

/// The state of an instance that looks for its first cluster.
struct Founding: Sendable {
  /// The first sign that a cluster exists already. This process never founds another.
  var existing: String?
  /// Addresses of servers that are not members, such as a single node that is about to become one. A founding waits for
  /// their data.
  var outsiders: Set<ServerAddress> = []
  /// The clusters to which its own discovery has led. It joins no other.
  var named: Set<String> = []
  /// The digest of the present instances, and since when it has been the same.
  var digest: UInt64 = 0
  var since: Int64 = 0

  mutating func noteInstances(_ digest: UInt64, at now: Int64) {
    if digest != self.digest { since = now }
    self.digest = digest
  }
}

/// Founds exactly one cluster (rule 13).
///
/// All instances that know of each other must agree on who they are, and must be more than half of the addresses that
/// discovery names. So two foundings have an instance in common. That instance stores the first list with its promise,
/// and only votes for lists that contain it. A second founding thus needs the leader of the first, which refuses.
/// Instances that do not vote store no list, so they do not count.
extension Coordinator {
  /// How long the instances must have been the same. Discovery is repeated meanwhile.
  private static let settlingMilliseconds: Int64 = 1000

  /// Neither this instance nor any other that answers has data.
  var isBlank: Bool { discovers && statuses.allSatisfy(\.state.isBlank) }

  /// Notes what the addresses of this instance's own discovery have answered.
  mutating func noteNamed() {
    // An outsider has returned as a member, at its own address or, with its data, at another.
    for link in namedLinks where isAlive(link) {
      if link.status?.state.report.keys ?? 0 > 0 {
        founding.outsiders = []
      } else {
        founding.outsiders.remove(link.address)
      }
    }
    for link in namedLinks {
      switch link.trouble {
      case .stranger(Self.outsiderReason)?: founding.outsiders.insert(link.address)
      case .stranger(let reason)?: founding.existing = "\(link.address) has refused this instance: \(reason)"
      default: break
      }
      guard isAlive(link), let status = link.status, !status.state.isBlank else { continue }
      founding.named.insert(status.state.report.cluster ?? "")
    }
  }

  /// Whether a blank instance may join the cluster of an instance with data. Its address may once have been that of a
  /// member.
  func mayJoin(_ status: PeerStatus) -> Bool {
    founding.named.contains(status.state.report.cluster ?? "") || status.state.voters.contains(state.name)
      || settings.plants.has(.joinsUnnamed)
  }

  /// The error for a cluster that contacts a blank instance which may not join it.
  ///
  /// - Parameter isReturning: the sender looks for a member that was at this address
  mutating func refusal(of status: PeerStatus, from address: ServerAddress, isReturning: Bool) -> String? {
    guard discovers, state.isBlank, !status.state.isBlank, !mayJoin(status), table.discovered?.contains(address) != true
    else { return nil }
    guard table.isSettled else { return "LOADING this instance is looking for its cluster" }
    if table.isSought(by: status) {
      founding.existing =
        "\(address) has the data of an earlier cluster, but tern-join does not lead there. To keep them, start a "
        + "voter with its directory at an address of tern-join, and ask its doctor. To do without them, stop it"
    } else if !isReturning {
      founding.existing = "the cluster at \(address) expects this instance, but tern-join does not lead there"
    }
    return "ERR this instance is new, and its tern-join does not lead to your cluster"
  }

  mutating func reviewFounding() {
    if let peer = present.first(where: { !$0.status.state.isBlank }) {
      founding.existing = "the cluster that was at \(peer.address) does not answer"
    }
    var digest: UInt64 = 0
    if isBlank ? foundingObjection == nil : isStranded {
      let runs: String = eligible.map(\.run).sorted().joined(separator: ",")
      digest = runs.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 } >> 3 | 1
    }
    founding.noteInstances(digest, at: now)
    own.view = now - founding.since >= Self.settlingMilliseconds ? digest : 0
  }

  mutating func considerFounding() {
    if let objection = foundingObjection {
      wait = table.isSettled || now > timeout ? objection : nil
      return
    }
    let dissenters: [Peer] = present.filter { $0.status.instance.votes && $0.status.view != own.view }
    guard own.view != 0, dissenters.isEmpty else {
      guard now - founding.since > 3 * Self.settlingMilliseconds else { return }
      wait =
        """
        \(dissenters.map { "\($0.address)" }.joined(separator: ", ")) cannot found the cluster yet, or sees other \
        instances
        """
      return
    }
    let names: [MemberName] = Array(eligible.map(\.state.name).sorted().prefix(MemberNames.countMax))
    guard names.first == state.name, isTurn(0) else { return }
    log(.notice, "Founding the cluster with \(names.count) instances")
    beginCampaign(favourite: state.name, founders: names)
  }

  func mayFound(with founders: [MemberName]) -> Bool {
    own.view != 0 && state.role != .leader && founders.contains(state.name) && Set(founders).isSuperset(of: boundNames)
  }

  private var boundNames: [MemberName] { state.voters.contains(state.name) ? state.voters : [] }

  private var foundingObjection: String? {
    if let existing = founding.existing {
      guard state.promise == 0 else { return "\(existing). Start its instances with their directories" }
      return "\(existing). If there is no cluster to join, restart this instance to found a new one"
    }
    if let outsider: String = founding.outsiders.map(\.description).min() {
      return "the server at \(outsider) was not a member. To keep its data, start it with tern-join and its directory. "
        + "To do without them, stop it and restart this instance"
    }
    if state.promise > 0, state.voters.isEmpty {
      return "this instance has joined a cluster that does not answer. If it is gone for good, empty this directory"
    }
    guard let discovered = table.discovered else { return "discovery has not answered" }
    if let problem = table.discoveryProblem, now - table.answeredAt > 2 * Self.settlingMilliseconds {
      return "discovery fails: \(problem)"
    }
    if let busy = table.links.first(where: { $0.trouble == .busy }) { return "\(busy.address) is loading data" }
    if let listed = present.first(where: { $0.status.instance.size == 0 && $0.status.instance.votes }) {
      return "\(listed.address) has a fixed list of members"
    }
    guard own.instance.votes else {
      return "this instance has tern-votes no, and waits for others to found the cluster" + absences
    }
    let missing: [MemberName] = boundNames.filter { status(of: $0) == nil }
    guard missing.isEmpty else {
      return
        """
        this instance has begun a cluster with \(missing.joined(separator: ", ")). If those are gone for good, \
        empty this directory
        """
    }
    let size: Int = statuses.map(\.instance.size).max() ?? 1
    let others: String = eligible.count < statuses.count ? ", besides those with tern-votes no" : ""
    guard eligible.count >= size else {
      return "\(eligible.count) of \(size) instances are running" + others + absences
    }
    guard table.isSettled else { return "not all addresses have been tried" }
    guard !isMajority(of: discovered), !settings.plants.has(.foundsInMinority) else { return nil }
    return "too few of the \(discovered.count) addresses answer, and the others may have a cluster" + absences
  }

  /// An instance may have an IPv4 and an IPv6 address, and listen on one of them. Other clusters and non-voters do not
  /// count.
  func isMajority(of discovered: [ServerAddress]) -> Bool {
    let links: [PeerLink] = table.links.filter { link in
      let isEligible: Bool =
        link.status?.instance.group == settings.instance.group && link.status?.instance.votes == true
      return discovered.contains(link.address) && (isEligible || !isAlive(link))
    }
    return [true, false].contains { isIPv6 in
      let family: [PeerLink] = links.filter { $0.address.host.contains(":") == isIPv6 }
      return family.count(where: isAlive) * 2 > family.count
    }
  }

  private var absences: String {
    let reasons: [String] = namedLinks.filter { !isAlive($0) }.map { link in
      "\(link.address) does not answer" + (link.isRefused ? " (connection refused)" : "")
    }
    return (reasons + table.foreigners).prefix(8).map { "; " + $0 }.joined()
  }
}
