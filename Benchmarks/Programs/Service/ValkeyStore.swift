import Tern
import TernDrivers
import TernWire

/// The same on a Valkey primary, with a sorted set for each owner, and as few round trips as that allows.
struct ValkeyStore: TicketStore {
  struct Failure: Error {
    let reason: String
  }

  /// All tasks of the instance pipeline their reads on it.
  let reads: ServerConnection
  /// The task's own, since WAITAOF blocks it.
  let writes: ServerConnection

  private static let wait: [UInt8] = RESPCommand.encode("WAITAOF", "1", "1", "0")
  private let coder: JSONValueCoder = JSONValueCoder()

  static func connection(to port: Int) -> ServerConnection {
    ServerConnection(ServerAddress(host: "127.0.0.1", port: port), onPush: { _ in }, onEnd: { _ in })
  }

  func get(_ id: Int) async throws -> Ticket? { try await stored(id).map { try coder.decode(Ticket.self, from: $0) } }

  func page(of owner: String, size: Int) async throws -> [Ticket] {
    let keys: [RESPValue] =
      try await send([RESPCommand.encode("ZRANGE", "owner:\(owner)", "0", "\(size - 1)", "REV")], on: reads)[0].elements ?? []
    let values: RESPValue = try await send([RESPCommand.encode([Array("MGET".utf8)] + keys.compactMap(\.bytes))], on: reads)[0]
    return try (values.elements ?? []).compactMap(\.bytes).map { try coder.decode(Ticket.self, from: $0) }
  }

  func insert(for owner: String) async throws {
    let id: Int64? = try await send([RESPCommand.encode("INCR", "tickets")], on: reads)[0].integerValue
    try await insert([Ticket(id: Int(id ?? 0), owner: owner)], waits: true)
  }

  func insert(_ tickets: [Ticket], waits: Bool) async throws {
    var commands: [[UInt8]] = [RESPCommand.encode("MULTI")]
    for ticket in tickets {
      commands.append(RESPCommand.encode([Array("SET".utf8), Array("ticket:\(ticket.id)".utf8), try coder.encode(ticket)]))
      commands.append(RESPCommand.encode("ZADD", "owner:\(ticket.owner)", "\(ticket.opened)", "ticket:\(ticket.id)"))
    }
    _ = try await send(commands + [RESPCommand.encode("EXEC")] + (waits ? [Self.wait] : []), on: writes)
  }

  func edit(_ id: Int) async throws {
    while let old: [UInt8] = try await stored(id) {
      var ticket: Ticket = try coder.decode(Ticket.self, from: old)
      ticket.edits += 1
      let words: [[UInt8]] = [Array("SET".utf8), Array("ticket:\(id)".utf8), try coder.encode(ticket), Array("IFEQ".utf8), old]
      // An attempt that has failed need not wait for the disks.
      guard try await send([RESPCommand.encode(words)], on: writes)[0] != .null else { continue }
      _ = try await send([Self.wait], on: writes)
      return
    }
  }

  private func stored(_ id: Int) async throws -> [UInt8]? {
    try await send([RESPCommand.encode("GET", "ticket:\(id)")], on: reads)[0].bytes
  }

  /// Returns a reply for each command.
  func send(_ commands: [[UInt8]], on connection: ServerConnection) async throws -> [RESPValue] {
    let replies: [RESPValue] = try await withCheckedThrowingContinuation { continuation in
      connection.send(Array(commands.joined()), replies: commands.count, withinMilliseconds: 30_000) { result, _ in
        continuation.resume(with: result.mapError { Failure(reason: "\($0)") })
      }
    }
    if let error: RESPValue = replies.first(where: \.isError) { throw Failure(reason: error.text ?? "") }
    return replies
  }
}
