import TernWire

/// Handles hello messages of other sentinels.
extension SentinelCore {
  /// Handles a hello from a subscription, or from a PUBLISH on this sentinel's port. Invalid ones are ignored, since
  /// any client can publish.
  ///
  /// - Parameter isFromChannel: it has come through a node, whose clients this sentinel has not checked
  mutating func takeHello(_ payload: [UInt8], isFromChannel: Bool) {
    guard let hello = HelloMessage(payload), hello.runID != context.settings.myID, let g = groupIndex(hello.group)
    else { return }
    // A replica that catches up replays old messages, among them those that this sentinel has sent under a former id.
    guard !announces(host: hello.host, port: hello.port, in: groups[g]) else { return }
    if let name = groups[g].awaitedName(in: hello, &context),
      context.names.wait(for: name, .hello(payload, isFromChannel: isFromChannel))
    {
      return
    }
    guard let sentinel = meet(hello, g) else { return }
    groups[g].takeHello(hello, from: sentinel, isFromChannel: isFromChannel, &context)
  }

  /// Whether this sentinel's own hello messages name this address.
  private func announces(host: String, port: Int, in group: MonitoredGroup) -> Bool {
    let own = context.settings
    guard port == (own.announcePort > 0 ? own.announcePort : own.port) else { return false }
    if let announced: String = own.announceIP { return host == announced }
    return group.nodes.contains { context.links[group.link(of: $0)]?.commands?.localHost == host }
  }

  /// The position of the sentinel that sent the hello. A new sentinel is added, and one with a changed address is
  /// updated.
  private mutating func meet(_ hello: HelloMessage, _ g: Int) -> InstanceRef? {
    let address = context.address(host: hello.host, port: hello.port)
    if let s = groups[g].sentinels.firstIndex(where: { $0.runID == hello.runID && $0.address.isSame(as: address) }) {
      return .sentinel(s)
    }
    guard IPLiteral.canonical(hello.host) != nil || context.settings.resolveHostnames else {
      context.log(.warning, "Failed to resolve hostname '\(hello.host)'")
      return nil
    }
    let hasMoved = groups[g].removeSentinel(runID: hello.runID, &context)
    if hasMoved {
      let text = " ip \(hello.host) port \(hello.port) for \(hello.runID)"
      groups[g].event(.notice, "+sentinel-address-switch", .primary, text, &context)
    } else if let s = groups[g].sentinels.firstIndex(where: { $0.address.isSame(as: address) }) {
      // Another sentinel now uses that address. If both counted as voters, the old one's vote would always be missing.
      let obsolete = groups[g].sentinels[s].runID ?? ""
      if !SentinelSeed.isSeed(obsolete) { groups[g].event(.notice, "+sentinel-invalid-addr", .sentinel(s), &context) }
      for other in indicesOfGroups(sharingPasswordWith: g) {
        _ = groups[other].removeSentinel(runID: obsolete, &context)
      }
    }
    guard let ref = groups[g].addSentinel(address, runID: hello.runID, &context) else { return nil }
    if hasMoved {
      updateAddressElsewhere(of: hello.runID, to: address, g)
    } else {
      groups[g].event(.notice, "+sentinel", ref, &context)
    }
    context.saveState()
    return ref
  }

  /// The groups that a hello about group `g` may change. Its sender need not know the password of any other.
  private func indicesOfGroups(sharingPasswordWith g: Int) -> [Int] {
    groups.indices.filter { groups[$0].settings.authPass == groups[g].settings.authPass }
  }

  /// Updates the same sentinel in other groups.
  private mutating func updateAddressElsewhere(of runID: String, to address: SentinelAddress, _ g: Int) {
    var updated = 0
    for other in indicesOfGroups(sharingPasswordWith: g) where other != g {
      guard let s = groups[other].sentinels.firstIndex(where: { $0.runID == runID }) else { continue }
      context.closeConnections(of: groups[other].sentinels[s].link)
      groups[other].sentinels[s].address = address
      groups[other].touch()
      updated += 1
    }
    guard updated > 0, let s = groups[g].sentinels.firstIndex(where: { $0.runID == runID }) else { return }
    groups[g].event(
      .notice, "+sentinel-address-update", .sentinel(s), " \(updated) additional matching instances", &context)
  }
}

extension MonitoredGroup {
  /// The name in a hello that must be looked up before its meaning is clear.
  func awaitedName(in hello: HelloMessage, _ context: inout SentinelContext) -> String? {
    let sender = hello.host.lowercased()
    let isKnown = sentinels.contains {
      $0.runID == hello.runID && $0.address.port == hello.port && $0.address.host.lowercased() == sender
    }
    if !isKnown, context.isAwaited(hello.host) { return hello.host }
    guard hello.configEpoch > configEpoch, hello.primaryHost.lowercased() != primary.address.host.lowercased() else {
      return nil
    }
    return context.isAwaited(hello.primaryHost) ? hello.primaryHost : nil
  }

  mutating func takeHello(
    _ hello: HelloMessage, from sentinel: InstanceRef, isFromChannel: Bool, _ context: inout SentinelContext
  ) {
    if hello.currentEpoch > context.currentEpoch { raiseEpoch(to: hello.currentEpoch, &context) }
    takeConfiguration(of: hello, from: sentinel, isFromChannel: isFromChannel, &context)
    // The sentinel's position is unchanged, since a switch of the primary keeps the sentinels.
    self[sentinel].opinion.lastHello = context.now
    touch()
  }

  /// The newer of two configurations wins.
  private mutating func takeConfiguration(
    of hello: HelloMessage, from sentinel: InstanceRef, isFromChannel: Bool, _ context: inout SentinelContext
  ) {
    guard hello.configEpoch > configEpoch else { return }
    // While a name is being looked up, nothing is decided. The same hello will arrive again.
    guard let isSameHost = context.isHost(hello.primaryHost, of: primary.address) else { return }
    guard isSameHost, hello.primaryPort == primary.address.port else {
      guard let new = context.resolvedAddress(host: hello.primaryHost, port: hello.primaryPort) else { return }
      let claim = PrimaryClaim(hello: hello, sender: self[sentinel].id, heardAt: context.now)
      guard !isFromChannel else { return claim.submit(for: new, to: &self, &context) }
      configEpoch = hello.configEpoch
      return adoptPrimary(at: new, shownAs: hello.primaryHost, from: sentinel, &context)
    }
    configEpoch = hello.configEpoch
    // Ends this sentinel's failover in a lower epoch. If it continued, its replica would replace the other primary
    // under the other's epoch, and no later hello could correct that. A failover that still waits for votes cannot win
    // an epoch that already has a primary.
    if let failover,
      failover.epoch < hello.configEpoch || (failover.phase == .election && failover.epoch == hello.configEpoch)
    {
      context.log(.notice, "Failover of master \(name) given up: epoch \(hello.configEpoch) has a primary")
      self.failover = nil
    }
    context.saveState()
  }

  /// Another instance is the primary according to `ref`.
  mutating func adoptPrimary(
    at new: SentinelAddress, shownAs host: String? = nil, from ref: InstanceRef, _ context: inout SentinelContext
  ) {
    let old = primary.address
    event(.warning, "+config-update-from", ref, &context)
    announceSwitch(to: new, shownAs: host, &context)
    switchPrimary(to: new, &context)
    callReconfigurationScript(isLeader: false, from: old, to: new, &context)
  }
}
