internal import Synchronization
internal import TernEngine
internal import TernNode

/// Answers other clients while a script runs for long, and with it an event loop's thread and the node's lock are
/// taken.
///
/// The script's interpreter calls this regularly, on its own thread and under the lock. Nobody else could use the lock
/// meanwhile, so it may query sockets here, which is forbidden elsewhere. It serves only connections that have no state
/// in the process, looks at their input before it reads it, and reads only what it can answer at once. The rest stays
/// in the socket until the script has ended, as if it had just arrived. New connections are accepted, since SCRIPT KILL
/// usually comes on one.
///
/// Other event loops are made to wait for the lock. They stand still then until the script ends, so their clients are
/// served from here, too.
///
/// Nothing else happens on the node meanwhile, so nobody sees half a script.
final class BusyService {
  /// Longer requests wait for the script's end.
  private static let requestBytesMax = 64 << 10
  /// Checks take at most a tenth of the script's time, and are at least a millisecond apart.
  private static let pauseNanosecondsMin: Int64 = 1_000_000

  /// The thread that is answering clients; 0 for none. Only that thread looks for its own number, so no memory ordering
  /// is needed.
  private let servingThread = Atomic<UInt>(0)
  /// The script's loop, followed by those that wait for the lock.
  private var loops: [ClientLoop] = []
  private var listeners: [ListeningSocket] = []
  private var clients: [ClientConnection] = []
  /// Encrypted connections that were accepted during the script and have no client yet.
  private var handshakes: [Handshake] = []
  /// The listeners, followed by the clients.
  private var monitored: InputCheck = InputCheck()
  private var nextLook: Int64 = 0
  private var nextMeasurement: Int64 = 0

  /// The script's loop, if the caller is answering clients from here.
  var servingLoop: ClientLoop? { servingThread.load(ordering: .relaxed) == HostThread.current ? loops.first : nil }

  func install(_ host: NodeHost) {
    host.core.engine.scripting.onLongScript = { [unowned self, unowned host] phase in
      // A script of the embedding program runs on the program's thread, which must not use connections.
      if let loop = host.loops.first(where: \.reactor.isCurrent) { handle(phase, on: loop, of: host) }
    }
  }

  /// - Parameter loop: the one that runs the script
  private func handle(_ phase: LongScriptPhase, on loop: ClientLoop, of host: NodeHost) {
    switch phase {
    case .begins(let line):
      host.log(.warning, line)
      takeOver(loop, host)
      for other in host.loops where other !== loop { other.reactor.execute { host.lock.withLock {} } }
      look(host)
    case .goesOn: if HostClock.system.monotonicNanoseconds() >= nextLook { look(host) }
    case .ends:
      loops = []
      listeners = []
      clients = []
      handshakes = []
      monitored = InputCheck()
    }
  }

  /// Serves the clients of a loop that cannot run until the script has ended.
  private func takeOver(_ loop: ClientLoop, _ host: NodeHost) {
    loops.append(loop)
    loop.batch.answerBesideScript(host)
    if loop.isMain {
      listeners = host.listeners.sockets
      host.listeners.admissions.openArriving(host.core, now: host.core.engine.now)
    }
    let held: [ClientConnection] = host.core.engine.sessions.values
      .filter { !host.core.isMemberLink($0) }.compactMap(\.connection).filter { isHeld($0.loop) }
    clients = held.filter(\.isClean)
    monitored = InputCheck(listeners.map(\.descriptor) + clients.map(\.descriptor))
  }

  private func isHeld(_ loop: ClientLoop) -> Bool { loops.contains { $0 === loop } }

  /// Adds a connection that `look` has accepted.
  func add(_ client: ClientConnection) {
    guard client.session != nil else { return }
    clients.append(client)
    monitored.append(client.descriptor)
  }

  func add(_ handshake: Handshake) { handshakes.append(handshake) }

  private func continueHandshakes(_ reactor: Reactor) {
    // Removes those that have succeeded or failed.
    handshakes.removeAll { !$0.isOpen }
    for handshake in handshakes {
      reactor.resetHandshakePermit()
      handshake.isReady([.reading, .writing])
    }
  }

  private func look(_ host: NodeHost) {
    host.effects.ticker.noteServiceBesideScript()
    let started = HostClock.system.monotonicNanoseconds()
    for loop in host.loops where loop.isWaitingForLock && !isHeld(loop) { takeOver(loop, host) }
    servingThread.store(HostThread.current, ordering: .relaxed)
    if !handshakes.isEmpty { continueHandshakes(host.mainLoop) }
    monitored.check()
    for i in monitored.indices where monitored.isReady(i) || holdsInput(i) {
      if i < listeners.count {
        if listeners[i].isOpen { listeners[i].isReady(.reading) }
      } else if !answer(clients[i - listeners.count], host.core.engine) {
        monitored.ignore(i)
      }
    }
    servingThread.store(0, ordering: .relaxed)
    if started >= nextMeasurement { measure(host.core, now: started) }
    let now = HostClock.system.monotonicNanoseconds()
    nextLook = now + max(Self.pauseNanosecondsMin, 9 * (now - started))
  }

  /// Ticks do this otherwise. INFO, in the script or right after it, must not show the process as it was before the
  /// script.
  private func measure(_ core: NodeCore, now: Int64) {
    nextMeasurement = now + 100_000_000
    let usage: ProcessUsage = ProcessUsage.current()
    (core.process.cpu.user, core.process.cpu.system, core.process.memory) = (
      usage.cpu.user, usage.cpu.system, usage.memory
    )
    for session in core.engine.sessions.values where session.gates.contains(.replica) {
      if let client = session.connection, isHeld(client.loop), Sockets.hasHungUp(client.descriptor) {
        session.gates.insert(.hungUp)
      }
    }
  }

  /// The first request on an encrypted connection may have come with the end of the handshake.
  private func holdsInput(_ i: Int) -> Bool {
    i >= listeners.count && !monitored.isIgnored(i) && clients[i - listeners.count].holdsInput
  }

  /// Returns false if the rest must wait for the event loop after the script: the end of the connection, or a request
  /// that cannot be answered now.
  private func answer(_ client: ClientConnection, _ engine: Engine) -> Bool {
    guard client.isClean, let session = client.session else { return false }
    return withUnsafeTemporaryAllocation(byteCount: Self.requestBytesMax, alignment: 16) { room in
      let count = client.look(at: room)
      guard count > 0 else { return false }
      var answered = 0
      while answered < count {
        let consumed = engine.executeBesideScript(session, UnsafeRawBufferPointer(rebasing: room[answered..<count]))
        if consumed == 0 { break }
        answered += consumed
        if session.gates.contains(.closing) { answered = count }
      }
      // Sockets that are ready again can be read at once.
      var left = answered
      while left > 0, case let taken = client.take(room.baseAddress, left), taken > 0 { left -= taken }
      if answered > 0 { client.sendBesideScript(session, engine) }
      // An incomplete request may still arrive, unless it already fills the buffer.
      return client.isClean && (answered > 0 || count < room.count)
    }
  }
}

extension ClientConnection {
  /// An ordinary client without unprocessed input or unsent output, here and in the core.
  fileprivate var isClean: Bool {
    guard isIdle, !stream.isPrepared, let session else { return false }
    return session.held == nil && session.reply.count == 0
      && session.gates.isDisjoint(with: [.blocked, .closing, .replica, .monitor])
  }

  /// Like `take`, but leaves the bytes to be received again.
  fileprivate func look(at room: UnsafeMutableRawBufferPointer) -> Int {
    cipher == nil ? Sockets.peek(descriptor, room.baseAddress, room.count) : takeSealed(room, peeks: true)
  }

  func sendBesideScript(_ session: Session, _ engine: Engine) {
    let bytes = session.reply.count
    engine.noteTimeSlices(reads: 1, writes: bytes > 0 ? 1 : 0, bytes: bytes)
    if bytes > 0 { send(session.reply) }
    if unsentBytes > 0 { reactor.execute { self.outputKept() } }
    guard session.gates.contains(.closing) else { return }
    // The connection is closed when the lock is free, but the client need not wait for that.
    if unsentBytes == 0 { Sockets.endSending(descriptor) }
    isClosing = true
    reactor.execute { self.flush() }
  }
}
