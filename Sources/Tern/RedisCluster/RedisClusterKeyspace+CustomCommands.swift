internal import TernDrivers
internal import TernEngine

/// Commands of the program. The servers cannot run them, so this process does, on copies of their keys; a script then applies the effects if
/// the keys are still unchanged, and otherwise it begins again. So each command is a transaction here, too.
extension RedisClusterKeyspace {
  /// Runs a command of the program. It need not be registered. All its keys must be in one slot.
  ///
  /// The command runs in this process, perhaps several times, until no other client has changed its keys meanwhile: it must have no side effects.
  /// It costs two round trips, and a copy of each value that it uses. For large or busy values, use a script.
  ///
  /// - Throws: errors of the command, and of ``run(_:)-(KeyspaceCommand<Value>)``. ``TernError/Code/conflict`` if its keys changed during each
  ///   attempt within ``limit``.
  @discardableResult
  public func run<Command: CustomCommand>(_ command: Command) async throws -> Command.Output { try await run(command, within: nil) }

  /// - Parameter limit: by default ``limit``.
  package func run<Command: CustomCommand>(_ command: Command, within limit: Duration?) async throws -> Command.Output {
    let answer = try await transact(command.keys, until: TaskClock.system.after(limit ?? self.limit)) { db in
      try Self.converting { try CommandValue.encode(try command.run(db)) }
    }
    return try CommandValue.output(Command.Output.self, in: Reply(answer), of: Command.name)
  }

  /// Runs a command of the program at most once for `id`, whose answer is stored with the command's effects. So `id` must have the hash tag of
  /// the command's keys: `{shop}order:7`.
  ///
  /// - Throws: as ``run(_:)-(Command)``.
  @discardableResult
  public func run<Command: CustomCommand>(
    _ command: Command, once id: some KeyspaceBytes, rememberedFor lifetime: Duration
  ) async throws -> Command.Output {
    let once = try OnceRecord(id, lifetime: lifetime, words: try command.words())
    let end = TaskClock.system.after(limit)
    while true {
      do {
        let answer = try await transact([once.key] + command.keys, until: end) { db in
          try Self.converting { try once.answer(in: db) { try CommandValue.encode(try command.run(db)) } }
        }
        return try CommandValue.output(Command.Output.self, in: Reply(answer), of: Command.name)
      } catch let error as TernError where error.code == .outcomeUnknown && ContinuousClock.now < end && !Task.isCancelled {
        // If it has run, the next attempt gets its answer.
      }
    }
  }

  private static func converting(_ body: () throws -> RESPValue) throws -> RESPValue {
    do { return try body() } catch { throw TernError(ofCommand: error) }
  }

  /// Runs a closure on copies of its keys until its effects can be applied.
  ///
  /// - Parameter keys: those that are known beforehand. Others are found by running the closure, which takes one more round trip.
  nonisolated(nonsending) func transact<Value>(
    _ keys: [Bytes], until end: ContinuousClock.Instant, _ body: (borrowing Writer) throws -> Value
  ) async throws -> Value {
    var keys = keys
    var conflicts = 0
    var slot: Int?
    defer { if let slot { turns.end(slot) } }
    while true {
      if slot == nil, let key = keys.first {
        let own = HashSlot.of(key.array)
        await turns.begin(own)
        slot = own
        try Task.checkCancellation()
      }
      var copies: [Bytes: ClosureRunner.Copy] = [:]
      var now = HostClock.system.wallMilliseconds()
      if !keys.isEmpty { (copies, now) = try await copy(keys, until: end) }
      switch try runner.run(copies, now: now, body) {
      case .needs(let used): keys = used
      case .done(let answer, let effects, let used):
        if effects.isEmpty { return answer }
        if try await apply(effects, if: copies.filter { used.contains($0.key) }, until: end) { return answer }
        keys = used
        conflicts += 1
        guard ContinuousClock.now < end else {
          throw TernError(.conflict, "the keys of the command changed during each of \(conflicts) attempts")
        }
        // Other processes compete for the keys, and some of them come later.
        try await Task.sleep(for: .microseconds(Int.random(in: 0...min(conflicts, 50) * 500)))
      }
    }
  }

  /// The present values, at one moment, and the server's time.
  private func copy(_ keys: [Bytes], until end: ContinuousClock.Instant) async throws -> ([Bytes: ClosureRunner.Copy], Int64) {
    var requests = [KeyspaceRequest("TIME")]
    for key in keys { requests += [KeyspaceRequest("DUMP").value(key), KeyspaceRequest("PEXPIRETIME").value(key)] }
    var batch = ForwardedBatch(requests, table)
    batch.isTransaction = true
    let replies = try await perform(batch, until: end).map { try $0.get() }
    var copies: [Bytes: ClosureRunner.Copy] = [:]
    for (i, key) in keys.enumerated() where replies.count > 2 * i + 2 {
      copies[key] = .init(payload: replies[2 * i + 1].bytes?.array, expiry: Int64(replies[2 * i + 2].integer ?? -2))
    }
    guard copies.count == Set(keys).count, let now = Self.milliseconds(replies.first?.elements ?? []) else {
      throw TernError(.other, "the server did not answer as expected")
    }
    return (copies, now)
  }

  /// The reply to TIME, in milliseconds; nil if it is not a time.
  static func milliseconds(_ time: [Reply]) -> Int64? {
    guard time.count == 2, let seconds = time[0].integer, let microseconds = time[1].integer, (0...1 << 40).contains(seconds),
      (0..<1_000_000).contains(microseconds)
    else { return nil }
    return Int64(seconds) * 1000 + Int64(microseconds) / 1000
  }

  /// Returns false, and changes nothing, if a key is no longer as it was copied.
  private func apply(
    _ effects: [[[UInt8]]], if copies: [Bytes: ClosureRunner.Copy], until end: ContinuousClock.Instant
  ) async throws -> Bool {
    var request = KeyspaceRequest("EVAL").value(Self.script).value(copies.count)
    for key in copies.keys { request.add(key) }
    for key in copies.keys {
      let copy = copies[key]
      request.add(copy?.payload.map(Self.fingerprint) ?? "")
      request.add("\(copy?.expiry ?? -2)")
    }
    for effect in effects {
      request.add(effect.count)
      for word in effect { request.add(word) }
    }
    let reply: Reply
    switch try await perform(ForwardedBatch([request], table), until: end).first {
    case .success(let value)?: reply = value
    // The script did not run. Later errors are in its reply.
    case .failure(let error)?: throw TernError(error.code, error.message, serverCode: error.serverCode)
    case nil: return false
    }
    guard let line = reply[1].string else { return reply.integer == 1 }
    let error = TernError(line: line)
    // For instance, the server's memory is full, or the user lacks a permission.
    throw reply[0].integer == 0 ? error : TernError(.outcomeUnknown, "UNCERTAIN a part of the effects was refused: \(line)")
  }

  /// As the script computes it.
  private static func fingerprint(_ payload: [UInt8]) -> String {
    SHA1.digest(payload).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }

  private static let script = """
    for i = 1, #KEYS do
      local value = redis.call('DUMP', KEYS[i])
      local expiry = string.format('%.0f', redis.call('PEXPIRETIME', KEYS[i]))
      if (value and redis.sha1hex(value) or '') ~= ARGV[2 * i - 1] or expiry ~= ARGV[2 * i] then return 0 end
    end
    local at = 2 * #KEYS + 1
    local done = 0
    while at <= #ARGV do
      local count = tonumber(ARGV[at])
      local reply = redis.pcall(unpack(ARGV, at + 1, at + count))
      if type(reply) == 'table' and reply.err then return {done, reply.err} end
      done = done + 1
      at = at + count + 1
    end
    return 1
    """
}
