internal import TernEngine
internal import TernFormats
internal import TernQuorum
internal import TernReplication

/// A full sync that is loaded next to the data in use.
final class StagedLoad: NodePart {
  let keyspace: StagedKeyspace
  private let expander = LinkExpander(.rdb)
  private var reader: RDBReader
  /// The entries that the reader found in the latest bytes.
  private let batch: RDBBatch
  private let definitions: DefinitionLoader
  private var databaseIndex = 0
  private(set) var streamDatabase = 0
  let replid: ReplicationID?
  let offset: Int64
  private(set) var functions: [[UInt8]] = []
  private(set) var historyEpoch: UInt64 = 0
  private(set) var membership: QuorumMembership?
  private(set) var ancestry: Ancestry = Ancestry()
  private(set) var formerHistories: [FormerHistory] = []
  private(set) var users: UserTable?

  init(_ engine: Engine, _ effects: EffectList, replid: ReplicationID?, offset: Int64, verifiesChecksum: Bool) {
    (keyspace, batch, self.replid, self.offset) = (engine.stageKeyspace(), RDBBatch(engine), replid, offset)
    reader = RDBReader(options: .init(stringBytesMax: Engine.valueBytesMax, verifiesChecksum: verifiesChecksum))
    definitions = DefinitionLoader(engine.table.modules, isFullSync: true)
    super.init(engine, effects)
  }

  var hasMore: Bool { expander.hasMore }

  /// Takes bytes of the link, but only one piece of their content if they are compressed. Returns an error.
  func take(_ bytes: UnsafeRawBufferPointer) -> String? {
    var failure: String?
    do throws(LinkExpander.Malformed) {
      try expander.expand(bytes) { piece in
        reader.append(piece)
        failure = drain()
        return false
      }
    } catch { return "the compressed RDB is malformed: \(error)" }
    return failure
  }

  /// All bytes have arrived. Returns an error.
  func finish() -> String? {
    while hasMore { if let failure: String = take(UnsafeRawBufferPointer(start: nil, count: 0)) { return failure } }
    do throws(LinkExpander.Malformed) {
      try expander.finish {
        reader.append($0)
        return true
      }
    } catch { return "the compressed RDB is malformed: \(error)" }
    do throws(RDBError) { try reader.finish() } catch { return error.description }
    return drain()
  }

  /// The number of keys that are looked up and inserted together.
  private static let loadGroup = 32

  /// Moves all entries of the reader to the staged keyspace. Returns an error.
  private func drain() -> String? {
    do throws(RDBError) {
      var hasMore = true
      while hasMore {
        batch.removeAll()
        hasMore = try reader.fill(batch)
        if let failure = takeBatch() { return failure }
      }
      return nil
    } catch {
      return error.description
    }
  }

  private func takeBatch() -> String? {
    let rules = StagedKeyspace.BatchRules(dropsUpTo: nil, replaces: true)
    var progress = StagedKeyspace.BatchProgress()
    while progress.index < batch.count {
      if let event = batch.event(at: progress.index) {
        if let failure = take(event) { return failure }
        progress.index += 1
      } else {
        _ = keyspace.insert(batch.keys, &progress, count: Self.loadGroup, rules) { _, _ in }
      }
    }
    return nil
  }

  private func take(_ event: RDBEvent) -> String? {
    switch definitions.take(event, into: &keyspace.followers) {
    case .refusal(let reason): return reason
    case .warning(let text): log(.warning, text)
    case nil: break
    }
    switch event {
    case .aux(let name, let value):
      if name == Array("repl-stream-db".utf8) { streamDatabase = Int(Decimal.parse(value) ?? 0) }
      if name == Array("tern-members".utf8) {
        membership = QuorumMembership(text: String(decoding: value, as: UTF8.self))
      }
      if name == Array("tern-history-epoch".utf8) { historyEpoch = UInt64(String(decoding: value, as: UTF8.self)) ?? 0 }
      if name == Array("tern-lineage".utf8) { ancestry = Ancestry(text: String(decoding: value, as: UTF8.self)) }
      if name == Array(FormerHistory.fieldName.utf8) {
        formerHistories = FormerHistory.list(from: String(decoding: value, as: UTF8.self))
      }
      if name == Array(UserTable.fieldName.utf8) { users = UserChange.decode(value).map(UserTable.init) }
    case .selectDB(let index):
      guard index < engine.databaseCount else {
        return "the RDB holds database \(index), this node has \(engine.databaseCount)"
      }
      databaseIndex = index
    case .key(let key):
      switch keyspace.insert(key, into: databaseIndex) {
      case .inserted, .begun: break
      case .skippedEmpty: log(.warning, "rdbLoadObject skipping empty key: \(printable(key.name))")
      case .corrupt(let reason): return reason
      }
    case .function(let source): functions.append(source)
    case .resizeDB, .moduleAux, .end: break
    }
    return nil
  }
}
