package import TernEngine
internal import TernIndex
internal import TernNode

/// An attempt at a transaction, as a follower sends it to the leader.
///
/// ```
/// TERN.COMMIT receipt first attempt milliseconds patience isInDoubt history offset time
///   count (key exists)…   count (prefix schema tree lower upper entries)…   count (count word…)…   [counter id]
/// ```
///
/// The reply is `done` and the number of an attempt, or `conflict` or `reserved` and a key.
package struct Commit {
  package static let command: String = "TERN.COMMIT"

  var receipt: Receipt
  /// How many milliseconds it wants to keep a place among the `Contenders` if it fails; 0 for no place.
  var patience: Int
  /// An earlier attempt may still arrive, and must not be applied then.
  var isInDoubt: Bool
  /// That of the data that it has read.
  var position: HistoryPosition
  /// When it ran, in milliseconds since 1970.
  var time: Int64
  var footprint: Footprint = Footprint()
  var effects: [[Bytes]] = []
  var newID: NewID?

  var request: KeyspaceRequest {
    var request: KeyspaceRequest = KeyspaceRequest(word: Bytes(Self.command))
    request.add(receipt.key)
    for number in [receipt.first, receipt.attempt, Int(receipt.lifetime.wholeMilliseconds), patience, isInDoubt ? 1 : 0] {
      request.add(number)
    }
    request.add(position.replid)
    request.add(position.offset)
    request.add(time)
    request.add(footprint.keys.count)
    for key in footprint.keys {
      request.add(key.name)
      request.add(key.exists ? 1 : 0)
    }
    request.add(footprint.ranges.count)
    for range in footprint.ranges {
      request = request.value(range.prefix).value(range.schema).value(range.tree ?? -1)
      request = request.value(Bytes(range.bounds.lower)).value(Bytes(range.bounds.upper)).value(range.entries)
    }
    request.add(effects.count)
    for effect in effects {
      request.add(effect.count)
      for word in effect { request.add(word) }
    }
    if let newID { request = request.value(newID.counter).value(newID.number) }
    return request
  }

  /// The command as an engine knows it.
  package static func definition(for host: some CommandHost) -> CustomCommandSpec {
    CustomCommandSpec(
      command, summary: "Applies a transaction of another instance, unless what it has read has changed.",
      arguments: [.init("argument", "string", isOptional: false)], arity: -13, identity: ObjectIdentifier(Commit.self), keys: { _ in [] },
      run: { [weak host] (call) throws(CommandError) in
        // Its ranges tell about keys that it does not name.
        guard call.readableKeys == nil, call.writableKeys == nil else {
          throw CommandError("NOPERM \(command) needs the right to all keys")
        }
        let commit: Commit = try Commit(call)
        return try CommandError.converting {
          guard let host, let core: NodeCore = call.engine.delegate as? NodeCore else { throw Node.notRunning }
          return try call.engine.runCustom(command, for: call.session) {
            try Referee.of(core).decide(commit, in: try Writer(call.engine, call.session.databaseIndex, coder: host.coder), of: core).reply
          }
        }
      })
  }
}

extension Commit {
  private struct Arguments {
    let call: Call
    var position: Int = 1

    mutating func take(_ count: Int) throws(CommandError) -> Range<Int> {
      guard count > 0, count <= call.count - position else {
        throw CommandError("ERR \(command) lacks arguments after number \(position - 1)")
      }
      position += count
      return position - count..<position
    }

    mutating func bytes() throws(CommandError) -> Bytes { Bytes(call.bytes(try take(1).lowerBound)) }
    mutating func integer() throws(CommandError) -> Int { Int(try call.integer(try take(1).lowerBound)) }
    mutating func repetitions() throws(CommandError) -> Range<Int> { 0..<max(0, try integer()) }
  }

  fileprivate init(_ call: Call) throws(CommandError) {
    var next: Arguments = Arguments(call: call)
    receipt = try Receipt(key: next.bytes(), first: next.integer(), attempt: next.integer(), lifetime: .milliseconds(next.integer()))
    patience = try next.integer()
    isInDoubt = try next.integer() != 0
    position = try HistoryPosition(replid: String(next.bytes()), offset: Int64(next.integer()))
    time = Int64(try next.integer())
    guard receipt.key.starts(with: "__tern:commit:".utf8) else { throw CommandError("ERR '\(receipt.key)' is not the key of a receipt") }
    for _ in try next.repetitions() { footprint.keys.append((try next.bytes(), try next.integer() != 0)) }
    for _ in try next.repetitions() {
      var range: Footprint.Range = try Footprint.Range(prefix: next.bytes(), schema: Int64(next.integer()), tree: next.integer())
      range.bounds = try ByteRange(lower: next.bytes().array, upper: next.bytes().array)
      range.entries = try next.integer()
      footprint.ranges.append(range)
    }
    for _ in try next.repetitions() {
      let count: Int = try next.integer()
      let words: Range<Int> = try next.take(count)
      try Rehearsal.checkEffect(in: call, at: words)
      effects.append(words.map { Bytes(call.bytes($0)) })
    }
    if next.position + 2 == call.count { newID = try NewID(counter: next.bytes(), number: next.integer()) }
    guard next.position == call.count else { throw .syntax }
  }
}

extension Verdict {
  fileprivate var reply: RESPValue {
    switch self {
    case .done(let attempt): .array([.bulkString(Array("done".utf8)), .integer(Int64(attempt))])
    case .conflict(let key): .array([.bulkString(Array("conflict".utf8)), .bulkString(key.array)])
    case .reserved(let key): .array([.bulkString(Array("reserved".utf8)), .bulkString(key.array)])
    }
  }

  init(_ reply: Reply) throws(TernError) {
    switch (reply[0].string, reply[1].integer, reply[1].bytes) {
    case ("done", let attempt?, _): self = .done(attempt: attempt)
    case ("conflict", _, let key?): self = .conflict(key)
    case ("reserved", _, let key?): self = .reserved(key)
    default: throw TernError(.other, "the leader's reply to \(Commit.command) is not a verdict")
    }
  }
}
