import TernWire

/// Handles completed lookups of names: updates instances, and continues with everything that has waited.
extension SentinelCore {
  /// The result of `.resolve`: an IP address, or nil if the name has none.
  package mutating func resolved(hostname: String, address: String?, now: Int64) {
    begin(now)
    defer { finish() }
    let ip = address.flatMap { IPLiteral.canonical($0) }
    let isNews = context.names.ip(of: hostname) != ip
    context.names.take(hostname, ip: ip, now: context.now)
    defer { resume(waitingFor: hostname) }
    for g in groups.indices where isNews { groups[g].reconsiderFollowers(of: hostname) }
    guard let ip else { return context.log(.warning, "Failed to resolve hostname '\(hostname)'") }
    for g in groups.indices { groups[g].move(hostname: hostname, to: ip, &context) }
  }

  private mutating func resume(waitingFor host: String) {
    for matter in context.names.endWaiting(for: host) {
      switch matter {
      case .command(let arguments, let client):
        let reply = execute(arguments)
        context.emit(.reply(client, reply))
      case .replica(let endpoint, let group):
        if let g = groupIndex(group) { groups[g].discoverReplica(endpoint, &context) }
      case .hello(let payload, let isFromChannel): takeHello(payload, isFromChannel: isFromChannel)
      }
    }
  }

  /// The name in a command that must be looked up before the command runs.
  mutating func awaitedName(in arguments: [[UInt8]]) -> String? {
    guard context.settings.resolveHostnames, (6...7).contains(arguments.count) else { return nil }
    let words = arguments.map { String(decoding: $0, as: UTF8.self) }
    guard words[0].lowercased() == "sentinel" else { return nil }
    switch words[1].lowercased() {
    case "monitor":
      let name = words[3]
      guard arguments.count == 6, Self.isWord(name), IPLiteral.canonical(name) == nil, context.names.ip(of: name) == nil
      else { return nil }
      // Looked up again even after a recent failure, as the user may have fixed the cause.
      if context.names.mustAsk(name, validity: 0, now: context.now) { context.emit(.resolve(hostname: name)) }
      return name
    case "is-master-down-by-addr", "is-primary-down-by-addr":
      guard Self.isWord(words[2]), let port = Int(words[3]) else { return nil }
      let isKnown = groups.contains {
        $0.primary.address.isSame(as: SentinelAddress(host: words[2], ip: "", port: port))
      }
      return !isKnown && context.isAwaited(words[2]) ? words[2] : nil
    default: return nil
    }
  }
}

extension MonitoredGroup {
  /// Requests INFO again from replicas that follow this host, as its address is known only now.
  mutating func reconsiderFollowers(of hostname: String) {
    for r in replicas.indices where replicas[r].replication.primaryHost?.lowercased() == hostname.lowercased() {
      replicas[r].info.isWanted = true
      touch()
    }
  }

  /// Updates instances with this name to the address `ip`.
  mutating func move(hostname: String, to ip: String, _ context: inout SentinelContext) {
    for ref in refs where self[ref].address.host.lowercased() == hostname.lowercased() && self[ref].address.ip != ip {
      self[ref].address.ip = ip
      let id = link(of: ref)
      // Attempts to connect to the old address cannot succeed. Open connections stay.
      if context.links[id]?.commands?.isEstablished == false { context.closeCommands(of: id) }
      if context.links[id]?.subscription?.isEstablished == false { context.closeSubscription(of: id) }
      if context.links[id]?.commands == nil { context.links[id]?.lastCommandsAttempt = nil }
      if context.links[id]?.subscription == nil { context.links[id]?.lastSubscriptionAttempt = nil }
      touch()
    }
  }
}
