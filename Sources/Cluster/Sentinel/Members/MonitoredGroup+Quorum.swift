import TernQuorum
import TernWire

/// Groups with a quorum: their members, and whether enough of them could answer a fence.
extension MonitoredGroup {
  /// Whether failovers of this group use fencing and epochs. Otherwise Redis's rules apply.
  var fences: Bool { isGuarded || membership != nil }

  /// Whether to ask the instance for promises, as it reports that it is part of the quorum.
  func isMember(_ ref: InstanceRef, _ context: SentinelContext) -> Bool {
    guard !isGuarded else { return guardian.watchedReport(of: ref) != nil }
    guard let membership, with(ref, { $0.quorum.map { !$0.isLearner } ?? false }) else { return false }
    return membership.names.isEmpty || membership.names.contains { isNamed($0, self[ref], context) }
  }

  func members(_ context: SentinelContext) -> [InstanceRef] { nodes.filter { isMember($0, context) } }

  private func isNamed(_ name: String, _ instance: MonitoredInstance, _ context: SentinelContext) -> Bool {
    if let own = instance.quorum?.member, !own.isEmpty { return own.lowercased() == name.lowercased() }
    guard let endpoint = MemberNames.endpoint(name), endpoint.port == instance.address.port else { return false }
    let host = endpoint.host.lowercased()
    if host == instance.address.host.lowercased() || host == instance.address.ip { return true }
    return !instance.address.ip.isEmpty
      && (IPLiteral.canonical(host) ?? context.names.ip(of: host)) == instance.address.ip
  }

  // MARK: information from INFO

  mutating func takeQuorum(_ report: InfoReport, of ref: InstanceRef, _ context: inout SentinelContext) {
    self[ref].quorum = report.quorum
    guardian.takeWatchReport(report, of: ref, &context)
    if report.offer != nil { stayUnheld(ref, &context) }
    if ref == .primary {
      let leads: Bool = report.quorum.map { $0.state == .leader } ?? !isGuarded
      primary.member.idleSince = leads ? nil : primary.member.idleSince ?? context.now
      touch()
    }
    guard let quorum = report.quorum else { return forgetMembership(&context) }
    if !quorum.isWatched, !quorum.isLearner || quorum.membersVersion > .configured {
      learnMembership(.init(quorum.membership, historyEpoch: quorum.historyEpoch), &context)
    }
    if quorum.promise > context.currentEpoch { raiseEpoch(to: quorum.promise, &context) }
    stayUnheld(ref, &context)
    meetMembers(&context)
  }

  /// As in Raft, the newest data determine the members. If a leader did not bring a change to a majority, the next
  /// leader undoes it. That leader has a higher history epoch, and may have the earlier list. Among data of the same
  /// leader, the last change counts.
  mutating func learnMembership(_ latest: ReportedMembership, _ context: inout SentinelContext) {
    if let membership {
      guard latest.recency >= membership.recency else { return }
      if latest.version != membership.version {
        context.log(
          .notice, "Members of \(name) are now \(latest.names.joined(separator: " ")) (version \(latest.version))")
      }
    }
    if membership != latest { context.saveState() }
    membership = latest
  }

  /// All members report that they no longer have a quorum, so this is an ordinary group.
  private mutating func forgetMembership(_ context: inout SentinelContext) {
    guard let membership else { return }
    let members = nodes.filter { ref in membership.names.contains { isNamed($0, self[ref], context) } }
    guard members.count >= membership.names.count, !nodes.contains(where: { self[$0].quorum != nil }),
      members.allSatisfy({ self[$0].info.received != nil })
    else { return }
    self.membership = nil
    context.saveState()
  }

  /// A leader holds replies until a quorum has the data, and a hello message is a write. Connections from before the
  /// node was known as a member are changed now.
  private func stayUnheld(_ ref: InstanceRef, _ context: inout SentinelContext) {
    let id = link(of: ref)
    if context.links[id]?.commands?.isUnheld == false,
      send(Self.unheldOrder, to: ref, .unattended(what: "CLIENT DURABILITY"), &context)
    {
      context.links[id]?.commands?.isUnheld = true
    }
  }

  static let unheldOrder = ["CLIENT", "DURABILITY", "async"]

  /// Members that do not follow any primary are in no list of replicas. They can only be found by name.
  mutating func meetMembers(_ context: inout SentinelContext) {
    for name in membership?.names ?? [] where !nodes.contains(where: { isNamed(name, self[$0], context) }) {
      guard let endpoint = MemberNames.endpoint(name),
        IPLiteral.canonical(endpoint.host) != nil || context.settings.resolveHostnames
      else {
        continue
      }
      let address = context.address(host: endpoint.host, port: endpoint.port)
      guard !address.ip.isEmpty, !primary.address.isSame(as: address), let added = addReplica(address, &context) else {
        continue
      }
      event(.notice, "+slave", added, &context)
      context.saveState()
    }
  }

  // MARK: chances of a round

  /// Whether an answer can be expected. A primary that counts as down because it does not lead still answers.
  func canAnswer(_ ref: InstanceRef, _ context: SentinelContext) -> Bool {
    canReach(ref, context) && !self[ref].info.isLoading
  }

  private func canReach(_ ref: InstanceRef, _ context: SentinelContext) -> Bool {
    guard let link = context.links[link(of: ref)], link.isUsable else { return false }
    return link.silence(now: context.now) <= settings.downAfter
  }

  /// Why a round would end without a choice, with the names of the missing members; nil if it can succeed. Fencing
  /// takes the leader from the group, so a round begins only if it can provide a new one.
  func fenceObjection(_ context: SentinelContext) -> String? {
    guard !isGuarded else { return guardian.guardedObjection(nil, context) }
    guard let membership else { return nil }
    if membership.names.isEmpty { return "no member has reported the list of members" }
    var reasons: [String] = []
    var reachable = 0
    var trusted = 0
    for name in membership.names {
      guard let ref = nodes.first(where: { isNamed(name, self[$0], context) }) else {
        reasons.append("\(name) is not known")
        continue
      }
      guard canAnswer(ref, context), let quorum = self[ref].quorum else {
        reasons.append(
          "\(name) \(self[ref].info.isLoading && canReach(ref, context) ? "is loading its data" : "is not reachable")")
        continue
      }
      reachable += 1
      if quorum.isTrusted { trusted += 1 } else { reasons.append("\(name) is untrusted") }
    }
    if trusted >= membership.members.answersNeeded || reachable == membership.names.count { return nil }
    return
      "\(trusted) of \(membership.names.count) members are reachable and trusted, "
      + "\(membership.members.answersNeeded) needed: "
      + reasons.joined(separator: "; ")
  }
}
