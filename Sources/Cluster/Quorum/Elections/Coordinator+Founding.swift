// Ensures that new instances which find each other by discovery found exactly one cluster (rule 13).
//
// An instance is *blank* if it has never had the data of a leader. A *founding* is the first election among blank
// instances, and its voters are the *founders*. A member's *promise* is the highest epoch that it has agreed to.
//
// All instances that know of each other must agree on the set of instances, and must make up more than half of the
// addresses that discovery returns. So any two foundings have an instance in common. That instance stores the first
// list of founders together with its promise, and from then on votes only for lists that include all of those founders.
// A second founding would thus need the vote of the first cluster's leader, which refuses. Instances that do not vote
// store no list, so they do not count.
//
// All state is part of the `Coordinator`, which the node's lock guards.

import TernWire

/// The state of an instance that is looking for its first cluster.
struct Founding: Sendable {
  /// A description of the evidence that a cluster already exists. While it is set, this process founds no cluster.
  var existing: String? { didSet { onlyVoter = nil } }
  /// The only voter of a cluster of one, if that cluster is all the evidence in `existing`.
  private(set) var onlyVoter: MemberName?
  /// The addresses of discovered servers that are not cluster members, such as a single node that is about to be
  /// restarted as a member. No founding begins while the set has entries, so that the data of those servers are kept.
  var outsiders: Set<ServerAddress> = []
  /// The identities of the clusters that this instance has found through its own discovery. It joins no other cluster,
  /// unless that cluster already lists it as a voter.
  var discoveredClusters: Set<String> = []
  /// A hash of the instances with which this instance would found or recover a cluster; 0 if it would do neither.
  var digest: UInt64 = 0
  /// When `digest` last changed or a recovery was last ordered, in milliseconds of the `RunningClock`.
  var stableSince: Int64 = 0

  /// Records a peer that has the data of a cluster.
  mutating func noteCluster(of peer: Peer) {
    let isAllEvidence: Bool = existing == nil || onlyVoter == peer.name
    existing = "the cluster that was at \(peer.address) does not answer"
    if isAllEvidence, peer.status.isGrowingFromOne { onlyVoter = peer.name }
  }

  mutating func noteInstances(_ digest: UInt64, at now: Int64) {
    if digest != self.digest { stableSince = now }
    self.digest = digest
  }
}

/// What a founder brings to the first election, from worst to best.
private enum FoundingData: Comparable {
  case empty
  /// Keys from a backup.
  case restored
  /// Keys from a time as a single node. They are at least as recent as those that others have restored from its backup.
  case writtenAlone
}

extension Coordinator {
  /// How long the set of instances must stay unchanged before a founding or a recovery. Discovery is repeated during
  /// this time, and may reveal more instances.
  private static let settlingMilliseconds: Int64 = 1000

  /// Whether neither this instance nor any peer that answers has ever had a leader's data.
  var isBlank: Bool { statuses.allSatisfy(\.state.isBlank) }

  /// Updates `founding` with the clusters, outsiders and refusals found at the addresses that discovery has returned.
  mutating func noteNamed() {
    // An outsider stops blocking the founding when it returns as a member. Either a member now answers at the
    // outsider's address, or a member with keys answers at any address, and is taken to have the outsider's data.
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
      guard isAlive(link) else { continue }
      guard let status: PeerStatus = link.status, !status.state.isBlank else { continue }
      founding.discoveredClusters.insert(status.state.report.cluster ?? "")
    }
  }

  /// Whether this blank instance may join the cluster of the peer with this status. Being contacted by the peer is not
  /// enough, because this instance may have been given the former address of a member of an unrelated cluster.
  func mayJoin(_ status: PeerStatus) -> Bool {
    if founding.discoveredClusters.contains(status.state.report.cluster ?? "") { return true }
    return status.state.voters.contains(state.name) || settings.plants.has(.joinsUnnamed)
  }

  /// Returns the error reply for a peer that contacts this blank instance from a cluster which this instance may not
  /// join. Returns nil if the peer's status is acceptable.
  ///
  /// - Parameter isReturning: Whether the peer is looking for a member that used to be at this instance's address.
  mutating func refusal(of status: PeerStatus, from address: ServerAddress, isReturning: Bool) -> String? {
    guard state.isBlank, !status.state.isBlank else { return nil }
    if mayJoin(status) || table.discovered?.contains(address) == true { return nil }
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

  /// Updates `own.view`, the hash by which instances check that they all see the same set of instances. The hash is
  /// published only while this instance is willing to found or recover a cluster, and only after the set has settled.
  mutating func reviewFounding() {
    // A cluster of one that its voter gives up must not keep the instances from founding a new cluster.
    if let voter: MemberName = founding.onlyVoter, status(of: voter)?.state.isBlank == true { founding.existing = nil }
    if !hasRivalFounders, let peer: Peer = present.first(where: { !$0.status.state.isBlank }) {
      founding.noteCluster(of: peer)
    }
    var digest: UInt64 = 0
    let wouldFoundOrRecover: Bool = isBlank ? foundingObjection == nil : isStranded
    if wouldFoundOrRecover, !hasRivalFounders {
      let runs: String = eligible.map(\.run).sorted().joined(separator: ",")
      // The hash is FNV-1a. Its lowest bit is set because a digest of 0 means that the instance is not willing.
      digest = runs.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 } >> 3 | 1
    }
    founding.noteInstances(digest, at: now)
    own.view = now - founding.stableSince >= Self.settlingMilliseconds ? digest : 0
  }

  /// Begins the founding campaign if all voting instances see the same set of instances, and this instance's name sorts
  /// first among them.
  mutating func considerFounding() {
    if let objection: String = foundingObjection {
      wait = table.isSettled || now > peerResponseTimeout ? objection : nil
      return
    }
    let dissenters: [Peer] = present.filter { $0.status.instance.votes && $0.status.view != own.view }
    guard own.view != 0, dissenters.isEmpty else {
      guard now - founding.stableSince > 3 * Self.settlingMilliseconds else { return }
      wait =
        """
        \(dissenters.map { "\($0.address)" }.joined(separator: ", ")) cannot found the cluster yet, or sees other \
        instances
        """
      return
    }
    let names: [MemberName] = Array(eligible.map(\.state.name).sorted().prefix(MemberNames.countMax))
    guard names.first == state.name, mayCampaign(atRank: 0) else { return }
    log(.notice, "Founding the cluster with \(names.count) instances")
    beginCampaign(favourite: state.name, founders: names)
  }

  /// Whether a voter must lose the first election however long its log is, because another voter has better data. The
  /// logs of instances that have run alone are unrelated, and a long log may have left no keys.
  func lacksFoundingData(_ voter: PeerStatus) -> Bool {
    func data(of status: PeerStatus) -> FoundingData {
      guard status.state.report.keys > 0 else { return .empty }
      return status.outlook.outsideDigest != nil ? .writtenAlone : .restored
    }
    return statuses.allSatisfy(\.state.isBlank) && eligible.contains { data(of: $0) > data(of: voter) }
  }

  /// Whether this instance may vote for a founding with these founders.
  func mayFound(with founders: [MemberName]) -> Bool {
    let isWilling: Bool = own.view != 0 && state.role != .leader
    guard isWilling, founders.contains(state.name) else { return false }
    return Set(founders).isSuperset(of: earlierFounders)
  }

  /// The founders of an earlier founding that this instance has voted for. Any later founding must include them all.
  private var earlierFounders: [MemberName] { state.voters.contains(state.name) ? state.voters : [] }

  /// The reason why this instance may not found a cluster now, as a message for the operator; nil if it may.
  private var foundingObjection: String? {
    if let existing: String = founding.existing {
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
    guard let discovered: [ServerAddress] = table.discovered else { return "discovery has not answered" }
    if let problem: String = table.discoveryProblem, now - table.answeredAt > 2 * Self.settlingMilliseconds {
      return "discovery fails: \(problem)"
    }
    if let busy = table.links.first(where: { $0.trouble == .busy }) { return "\(busy.address) is loading data" }
    if let listed: Peer = present.first(where: { $0.status.instance.size == 0 && $0.status.instance.votes }) {
      return "\(listed.address) runs an earlier release with a fixed list of members"
    }
    guard own.instance.votes else {
      return "this instance has tern-votes no, and waits for others to found the cluster" + absencesNote
    }
    let missing: [MemberName] = earlierFounders.filter { status(of: $0) == nil }
    guard missing.isEmpty else {
      return
        """
        this instance has begun a cluster with \(missing.joined(separator: ", ")). If those are gone for good, \
        empty this directory
        """
    }
    let size: Int = statuses.map(\.instance.size).max() ?? 1
    let nonVotersNote: String = eligible.count < statuses.count ? ", besides those with tern-votes no" : ""
    guard eligible.count >= size else {
      return "\(eligible.count) of \(size) instances are running" + nonVotersNote + absencesNote
    }
    guard table.isSettled else { return "not all addresses have been tried" }
    if isMajority(of: discovered) || settings.plants.has(.foundsInMinority) { return nil }
    return "too few of the \(discovered.count) addresses answer, and the others may have a cluster" + absencesNote
  }

  /// Whether more than half of the discovered addresses answer.
  ///
  /// IPv4 and IPv6 addresses are counted separately, and a majority in either family is enough, because an instance may
  /// have an address in each family but listen on only one. Addresses at which a non-voter or an instance with a
  /// different `tern-cluster` answers are left out of the count.
  func isMajority(of discovered: [ServerAddress]) -> Bool {
    let links: [PeerLink] = table.links.filter { link in
      guard discovered.contains(link.address) else { return false }
      let isEligible: Bool =
        link.status?.instance.group == settings.instance.group && link.status?.instance.votes == true
      return isEligible || !isAlive(link)
    }
    return [true, false].contains { isIPv6 in
      let family: [PeerLink] = links.filter { $0.address.host.contains(":") == isIPv6 }
      return family.count(where: isAlive) * 2 > family.count
    }
  }

  /// A suffix for messages that lists up to eight addresses which do not answer or belong to other clusters.
  private var absencesNote: String {
    let reasons: [String] = namedLinks.filter { !isAlive($0) }.map { link in
      "\(link.address) does not answer" + (link.isRefused ? " (connection refused)" : "")
    }
    return (reasons + table.foreigners).prefix(8).map { "; " + $0 }.joined()
  }
}
