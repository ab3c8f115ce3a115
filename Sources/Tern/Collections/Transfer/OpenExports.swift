internal import TernEngine
internal import TernIndex

/// RECORDS EXPORT, and the snapshots that it keeps between its pages: at most one for each connection. Used under the
/// node's lock.
///
/// Like any read, the first page is answered only when its data are committed. Later pages read the same snapshot.
final class OpenExports: MemoryKeeper {
  private struct Export {
    let snapshot: TernEngine.Snapshot
    let schema: any InspectedSchema
    var usedAt: Int64
  }

  private struct Request {
    let isDeclared: Bool
    let cursor: [UInt8]?
    var query: WrittenQuery?
  }

  private static let idleMillisecondsMax: Int64 = 600_000

  private var bySession: [Int64: Export] = [:]

  static var spec: CommandSpec {
    let parts: [CommandArgument] = [.init("field", .string), .init("operator", .string), .init("value", .string)]
    let arguments: [CommandArgument] = [
      .init("collection", .string), .init("declared", .pureToken, token: "DECLARED", optional: true),
      .init("condition", .block(parts), token: "WHERE", optional: true, multiple: true, tokenRepeated: true),
      .init("cursor", .string, token: "AFTER", optional: true),
    ]
    return CommandSpec(
      "EXPORT", arity: -3, flags: [.readonly, .noScript, .noMulti], group: .generic, since: "7.0.0",
      summary: "Returns a page of the records of one moment, for tern-server --export.",
      complexity: "O(log N) for each page",
      arguments: arguments, handler: run)
  }

  private static func run(_ call: Call) throws(CommandError) {
    let schema: any InspectedSchema = try RecordCommands.schema(call)
    guard call.mayReadOnSnapshot else {
      throw CommandError("ERR an export needs a connection; in Swift, use exportJSONLines")
    }
    let isDeclared: Bool = call.count > 3 && call.is(3, "DECLARED")
    var position: Int = isDeclared ? 4 : 3
    var words: [[UInt8]] = []
    while position + 3 < call.count, call.is(position, "WHERE"), words.count < WrittenQuery.wordsMax {
      words += (position + 1...position + 3).map(call.bytes)
      position += 4
    }
    guard call.count == position || call.count == position + 2 && call.is(position, "AFTER") else { throw .syntax }
    var request = Request(isDeclared: isDeclared, cursor: call.count > position ? call.bytes(position + 1) : nil)
    if !words.isEmpty {
      request.query = try WrittenQuery(words, fields: schema.inspectedFields, columns: schema.columns, hasPages: false)
    }
    let exports: OpenExports = of(call.engine)
    let page: RESPValue = try CommandError.converting {
      try DeepStack.run { try exports.page(of: schema, for: request, call: call) }
    }
    call.reply.value(page)
  }

  private static func of(_ engine: Engine) -> OpenExports {
    for case let known as OpenExports in engine.derived.keepers { return known }
    let new = OpenExports()
    engine.derived.keepers.append(new)
    return new
  }

  private func page(of schema: any InspectedSchema, for request: Request, call: Call) throws -> RESPValue {
    let session: Int64 = call.session.id
    var total: RESPValue?
    if request.cursor == nil {
      end(session, in: call.engine)
      guard let present = IndexView(call.engine, where: { $0.schema === schema }) else { throw schema.noIndexes }
      total = .integer(Int64(try schema.exportCount(in: present)))
      bySession[session] = Export(snapshot: call.engine.takeSnapshot(), schema: schema, usedAt: 0)
    }
    guard let export: Export = bySession[session], export.schema === schema,
      let view = IndexView(export.snapshot, schema: schema, now: export.snapshot.time)
    else {
      throw CommandError(
        "ERR the export has lost its snapshot, by a new connection, a long pause or lack of memory: start it again")
    }
    bySession[session]?.usedAt = call.engine.dataTime
    let (records, next): ([RESPValue.KeyValue], [UInt8]?) = try schema.exportPage(
      from: request.cursor ?? [], isDeclared: request.isDeclared, matching: request.query, in: view)
    return .named(["records": .map(records), "total": total, "next": next.map(RESPValue.bulkString) ?? RESPValue.null])
  }

  /// The old values that snapshots keep may take a quarter of `maxmemory`. The heap counts them itself.
  func maintain(in engine: Engine) -> Int {
    guard !engine.isExecutingTransaction else { return 0 }
    let share: Int = engine.settings.memory.bytesMax / 4
    let keepsTooMuch: Bool = share > 0 && engine.retiredBytes > share
    for (session, export) in bySession.sorted(by: { $0.key < $1.key }) {
      let isAbandoned: Bool =
        engine.sessions[session] == nil || engine.dataTime - export.usedAt > Self.idleMillisecondsMax
      if isAbandoned || keepsTooMuch { end(session, in: engine) }
    }
    return 0
  }

  private func end(_ session: Int64, in engine: Engine) {
    if let export: Export = bySession.removeValue(forKey: session) { engine.release(export.snapshot) }
  }
}
