package import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernReplication

extension NodeHost {
  private static let memberReplyMillisecondsMax: Int64 = 2000

  /// Sends a command to all other instances of the cluster at once, with this member's login. The caller may hold the
  /// lock.
  ///
  /// - Parameter completion: runs on the main loop. A reply is nil if it has not arrived in time.
  package func askOtherMembers(
    _ words: [String], _ completion: @escaping @Sendable ([(member: String, reply: RESPValue?)]) -> Void
  ) {
    mainLoop.execute { [self] in
      let (others, configuration): ([ClusterReport.Member], Configuration) = withCore { core in
        (core.clusterReport?.members.filter { $0.name != core.quorum?.configuration.own } ?? [], core.configuration)
      }
      var answers: [(member: String, reply: RESPValue?)] = others.map { ($0.address?.description ?? $0.name, nil) }
      var outstanding: Int = others.count { $0.address != nil }
      guard outstanding > 0 else { return completion(answers) }
      for case (let index, let address?) in others.map(\.address).enumerated() {
        PeerQuestion.ask(
          [words], logins: configuration.memberLogin.map { [$0] } ?? [], host: address.host, port: address.port,
          source: configuration.bindSourceAddress, identity: security.linkIdentity,
          withinMilliseconds: Self.memberReplyMillisecondsMax,
          on: mainLoop
        ) { replies in
          answers[index].reply = replies?.first
          outstanding -= 1
          if outstanding == 0 { completion(answers) }
        }
      }
    }
  }
}
