/// Idempotent producers of Redis 8.6: XADD with IDMP or IDMPAUTO adds a repeated message only once.
extension StreamCommands {
  static let idempotenceArgument: CommandArgument = CommandArgument(
    "idmp",
    .oneOf([
      CommandArgument("pid", .string, token: "IDMPAUTO"),
      CommandArgument(
        "idmp-with-ids", .block([CommandArgument("pid", .string), CommandArgument("iid", .string)]), token: "IDMP"),
    ]), since: "8.6.0", optional: true)

  static let xcfgsetSpec: CommandSpec = CommandSpec(
    "XCFGSET", arity: -2, flags: [.write, .fast], keys: [.one([.readWrite, .update])], categories: [.stream],
    group: .stream,
    since: "8.6.0", summary: "Sets how long a stream remembers the messages of a producer, and how many.",
    complexity: "O(1)",
    arguments: [
      .key, CommandArgument("idmp-duration", .integer, token: "IDMP-DURATION", optional: true),
      CommandArgument("idmp-maxsize", .integer, token: "IDMP-MAXSIZE", optional: true),
    ], handler: configure)

  static let xidmprecordSpec: CommandSpec = CommandSpec(
    "XIDMPRECORD", arity: 5, flags: [.write, .denyOOM, .fast, .systemCommand], keys: [.one([.readWrite, .update])],
    categories: [.stream],
    group: .stream, since: "8.6.2",
    summary: "Notes that an entry is a producer's message. Redis writes it to its append-only file.",
    complexity: "O(N) in the messages of the producer",
    arguments: [
      .key, CommandArgument("pid", .string), CommandArgument("iid", .string), CommandArgument("stream-id", .string),
    ],
    handler: recordMessage)

  /// The positions of the arguments of IDMP or IDMPAUTO.
  struct Producer {
    let name: Int
    /// nil with IDMPAUTO.
    let message: Int?

    /// nil if no such option begins at `index`.
    init?(_ call: Call, _ index: Int) throws(CommandError) {
      let isAutomatic: Bool = index + 1 < call.count && call.is(index, "IDMPAUTO")
      guard isAutomatic || index + 2 < call.count && call.is(index, "IDMP") else { return nil }
      name = index + 1
      message = isAutomatic ? nil : index + 2
      guard call[name].count > 0 else {
        throw CommandError("ERR syntax error, \(isAutomatic ? "IDMPAUTO" : "IDMP") requires a non-empty producer ID")
      }
      if let message, call[message].count == 0 {
        throw CommandError("ERR syntax error, IDMP requires a non-empty idempotent ID")
      }
    }

    /// - Parameter first: the position of the first field. IDMPAUTO takes a digest of the pairs, whatever their order
    ///   is.
    func messageID(_ call: Call, first: Int) -> [UInt8] {
      if let message { return call.bytes(message) }
      let pairs: [[UInt8]] = stride(from: first, to: call.count - 1, by: 2).map { i in
        SHA1.digest(Array("\(call[i].count):".utf8) + call[i].buffer + call[i + 1].buffer)
      }
      return SHA1.digest(Array(pairs.sorted { $0.lexicographicallyPrecedes($1) }.joined()))
    }
  }

  /// - Parameters:
  ///   - first: the position of the first field
  ///   - add: adds the entry
  static func add(
    _ call: Call, from producer: Producer, first: Int, choice: StreamIDChoice,
    _ add: () throws(CommandError) -> StreamID?
  ) throws(CommandError) -> StreamID? {
    let message: [UInt8] = producer.messageID(call, first: first)
    let isReplayed: Bool = !call.session.gates.isDisjoint(with: [.primaryLink, .loader])
    if case .automatic = choice {
      // Redis has made the decision: it sends a new message with its id, and a repetition as it was received.
      if isReplayed { return nil }
      if let id = try call.database.sentEntry(call.key(1), producer: call[producer.name].buffer, message: message) {
        return id
      }
    } else if !isReplayed {
      throw CommandError("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs")
    }
    guard let id: StreamID = try add() else { return nil }
    try call.database.noteSent(call.key(1), producer: call[producer.name].buffer, message: message, id: id)
    return id
  }

  private static func existingStream(_ call: Call) throws(CommandError) -> StreamView {
    guard let stream: StreamView = try call.database.existingStream(call.key(1)) else { throw .noSuchKey }
    return stream
  }

  private static func configure(_ call: Call) throws(CommandError) {
    var settings: StreamIdempotence = call.database.idempotence(of: try existingStream(call))
    guard call.count > 2 else { throw CommandError("ERR At least one parameter must be specified") }
    var given: Set<String> = []
    for i in stride(from: 2, to: call.count, by: 2) {
      let isDuration: Bool = call.is(i, "IDMP-DURATION")
      guard i + 1 < call.count, isDuration || call.is(i, "IDMP-MAXSIZE") else { throw .syntax }
      let (name, most, unit): (String, Int64, String) =
        isDuration ? ("IDMP-DURATION", 86_400, "seconds") : ("IDMP-MAXSIZE", 10_000, "entries")
      guard given.insert(name).inserted else { throw CommandError("ERR \(name) specified multiple times") }
      let value: Int = Int(
        try call.integer(i + 1, in: 1...most, or: CommandError("ERR \(name) must be between 1 and \(most) \(unit)")))
      if isDuration { settings.seconds = value } else { settings.messagesMax = value }
    }
    try call.database.setIdempotence(call.key(1), settings)
    call.reply.ok()
  }

  private static func recordMessage(_ call: Call) throws(CommandError) {
    let id: StreamID = try id(call, 4)
    guard call[2].count > 0 else { throw CommandError("ERR producer ID must be non-empty") }
    guard call[3].count > 0 else { throw CommandError("ERR idempotent ID must be non-empty") }
    guard try existingStream(call).entry(id) != nil else { throw CommandError("ERR No such message in stream") }
    let known: StreamID? = try call.database.sentEntry(call.key(1), producer: call[2].buffer, message: call.bytes(3))
    guard known ?? id == id else {
      throw CommandError("ERR IID already exists for this producer with a different stream ID")
    }
    if known == nil {
      try call.database.noteSent(call.key(1), producer: call[2].buffer, message: call.bytes(3), id: id)
    }
    call.reply.ok()
  }
}
