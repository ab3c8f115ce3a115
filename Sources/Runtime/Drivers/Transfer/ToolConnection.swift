package import TernEngine
package import TernNode

/// The server of an import or export.
package protocol TransferServer: AnyObject {
  /// Returns a function that waits for the reply.
  func send(_ request: [UInt8]) -> () -> Result<RESPValue, LeaderLinkFailure>
  /// Drops the connection, and waits half a second. The next request opens a new one.
  ///
  /// - Parameter leader: nil for the address that the user has named
  func reconnect(to leader: ServerAddress?)
}

extension TransferServer {
  /// Repeats a request for about a minute while the server is away or has no leader.
  func reply(to request: [UInt8], first: Result<RESPValue, LeaderLinkFailure>? = nil) throws(Malformed) -> RESPValue {
    var result: Result<RESPValue, LeaderLinkFailure> = first ?? send(request)()
    for _ in 0..<120 where result.isTemporaryFailure {
      reconnect(to: try leader(after: result))
      result = send(request)()
    }
    return try result.reply()
  }

  /// A follower without `tern-forward` refuses writes, but knows its leader.
  private func leader(after result: Result<RESPValue, LeaderLinkFailure>) throws(Malformed) -> ServerAddress? {
    guard case .success(let refusal) = result, refusal.text?.hasPrefix("READONLY") == true,
      case .success(let role) = send(RESPCommand.encode("ROLE"))()
    else { return nil }
    guard let parts: [RESPValue] = role.elements else {
      throw Malformed("this instance does not lead, and refuses ROLE: name the leader")
    }
    guard parts.count > 2, let host: String = parts[1].text, let port: Int64 = parts[2].integerValue else { return nil }
    return ServerAddress(host: host, port: Int(port))
  }

  /// The declared fields. As the first request, it does not wait for a server that cannot be reached.
  func fields(of collection: String) throws(Malformed) -> [DeclaredField] {
    let request: [UInt8] = RESPCommand.encode("RECORDS", "COLUMNS", collection)
    let first: Result<RESPValue, LeaderLinkFailure> = send(request)()
    if case .failure(let failure) = first { throw Malformed(failure.reason) }
    return try (reply(to: request, first: first).elements ?? []).compactMap { column in
      guard let name: String = column["name"]?.text else { return nil }
      return DeclaredField(name: name, typeName: column["type"]?.text ?? "", isID: column["property"]?.text == "id")
    }
  }
}

extension Result<RESPValue, LeaderLinkFailure> {
  var isTemporaryFailure: Bool {
    switch self {
    case .failure(.refused): return false
    case .failure: return true
    case .success(let reply):
      let codes: [String] = [
        "READONLY", "LOADING", "MASTERDOWN", "NOLEADER", "NOQUORUM", "PAUSED", "INDEXING", "UNCERTAIN", "TRYAGAIN",
        "BUSY",
      ]
      return reply.isError && codes.contains { reply.text?.hasPrefix($0) == true }
    }
  }

  fileprivate func reply() throws(Malformed) -> RESPValue {
    let reply: RESPValue = try mapError { Malformed($0.reason) }.get()
    guard reply.isError, let line: String = reply.text else { return reply }
    if line.hasPrefix("ERR unknown command") || line.hasPrefix("ERR unknown subcommand") {
      throw Malformed(
        """
        the server and its leader must be instances of the Swift program that declares the collection, with this \
        release
        """
      )
    }
    throw Malformed(line.hasPrefix("ERR ") ? String(line.dropFirst(4)) : line)
  }
}

/// A connection for a program that has no node. One thread uses it.
package final class ToolConnection: TransferServer {
  private let loop: Reactor
  private let address: ServerAddress
  private let access: ServerAccess
  private var link: ServerLink
  /// TLS is on without a certificate for this end, and the server has not answered yet.
  private var mayNeedCertificate: Bool

  /// - Parameter configuration: has the login and the certificates, as for a replica
  package init(to address: ServerAddress, _ configuration: Configuration, tls: (any TLSLibrary)?) throws(Malformed) {
    let security: HostSecurity? = tls.map { HostSecurity($0, isAlwaysNeeded: false) }
    if let problem: String = security?.load(configuration) { throw Malformed(problem) }
    guard let loop: Reactor = ClientLoop.start(1, usesPoll: false, clock: .system).first?.reactor, loop.failure == nil
    else {
      throw Malformed("the system has no more threads or open files")
    }
    self.loop = loop
    self.address = address
    mayNeedCertificate =
      configuration.tls.replication && configuration.tls.certFile == nil && configuration.tls.clientCertFile == nil
    access = ServerAccess(
      name: "tern-transfer", user: configuration.masteruser, password: configuration.masterauth,
      identity: security?.toolIdentity)
    link = ServerLink(loop, address, access)
  }

  deinit {
    close()
    loop.stop()
  }

  package func send(_ request: [UInt8]) -> () -> Result<RESPValue, LeaderLinkFailure> {
    let outcome: Outcome<Result<RESPValue, LeaderLinkFailure>> = Outcome()
    let pending = LinkRequest(request, replies: 1) { outcome.set($0.map { $0.first ?? .null }) }
    loop.execute { [link] in
      link.send(pending, withinMilliseconds: 120_000, else: "\(link.address) did not answer in time")
    }
    return { self.addingHint(to: outcome.wait()) }
  }

  /// A server that requires a certificate fails the handshake of TLS 1.2. With TLS 1.3, it closes the connection after
  /// the handshake.
  private func addingHint(to result: Result<RESPValue, LeaderLinkFailure>) -> Result<RESPValue, LeaderLinkFailure> {
    if case .success = result { mayNeedCertificate = false }
    guard mayNeedCertificate, case .failure(.notSent(let reason)) = result,
      reason.contains("closed the connection") || reason.contains("handshake failure")
    else { return result }
    return .failure(
      .notSent("\(reason). The server may require a client certificate: add --tls-cert-file and --tls-key-file"))
  }

  package func reconnect(to leader: ServerAddress?) {
    close()
    HostThread.sleep(microseconds: 500_000)
    link = ServerLink(loop, leader ?? address, access)
  }

  private func close() {
    let closed: Outcome<Bool> = Outcome()
    loop.execute { [link] in
      link.close("the connection was closed")
      closed.set(true)
    }
    _ = closed.wait()
  }
}
