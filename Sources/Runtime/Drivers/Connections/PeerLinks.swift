internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernQuorum

/// The connections of a node's coordinator and relay, and the lookups of `tern-join`. Used on the main loop.
package final class PeerLinks: @unchecked Sendable {
  /// Calls its argument once, on any thread, with `host` or `host:port` for each instance.
  package typealias Finder = @Sendable (_ found: @escaping @Sendable ([String], _ problem: String?) -> Void) -> Void

  /// The discovery of the embedding program. Set it before the start.
  package var finder: Finder?
  /// The latest news for the sentinel, which starts later than the node.
  private(set) var view: GroupView?
  /// nil while it connects.
  private var sockets: [PeerLinkID: LinkSocket?] = [:]
  /// Consecutive messages on one link share a packet.
  private var unsent: (link: PeerLinkID, bytes: [UInt8])?
  private var isClosed: Bool = false
  private var busySignaller: BusySignaller?

  func perform(_ effect: PeerEffect, _ host: NodeHost) {
    guard !isClosed else { return }
    if case .send(let link, let bytes) = effect, link == unsent?.link {
      return unsent?.bytes.append(contentsOf: bytes) ?? ()
    }
    flush()
    switch effect {
    case .open(let link, let address): connect(link, to: address, host)
    case .send(let link, let bytes): unsent = (link, bytes)
    case .close(let link): sockets.removeValue(forKey: link)??.close()
    case .discover: discover(host)
    case .checkDirectory(let check): run(check, host)
    case .announce(let view):
      self.view = view
      host.companions.cluster?.announce(view)
      updateBusySignaller(host)
    }
  }

  /// Must follow a series of effects.
  func flush() { if let (link, bytes) = unsent.take() { sockets[link]??.request(bytes) } }

  /// Called when the instances or the configuration have changed.
  func updateBusySignaller(_ host: NodeHost) {
    guard !isClosed, let view, host.clock.virtual == nil, busySignaller != nil || !view.nodes.isEmpty else { return }
    let signaller: BusySignaller = busySignaller ?? BusySignaller(host)
    busySignaller = signaller
    let audience: BusySignaller.Audience = host.lock.withLock {
      host.core.quorum?.busyTime.ownWorkAt = { signaller.workedAt.load(ordering: .relaxed) }
      return BusySignaller.Audience(
        addresses: view.nodes, login: host.core.configuration.memberLogin,
        source: host.core.configuration.bindSourceAddress)
    }
    signaller.audience.withLock { $0 = audience }
  }

  func closeAll() {
    isClosed = true
    busySignaller.take()?.stop()
    for socket in sockets.values { socket?.close() }
    sockets = [:]
  }

  private func connect(_ link: PeerLinkID, to address: ServerAddress, _ host: NodeHost) {
    sockets[link] = .some(nil)
    let (source, hasPassword): (String?, Bool) = host.lock.withLock {
      (host.core.configuration.bindSourceAddress, host.core.configuration.memberLogin != nil)
    }
    Connector.connect(
      host.mainLoop, to: address.host, port: address.port, from: source, as: host.security.linkIdentity,
      withinMilliseconds: 3000
    ) { [self] in
      guard sockets[link] != nil else { return }
      switch $0 {
      case .failure(let error): ended(link, error, host)
      case .success(let socket):
        Sockets.setNoDelay(socket.descriptor, true)
        Sockets.setKeepalive(socket.descriptor)
        sockets[link] = socket
        socket.start(
          received: { bytes in
            let now: Int64 = host.clock.wallMilliseconds()
            host.withCore { $0.peerReceived(link: link, bytes, now: now) }
          }, ended: { [self] in ended(link, $0, host) })
        if hasPassword { socket.verify(by: .tern) }
        let now: Int64 = host.clock.wallMilliseconds()
        host.withCore { $0.peerOpened(link: link, now: now) }
      }
    }
  }

  private func ended(_ link: PeerLinkID, _ error: SystemError?, _ host: NodeHost) {
    sockets[link] = nil
    let now: Int64 = host.clock.wallMilliseconds()
    let rejection: String? = error.map(\.description).flatMap {
      $0.contains("certificate") || $0.contains("unknown ca") || $0 == PeerProbe.tern.failure.description ? $0 : nil
    }
    host.withCore { $0.peerEnded(link: link, isRefused: error == .refused, rejection: rejection, now: now) }
  }

  /// On the thread that would store a vote.
  private func run(_ check: DirectoryCheck, _ host: NodeHost) {
    _ = host.effects.quorumStore.run {
      let problem: DirectoryCheck.Problem? = check.run(
        on: host.fileSystem, isWritable: SystemFile.isWritable(check.directory),
        room: SystemFile.room(in: check.directory))
      host.withCore { check.finish(problem: problem, $0) }
    }
  }

  // MARK: discovery

  private func discover(_ host: NodeHost) {
    findInstances(host) { [weak self, weak host] addresses, problem in
      host?.mainLoop.execute { [weak self, weak host] in
        guard self?.isClosed == false, let host else { return }
        let now: Int64 = host.clock.wallMilliseconds()
        host.withCore { $0.discovered(addresses, problem: problem, now: now) }
      }
    }
  }

  /// Calls `report` once, on any thread.
  func findInstances(_ host: NodeHost, _ report: @escaping @Sendable ([ServerAddress], _ problem: String?) -> Void) {
    let (port, names): (Int, [ServerAddress]) = host.withCore {
      ($0.configuration.announcedPort, $0.configuration.membership.join.addresses(port: $0.configuration.announcedPort))
    }
    let lookUp: @Sendable ([ServerAddress], String?) -> Void = { names, problem in
      host.security.setClusterNames(names.map(\.host))
      let body: @Sendable () -> Void = {
        let (addresses, failure): ([ServerAddress], String?) = Self.resolve(names)
        report(addresses, problem ?? failure)
      }
      if names.allSatisfy({ SocketAddress.numeric($0.host, port: 0) != nil }) { return body() }
      if !BackgroundThread.run(body) { report([], "the system has no more threads") }
    }
    guard let finder else { return lookUp(names, nil) }
    finder { entries, problem in
      let malformed: String? = entries.first { JoinList.address($0, port: port) == nil }.map {
        "'\(printable($0.utf8))' is not an address"
      }
      lookUp(entries.compactMap { JoinList.address($0, port: port) }, problem ?? malformed)
    }
  }

  /// A name without an address stays in the result, as an instance that does not answer. Blocks.
  private static func resolve(_ names: [ServerAddress]) -> ([ServerAddress], problem: String?) {
    var addresses: [ServerAddress] = []
    var problem: String?
    for name in names {
      do throws(SystemError) {
        addresses += try SocketAddress.resolve(name.host, port: name.port).compactMap(\.ip).map {
          ServerAddress(host: $0, port: name.port)
        }
      } catch {
        if error.code == 0, names.count > 1 { addresses.append(name) } else { problem = "\(name.host): \(error)" }
      }
    }
    return (addresses, problem)
  }
}
