internal import TernNode

/// A connection to a target of MIGRATE. Used on the main loop.
final class MigrationConnection: @unchecked Sendable {
  let socket: LinkSocket
  /// The database that the target has selected; nil before the first SELECT.
  var database: Int64?
  /// These belong to the migration that uses the connection, or to the list of idle ones.
  var onBytes: (UnsafeRawBufferPointer) -> Void = { _ in }
  var onEnd: () -> Void = {}

  init(_ socket: LinkSocket) {
    self.socket = socket
    Sockets.setNoDelay(socket.descriptor, true)
    socket.start(received: { [self] in onBytes($0) }, ended: { [self] _ in onEnd() })
  }

  func close() {
    (onBytes, onEnd) = ({ _ in }, {})
    socket.close()
  }
}

/// Keeps the connections of MIGRATE for a while, as Redis does. Tools move keys one by one, and would use up the local
/// ports with a new connection for each. Used on the main loop.
final class IdleMigrationConnections: @unchecked Sendable {
  private static let idleMillisecondsMax: Int64 = 10_000
  private static let countMax: Int = 64

  /// A connection keeps its user, so only the same credentials may use it again.
  private struct Target: Hashable {
    let host: String
    let port: Int
    let authentication: [[UInt8]]

    init(_ migration: Migration) {
      (host, port, authentication) = (migration.host, migration.port, migration.authentication)
    }
  }

  private var idle: [Target: (connection: MigrationConnection, timer: ReactorTimer)] = [:]

  var count: Int { idle.count }

  func take(for migration: Migration) -> MigrationConnection? { take(Target(migration)) }

  private func take(_ target: Target) -> MigrationConnection? {
    guard let (connection, timer) = idle.removeValue(forKey: target) else { return nil }
    timer.cancel()
    return connection
  }

  /// Closes the connection instead if there are enough.
  func keep(_ connection: MigrationConnection, of migration: Migration, on reactor: Reactor) {
    let target = Target(migration)
    guard idle[target] == nil, idle.count < Self.countMax else { return connection.close() }
    let drop: @Sendable () -> Void = { [weak self] in self?.take(target)?.close() }
    connection.onBytes = { _ in drop() }
    connection.onEnd = drop
    idle[target] = (connection, reactor.schedule(inMilliseconds: Self.idleMillisecondsMax, drop))
  }
}
