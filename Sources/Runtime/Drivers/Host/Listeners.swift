import TernEngine
internal import TernFormats
internal import TernNode

/// Why a node cannot listen.
package struct ListenError: Error, Sendable, CustomStringConvertible {
  package enum Subject: Sendable {
    case port(Int, address: String)
    case unixSocket(String)
    case certificates
  }

  package let subject: Subject
  package let reason: String
  /// The system's error number, or 0.
  package let code: Int32

  init(_ subject: Subject, _ error: SystemError) {
    self.subject = subject
    reason = error.description
    code = error.code
  }

  package var port: Int? { if case .port(let port, _) = subject { port } else { nil } }

  package var description: String {
    switch subject {
    case .port(let port, let address):
      "Could not create server TCP listening socket \(address):\(port): bind: \(reason)"
    case .unixSocket(let path): "Failed opening Unix socket: bind: \(path): \(reason)"
    case .certificates: "Failed to configure TLS: \(reason)"
    }
  }
}

/// The sockets on which a node listens, and the certificates that it shows there. From any thread.
package final class Listeners: @unchecked Sendable {
  private unowned let host: NodeHost
  let admissions: Admissions
  /// Guards `open`.
  private let lock: HostLock = HostLock()
  private var open: [ListeningSocket] = []
  /// Held while the addresses or the certificates change.
  private let changeLock: HostLock = HostLock()

  init(_ host: NodeHost) {
    self.host = host
    admissions = Admissions(host)
  }

  var sockets: [ListeningSocket] { lock.withLock { open } }

  /// Opens all configured addresses. Blocks, so do not call it on an event loop.
  func listen(_ configuration: Configuration) throws(ListenError) {
    var opened: [ListeningSocket] = []
    do throws(ListenError) {
      let ports = try listenTCP(configuration, (plain: true, tls: true), &opened)
      host.withCore { $0.setListeningPorts(ports) }
      try listenUnix(configuration, &opened)
    } catch {
      close(opened)
      throw error
    }
    lock.withLock { open = opened }
  }

  /// Which of the two ports to open or replace.
  private typealias PortChoice = (plain: Bool, tls: Bool)

  /// `opened` contains the opened sockets even if this throws.
  private func listenTCP(
    _ configuration: Configuration, _ choice: PortChoice, _ opened: inout [ListeningSocket]
  ) throws(ListenError) -> ListeningPorts {
    // For redis-server, port 0 means no TCP; with `Options.choosesPort` the system chooses one.
    var ports = ListeningPorts()
    if choice.plain, configuration.port != 0 || host.options.choosesPort {
      ports.plain = try listen(on: configuration.port, isEncrypted: false, configuration, &opened)
    }
    if choice.tls, configuration.tlsPort != 0 || host.options.choosesTLSPort {
      ports.tls = try listen(on: configuration.tlsPort, isEncrypted: true, configuration, &opened)
    }
    return ports
  }

  /// Returns the bound port. That is `port` even without a listener, as for redis-server: `bind ""` names no address,
  /// and all optional ones may be missing.
  private func listen(
    on port: Int, isEncrypted: Bool, _ configuration: Configuration, _ opened: inout [ListeningSocket]
  ) throws(ListenError) -> Int {
    var bound: Int?
    for word in configuration.bind.addresses {
      let isOptional = word.hasPrefix("-")
      let name = isOptional ? String(word.dropFirst()) : word
      let ip = name == "*" ? "0.0.0.0" : name == "::*" ? "::" : name
      do throws(ListenError) {
        let socket = try bind(ip, shown: name, port: bound ?? port, isEncrypted: isEncrypted, configuration)
        bound = bound ?? socket.port
        opened.append(socket)
      } catch {
        // A missing address family is not an error if the address is marked as optional.
        let isMissing = Errno.isAddressMissing(error.code)
        let isUnimportant = isOptional && isMissing
        // The default contains `-::*`, which is not worth a message on machines without IPv6.
        if !isUnimportant || configuration.bind != BindAddresses() { host.log(.warning, "Warning: \(error)") }
        if isUnimportant { continue }
        throw error
      }
    }
    return bound ?? port
  }

  private func bind(
    _ ip: String, shown: String, port: Int, isEncrypted: Bool, _ configuration: Configuration
  ) throws(ListenError) -> ListeningSocket {
    do throws(SystemError) {
      // Uses the first address of a name, like Redis.
      guard let address = try SocketAddress.resolve(ip, port: port).first else {
        throw SystemError(Errno.addressNotAvailable)
      }
      return try listen(at: address, isEncrypted: isEncrypted, configuration) {
        ConnectionAddress(remote: $1, local: .local(of: $0))
      }
    } catch {
      throw ListenError(.port(port, address: shown), error)
    }
  }

  private func listenUnix(_ configuration: Configuration, _ opened: inout [ListeningSocket]) throws(ListenError) {
    guard let path = configuration.unixsocket else { return }
    let full = FilePaths.join(configuration.dir.path, path)
    do throws(SystemError) {
      let address = try SocketAddress(unixPath: full)
      let socket = try SocketFile.replacingDead(full, address) { () throws(SystemError) in
        try listen(at: address, isEncrypted: false, configuration) { _, _ in ConnectionAddress(path: full) }
      }
      opened.append(socket)
      if let group = configuration.unixsocketgroup { try SystemFile.setGroup(of: full, to: group) }
      // The socket begins as its owner's alone.
      if configuration.unixsocketperm != 0 {
        try? SystemFile.setPermissions(of: full, to: UInt32(configuration.unixsocketperm))
      } else if configuration.unixsocketgroup != nil {
        try? SystemFile.setPermissions(of: full, to: 0o660)
      }
    } catch {
      throw ListenError(.unixSocket(full), error)
    }
  }

  private func listen(
    at address: SocketAddress, isEncrypted: Bool, _ configuration: Configuration,
    _ describe: @escaping (Int32, SocketAddress) -> ConnectionAddress
  ) throws(SystemError) -> ListeningSocket {
    let socket = try ListeningSocket(host.mainLoop, address, backlog: configuration.tcpBacklog) {
      [unowned self] descriptor, remote in
      let address = describe(descriptor, remote)
      if isEncrypted { return admissions.shakeHands(descriptor, address) }
      admissions.admitClient(descriptor, address)
    } refused: { [unowned self] error in
      host.log(.warning, "Accepting client connection: \(error)")
    }
    socket.isEncrypted = isEncrypted
    socket.isFull = { [unowned self] in admissions.isFull }
    host.mainLoop.execute { socket.begin(for: .reading) }
    return socket
  }

  /// CONFIG SET of ports, addresses or certificates. Existing connections stay. If the new ones cannot be used, the old
  /// ones are kept.
  func relisten(_ change: NodeEffect.Relisten) {
    let configuration = host.withCore { $0.configuration }
    let change = UncheckedTransfer(change)
    host.inBackground { [self, host] in
      let succeeded = changeLock.withLock {
        adopt(configuration, instead: change.value.old, changed: change.value.changed)
      }
      let now = host.clock.wallMilliseconds()
      // Before the reply: from then on, no password may travel as it did before.
      if change.value.changed.contains("tls-cluster") { host.companions.mirror.update(host) }
      host.withCore { $0.listened(change.value, succeeded: succeeded, now: now) }
    }
  }

  /// Loads renewed certificates for new connections. Call this on the main loop.
  func renewCertificates() {
    host.inBackground { [self, host] in
      let configuration = host.withCore { $0.configuration }
      switch changeLock.withLock({ host.security.renew(configuration) }) {
      case .unchanged: break
      case .done: host.log(.notice, "The TLS certificates have changed, and are used for new connections from now on")
      case .failed(let reason):
        host.log(.warning, "The TLS certificates have changed, but the new ones cannot be used: \(reason)")
      }
    }
  }

  private func adopt(_ configuration: Configuration, instead old: Configuration, changed: [String]) -> Bool {
    if changed.contains(where: Directive.concernsTLS), let problem = host.security.load(configuration) {
      host.log(.warning, "\(ListenError(.certificates, SystemError(problem)))")
      return false
    }
    let isMoved = changed.contains("bind")
    let choice = (plain: isMoved || changed.contains("port"), tls: isMoved || changed.contains("tls-port"))
    if relisten(configuration, instead: old, choice) { return true }
    _ = host.security.load(old)
    return false
  }

  private func relisten(_ configuration: Configuration, instead old: Configuration, _ choice: PortChoice) -> Bool {
    func isReplaced(_ socket: ListeningSocket) -> Bool {
      !socket.isUnixSocket && (socket.isEncrypted ? choice.tls : choice.plain)
    }
    let all = sockets
    let former = all.filter(isReplaced)
    var opened: [ListeningSocket] = []
    var ports: ListeningPorts?
    var succeeded = true
    var isFormerOpen = true
    func closeFormer() {
      close(former)
      isFormerOpen = false
    }
    do throws(ListenError) {
      do throws(ListenError) {
        ports = try listenTCP(configuration, choice, &opened)
        closeFormer()
      } catch {
        guard error.code == Errno.addressInUse, [old.port, old.tlsPort].contains(error.port) else { throw error }
        // The old addresses may prevent binding the new ones to the same port.
        close(opened)
        opened = []
        closeFormer()
        ports = try listenTCP(configuration, choice, &opened)
      }
    } catch {
      succeeded = false
      close(opened)
      opened = []
      host.log(.warning, "Unable to listen on this port: \(error)")
      if isFormerOpen { return false }
      ports = try? listenTCP(old, choice, &opened)
    }
    let new = ports ?? old.ports
    host.withCore { core in
      core.setListeningPorts(
        ListeningPorts(
          plain: choice.plain ? new.plain : core.process.ports.plain, tls: choice.tls ? new.tls : core.process.ports.tls
        ))
    }
    lock.withLock { open = all.filter { !isReplaced($0) } + opened }
    return succeeded
  }

  private func close(_ listeners: [ListeningSocket]) {
    for listener in listeners { listener.file?.remove() }
    host.mainLoop.executeAndWait { for listener in listeners { listener.closeDescriptor() } }
  }

  /// Do not call this on the main loop.
  func closeAll() {
    close(sockets)
    lock.withLock { open = [] }
  }

  /// For a process that ends without closing its sockets.
  package func removeSocketFile() { for listener in sockets { listener.file?.remove() } }

  /// Whether clients can connect, over TCP or a unix socket.
  package var isListening: Bool { !sockets.isEmpty }

  /// The names of the listeners for the log and INFO: `tcp`, `tls` and `unix`.
  package var kinds: [String] {
    let kinds = Set(sockets.map { $0.isUnixSocket ? "unix" : $0.isEncrypted ? "tls" : "tcp" })
    return kinds.sorted()
  }

  /// The address of the first TCP listener.
  package var boundPort: Int? { sockets.first { !$0.isUnixSocket }?.port }
}
