import TernQuorum
import TernWire

/// Handles the replies of instances.
extension MonitoredGroup {
  mutating func takeReply(
    _ value: RESPValue, to purpose: PendingReply.Purpose, from ref: InstanceRef, _ context: inout SentinelContext
  ) {
    switch purpose {
    case .info:
      self[ref].member.refusesLogin = value.isError && value.text?.hasPrefix("NOAUTH") == true
      if let info = value.bytes { return takeInfo(info, of: ref, &context) }
      logError(value, to: "INFO", from: ref, &context)
      // Asked again after a second, as an immediate retry would be refused, too.
      self[ref].info.received =
        self[ref].info.received ?? context.now - context.timing.infoPeriod + context.timing.pingPeriod
    case .hello:
      let timing = context.timing
      self[ref].lastHelloSent =
        value.isError ? context.now - max(0, timing.publishPeriod - timing.pingPeriod) : context.now
      logError(value, to: "PUBLISH", from: ref, &context)
    case .primaryDown(let about):
      if about == primary.id, case .sentinel(let s) = ref { takePrimaryDownReply(value, s, &context) }
    case .reconfiguration: takeReconfiguration(value, of: ref, &context)
    case .preparation(let epoch): takePreparation(value, of: ref, epoch: epoch, &context)
    case .fence(let epoch): takeFence(value, of: ref, epoch: epoch, &context)
    case .promotion(let epoch): takePromotion(value, of: ref, epoch: epoch, &context)
    case .record(let epoch, let step): guardian.takeRecordReply(value, of: self[ref].id, epoch: epoch, step: step)
    case .renewal(let epoch): guardian.takeRenewalPreparation(value, epoch: epoch, &context)
    case .follow: takeFollow(value, of: ref, &context)
    case .handover: takeHandover(value, &context)
    case .unattended(let what): logError(value, to: what, from: ref, &context)
    case .groupLogin: guardian.takeLoginReply(value, of: ref, &context)
    case .ping, .kind, .rewrite: break
    }
  }

  /// Logs once per connection why an instance refuses a command. Redis does not log this.
  private func logError(_ value: RESPValue, to what: String, from ref: InstanceRef, _ context: inout SentinelContext) {
    let id = link(of: ref)
    guard case .error(let line) = value, context.links[id]?.commands?.isErrorLogged == false else { return }
    context.links[id]?.commands?.isErrorLogged = true
    let news: String = "\(describe(ref, context)) answers \(what) with: \(printable(line))"
    guard line.starts(with: "NOAUTH".utf8), nodes.contains(ref), settings.authPass == nil else {
      return context.log(.notice, news)
    }
    context.log(.warning, "\(news) This sentinel has no password for it: set 'sentinel auth-pass \(name) PASSWORD'")
  }

  /// An instance that is busy with a script replies to PING, but does not serve its clients.
  mutating func takeRefusedPing(_ value: RESPValue, from ref: InstanceRef, _ context: inout SentinelContext) {
    logError(value, to: "PING", from: ref, &context)
    // Members that elect wait for a busy leader, and the node stops a script at its own limit.
    guard !context.settings.ownGroup.membersElect else { return }
    guard (value.text ?? "").hasPrefix("BUSY"), self[ref].isSubjectivelyDown, !self[ref].down.isScriptKillSent else {
      return
    }
    self[ref].down.isScriptKillSent = send(["SCRIPT", "KILL"], to: ref, .unattended(what: "SCRIPT KILL"), &context)
  }

  // MARK: lost replies

  mutating func closeConnections(to ref: InstanceRef, _ context: inout SentinelContext) {
    abandon(context.closeConnections(of: link(of: ref)))
  }

  /// The connection has ended before these replies arrived.
  mutating func abandon(_ replies: [PendingReply]) {
    for reply in replies {
      switch reply.purpose {
      case .fence(let epoch):
        guard var round = fenceRound(in: epoch) else { continue }
        round[reply.instance] = .lost
        failover?.phase = .fence(round)
      case .preparation(let epoch):
        guard var round = fenceRound(in: epoch) else { continue }
        // Allows another request if the connection returns in time.
        round.preparations[reply.instance] = nil
        failover?.phase = .fence(round)
      case .record(let epoch, let step): guardian.takeRecordReply(nil, of: reply.instance, epoch: epoch, step: step)
      // The next INFO shows whether the primary has complied.
      case .handover: acceptHandover()
      default: break
      }
    }
  }
}
