internal import TernEngine
internal import TernNode

extension NodeHost {
  /// The network part of MIGRATE: a background thread encodes the values, unless they are short, and the main loop
  /// sends them and reads the replies. No other client waits.
  func migrate(_ migration: Migration) {
    let encode: @Sendable () -> Void = { [self] in
      let (bytes, sent) = migration.request(now: clock.wallMilliseconds())
      mainLoop.execute { MigrationLink(self, migration, bytes, sent).start() }
    }
    if migration.isShort { encode() } else { inBackground(encode) }
  }
}

/// The exchange with the target of one MIGRATE. Used on the main loop.
private final class MigrationLink: @unchecked Sendable {
  private let host: NodeHost
  private let migration: Migration
  /// The RESTORE commands.
  private let request: [UInt8]
  /// Indices of the keys that were sent, in order.
  private let sent: [Int]
  private var connection: MigrationConnection?
  /// The connection was idle, and has not answered yet. The target may have closed it a moment ago.
  private var isUnproven = false
  private var parser = RESPReplyParser()
  /// Replies to RESTORE. It is negative while those to AUTH and SELECT are missing.
  private var replies = 0
  private var taken: [Int] = []
  private var error: String?
  private var timeout: ReactorTimer?
  private var isWritten = false
  private var isOver = false

  init(_ host: NodeHost, _ migration: Migration, _ request: [UInt8], _ sent: [Int]) {
    self.host = host
    self.migration = migration
    self.request = request
    self.sent = sent
  }

  func start() {
    // All keys have expired meanwhile.
    guard !sent.isEmpty else { return finish(.answered(taken: [], error: nil)) }
    guard (1...65535).contains(migration.port) else { return finish(.unreachable("connecting to")) }
    guard let idle: MigrationConnection = host.effects.idleMigrations.take(for: migration) else { return connect() }
    isUnproven = true
    use(idle)
  }

  private func connect() {
    let limit = migration.timeoutMilliseconds
    Connector.connect(
      host.mainLoop, to: migration.host, port: migration.port, as: host.security.migrationIdentity,
      withinMilliseconds: limit
    ) { [self] in
      switch $0 {
      // Redis connects without waiting, and so reports this error when it writes.
      case .failure: finish(.unreachable("writing to"))
      case .success(let socket): use(MigrationConnection(socket))
      }
    }
  }

  private func use(_ connection: MigrationConnection) {
    self.connection = connection
    connection.onBytes = { [self] in received($0) }
    connection.onEnd = { [self] in broke("reading from") }
    // The password is sent each time, as it may have changed.
    let isPrepared: Bool = connection.database == migration.target && migration.authentication.isEmpty
    replies = isPrepared ? 0 : -migration.prologueCount
    send(isPrepared ? request : migration.prologue)
  }

  private func send(_ bytes: [UInt8]) {
    alive()
    isWritten = false
    connection?.socket.send(bytes) { [self, weak connection] error in
      guard let connection, connection === self.connection else { return }
      isWritten = true
      if error != nil { broke("writing to") } else { alive() }
    }
  }

  /// There was progress: restarts the timeout.
  private func alive() {
    timeout?.cancel()
    guard !isOver else { return }
    timeout = host.mainLoop.schedule(inMilliseconds: migration.timeoutMilliseconds) { [self] in
      fail(isWritten ? "reading from" : "writing to")
    }
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    guard !isOver else { return }
    isUnproven = false
    alive()
    parser.append(bytes)
    do {
      while let reply = try parser.next() { take(reply) }
    } catch {
      fail("reading from")
    }
  }

  private func take(_ reply: RESPValue) {
    guard !isOver else { return }
    let index = replies
    replies += 1
    if reply.isError {
      error = error ?? reply.text
      if index < 0 { return finish(.answered(taken: [], error: error)) }
    } else if index >= 0, index < sent.count {
      taken.append(sent[index])
    }
    if replies == 0 {
      connection?.database = migration.target
      send(request)
    } else if replies == sent.count {
      // After an error the connection may be useless: the target may now require a password, for example.
      if error == nil, isWritten, let idle: MigrationConnection = exchange(&connection, with: nil) {
        host.effects.idleMigrations.keep(idle, of: migration, on: host.mainLoop)
      }
      finish(.answered(taken: taken, error: error))
    }
  }

  /// The connection has ended. If it was an idle one, a new one is tried once, as Redis does.
  private func broke(_ what: String) {
    guard isUnproven, !isOver, !host.effects.ticker.isStopped else { return fail(what) }
    isUnproven = false
    timeout?.cancel()
    exchange(&connection, with: nil)?.close()
    connect()
  }

  private func fail(_ what: String) {
    guard !isOver else { return }
    finish(.interrupted(taken: taken, what))
  }

  private func finish(_ outcome: Migration.Outcome) {
    guard !isOver else { return }
    isOver = true
    timeout?.cancel()
    exchange(&connection, with: nil)?.close()
    let now = host.clock.wallMilliseconds()
    host.withCore { core in
      core.process.idleMigrationConnections = host.effects.idleMigrations.count
      core.migrationFinished(migration, outcome, now: now)
    }
  }
}
