internal import TernEngine

/// A parsed request from a follower to its leader. `Relay` describes each request and its reply.
enum RelayRequest {
  /// The arguments of TERN-RUN, which carries a batch of one client's commands.
  struct Run {
    let client: Int64
    let database: Int
    let flags: [UInt8]
    /// The name of the client's user, or nil if the commands come from the follower itself.
    let user: [UInt8]?
    /// The client's network address. It is sent only with the client's first run on a link, and is empty otherwise.
    let address: String
    let bytes: [UInt8]

    var isProgram: Bool { flags.contains(Relay.Flag.isProgram) }
  }

  case from(Origin)
  case begin
  case read
  case committed
  /// Asks for the leader's position in the log. A program's call ends with this request if the caller wants a token for
  /// reading its own write later.
  case position
  case run(Run)
  case end(client: Int64)
  case hangUp(client: Int64)
  case limits(client: Int64, [UInt8])
  case listen(client: Int64, SubscriptionKind, name: [UInt8], isSubscribed: Bool)
  case ping(number: Int64, time: Int64)
  case versions(Takeover)
  case script(ScriptChange)
  case scripts(digest: String)

  /// Parses a REPLCONF command. Returns nil if its option does not belong to the relay.
  init?(_ call: Call) throws(CommandError) {
    func number(_ index: Int) throws(CommandError) -> Int64 { try call.integer(index, or: .notInteger) }
    switch call.count {
    case 8... where call.is(1, "TERN-RUN"):
      var bytes: [UInt8] = call.bytes(7)
      for index in 8..<call.count { bytes += call[index].buffer }
      // For a program's call, `RelayLeader` checks the database later and refuses only that call. An error here would
      // end the whole link.
      let databases: Int = call[4].buffer.contains(Relay.Flag.isProgram) ? .max : call.engine.databaseCount
      let database: Int64 = try call.integer(3, in: 0...Int64(databases - 1), or: .databaseOutOfRange)
      self = .run(
        Run(
          client: try call.integer(2, in: 0...Int64.max, or: .notInteger), database: Int(database),
          flags: call.bytes(4),
          user: call[5].count == 0 ? nil : call.bytes(5), address: call[6].count == 0 ? "" : printable(call.bytes(6)),
          bytes: bytes))
    case 2 where call.is(1, "TERN-COMMITTED"): self = .committed
    case 2 where call.is(1, "TERN-READ"): self = .read
    case 2 where call.is(1, "TERN-POSITION"): self = .position
    case 2 where call.is(1, "TERN-RELAY"): self = .begin
    case 3 where call.is(1, "TERN-END"): self = .end(client: try number(2))
    case 3 where call.is(1, "TERN-HANGUP"): self = .hangUp(client: try number(2))
    case 4 where call.is(1, "TERN-PING"): self = .ping(number: try number(2), time: try number(3))
    case 4 where call.is(1, "TERN-FROM"): self = .from(Origin(name: call.bytes(2), number: try number(3)))
    case 4 where call.is(1, "TERN-LIMITS"): self = .limits(client: try number(2), call.bytes(3))
    case 6 where call.is(1, "TERN-LISTEN"):
      guard let kind = SubscriptionKind(rawValue: try number(3)) else { throw .syntax }
      self = .listen(client: try number(2), kind, name: call.bytes(4), isSubscribed: try number(5) != 0)
    case 3... where call.is(1, "TERN-VERSIONS"):
      guard !call.count.isMultiple(of: 2) else { throw .syntax }
      var versions: [String: Int] = [:]
      for index in stride(from: 3, to: call.count, by: 2) { versions[call.text(index)] = Int(try number(index + 1)) }
      self = .versions(Takeover(by: printable(call.bytes(2)), report: versions))
    case 3 where call.is(1, "TERN-SCRIPTS"): self = .scripts(digest: call.text(2))
    case 4... where call.is(1, "TERN-SCRIPT"):
      guard let kind = ScriptChange.Kind(rawValue: try number(2)), kind == .evaluated || kind == .loaded else {
        throw .syntax
      }
      self = .script(ScriptChange(kind, sha1: call.bytes(3), source: (4..<call.count).flatMap { call.bytes($0) }))
    default: return nil
    }
  }
}
