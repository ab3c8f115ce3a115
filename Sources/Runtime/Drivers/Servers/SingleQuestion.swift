package import TernEngine
package import TernNode

/// One command to another server, for a program that has no node.
package enum SingleQuestion {
  /// Blocks for up to five seconds.
  ///
  /// - Parameter configuration: has the login and the certificates, as for a replica
  package static func ask(
    _ words: [String], of address: ServerAddress, _ configuration: Configuration, tls: any TLSLibrary
  ) -> Result<RESPValue, Malformed> {
    let security: HostSecurity = HostSecurity(tls, isAlwaysNeeded: false)
    if let problem = security.load(configuration) { return .failure(Malformed(problem)) }
    guard let loop = ClientLoop.start(1, usesPoll: false, clock: .system).first?.reactor, loop.failure == nil else {
      return .failure(Malformed("the system has no more threads or open files"))
    }
    defer { loop.stop() }
    let outcome: Outcome<Result<RESPValue, Malformed>> = Outcome()
    loop.execute {
      PeerQuestion.ask(
        [words], logins: configuration.memberLogin.map { [$0] } ?? [], host: address.host, port: address.port,
        source: nil,
        identity: security.toolIdentity, withinMilliseconds: 5000, on: loop
      ) { outcome.set($0?.first.map { .success($0) } ?? .failure(Malformed("there is no answer"))) }
    }
    return outcome.wait()
  }
}
