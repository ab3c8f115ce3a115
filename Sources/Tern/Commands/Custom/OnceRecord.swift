package import TernEngine
internal import TernNode

/// The answer of a call that must run at most once. It is stored in the transaction of the call, so it is there exactly
/// if the call has run, until it expires. `RecentOnceIDs` notices an early expiry.
package struct OnceRecord: Sendable {
  package static let command = "TERN.ONCE"
  static let prefix: String = "__tern:once:"
  let id: Bytes
  let lifetime: Duration
  /// A hash of the call's words: an id belongs to one call.
  let fingerprint: UInt64

  package init(_ id: some KeyspaceBytes, lifetime: Duration, words: [Bytes]) throws(TernError) {
    guard lifetime.wholeMilliseconds > 0 else { throw TernError(.other, "a reply cannot be kept for \(lifetime)") }
    self.id = Bytes(id)
    self.lifetime = lifetime
    // Clients may type the name in any case of letters.
    let name = words.first.map { Array(String(decoding: $0, as: UTF8.self).uppercased().utf8) } ?? []
    // A Redis client calls a procedure without its signature, and may repeat a call that Swift has made.
    let hasSignature: Bool = words.last.map(ProcedureDefinition.isSignature) ?? false
    let arguments: [[UInt8]] = words.dropFirst().dropLast(hasSignature ? 1 : 0).map(\.array)
    fingerprint = RESPCommand.encode([name] + arguments).withUnsafeBytes { XXH3.hash($0) }
  }

  var key: Bytes { Bytes(Array(Self.prefix.utf8) + id.array) }

  /// The stored answer, or that of `body`, which is stored.
  package func answer(in db: borrowing Writer, _ body: () throws -> RESPValue) throws -> RESPValue {
    let mark = Array(String(fingerprint, radix: 16).utf8) + [UInt8(ascii: ":")]
    if let known = try db.get(key, as: Bytes.self) {
      guard known.starts(with: mark) else {
        throw TernError(.other, "ERR the id '\(id)' was used for another call", serverCode: "ERR")
      }
      var parser = RESPReplyParser(limits: .trusted)
      parser.append(known.dropFirst(mark.count))
      guard let answer = try parser.next() else {
        throw TernError(.other, "ERR the answer stored for the id '\(id)' is damaged", serverCode: "ERR")
      }
      return answer
    }
    // The copies of a Redis Cluster's keys belong to no node.
    let core: NodeCore? = db.runsOnCopies ? nil : db.database.engine.delegate as? NodeCore
    if let core { try CommitMemory.of(core).onceIDs.checkAbsence(of: key, database: db.database.index, on: core) }
    let answer = try body()
    if let core {
      CommitMemory.of(core).onceIDs.note(
        key, database: db.database.index, milliseconds: lifetime.wholeMilliseconds, on: core)
    }
    let text = ReplyBuffer(capacity: 64)
    defer { text.destroy() }
    text.isRESP3 = true
    text.value(answer)
    try db.set(key, Bytes(mark + Array(text.bytes)), expiresIn: lifetime)
    return answer
  }

  /// The call as a client sends it: `TERN.ONCE id milliseconds command argument …`.
  package func words(_ call: [Bytes]) -> [Bytes] {
    [Bytes(Self.command), id, Bytes(Int(lifetime.wholeMilliseconds))] + call
  }

  package static func definition(for host: some CommandHost) -> CustomCommandSpec {
    CustomCommandSpec(
      command, summary: "Runs a command of the program at most once for an id.",
      arguments: [
        .init("id", "string", isOptional: false), .init("milliseconds", "integer", isOptional: false),
        .init("command", "string", isOptional: false), .init("argument", "string", isOptional: true),
      ], arity: -4, identity: ObjectIdentifier(OnceRecord.self), keys: { $0.engine.keysOfCustom($0, from: 3) },
      run: { [weak host] (call) throws(CommandError) in
        let milliseconds = try call.integer(2)
        return try call.engine.withInnerCall(of: call, from: 3) { (inner, custom) throws(CommandError) in
          try CommandError.converting {
            guard let host else { throw Node.notRunning }
            let once = try OnceRecord(
              Bytes(call.bytes(1)), lifetime: .milliseconds(milliseconds), words: inner.words(from: 0))
            let answer: RESPValue = try call.engine.runCustom(command, for: call.session) {
              try once.answer(in: try Writer(call.engine, call.session.databaseIndex, coder: host.coder)) {
                try custom.answer(inner)
              }
            }
            return ExactForm.reply(answer, to: call)
          }
        }
      })
  }
}
