internal import TernEngine
internal import TernFormats

/// Executes the commands of an append-only file. The file may have commands of newer servers or modules, or scripts
/// that are missing here. Their changes would be lost, so the server does not start.
enum LoggedCommand {
  private static let misunderstandings = [
    "ERR wrong number of arguments", "ERR syntax error", "ERR unknown ", "ERR Unknown ", "ERR Unsupported option",
    "ERR Bad data format",
    "ERR DUMP payload version or checksum are wrong", "NOSCRIPT ", "ERR Function not found",
    "ERR scripts cannot run here", "ERR Error compiling ",
  ]

  /// Whether the error means that this server does not support the command. All other errors mean that the data differ
  /// from those for which the command was logged.
  static func isMisunderstood(error: String) -> Bool { misunderstandings.contains { error.hasPrefix($0) } }

  /// Whether it publishes something else than a change of the members or the users.
  static func isOnlyMessage(_ arguments: [[UInt8]]) -> Bool {
    arguments.count == 3
      && ["PUBLISH", "SPUBLISH"].contains(String(decoding: arguments[0], as: UTF8.self).uppercased())
      && !arguments[1].elementsEqual(QuorumNode.membersChannel.utf8)
      && !arguments[1].elementsEqual(UserChange.channel.utf8)
  }

  /// Executes a command of an AOF. Returns an error that must prevent the start. A command that now fails, but
  /// succeeded when it was logged, shows that the data differ. As in Redis, this is logged, and only prevents the start
  /// if `propagation-error-behavior` is `panic`.
  static func execute(
    _ arguments: [[UInt8]], _ session: Session, _ engine: Engine, _ effects: EffectList, file: String, panics: Bool
  ) -> String? {
    if arguments.count == 2, String(decoding: arguments[0], as: UTF8.self).uppercased() == "SELECT" {
      guard let index = Decimal.parse(arguments[1]), index >= 0, index < Int64(engine.databaseCount) else {
        return
          """
          The append only file selects database '\(printable(arguments[1]))', this server has \
          \(engine.databaseCount) databases
          """
      }
      session.databaseIndex = Int(index)
      return nil
    }
    guard let name = arguments.first, let record = engine.table.find(declared: String(decoding: name, as: UTF8.self))
    else {
      let name: String = printable(arguments.first ?? [])
      return "Unknown command '\(name)' reading the append only file \(file)\(MissingModule.remark(onCommand: name))"
    }
    // Versions before Redis 7 may log scripts instead of their effects, so scripts run again.
    engine.effects.isSuspended = true
    engine.execute(session, arguments)
    engine.effects.isSuspended = false
    let reply = session.reply.bytes
    defer { session.reply.removeAll() }
    guard reply.first == UInt8(ascii: "-") else { return nil }
    let line = printable(Array(reply.dropFirst().prefix { $0 != 13 }), count: 1024)
    let failure = "The command '\(record.pointee.fullName)' failed with '\(line)' reading the append only file \(file)"
    if isMisunderstood(error: line) || panics { return failure }
    let text: String =
      """
      == CRITICAL == This server is sending an error to its AOF-loading-client: '\(logText(line))' after \
      processing the command '\(record.pointee.fullName.lowercased())'
      """
    effects.append(.log(.warning, text))
    return nil
  }

  /// An error in the format of Redis's log.
  static func logText(_ line: String) -> String { line.hasPrefix("ERR ") ? String(line.dropFirst(4)) : "-\(line)" }
}
