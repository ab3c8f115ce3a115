internal import TernEngine
internal import TernIndex

/// A finding of ``TernRecords/problems()`` and of RECORDS PROBLEMS.
struct RecordProblem: Sendable {
  static let countMax: Int = 1000

  let key: [UInt8]
  let error: TernError

  var reply: RESPValue {
    .named(["key": .bulkString(key), "code": .words(error.code.rawValue), "message": .words(error.message)])
  }
}

extension RecordSchema {
  /// Takes time in proportion to the records, so it needs a snapshot.
  func problems(in view: IndexView) throws(TernError) -> [RecordProblem] {
    let everything: RecordSearch<Value> = try RecordSearch(Value.where(.all), self)
    var found: [RecordProblem] = view.problems(limit: RecordProblem.countMax).map {
      RecordProblem(key: $0.key, error: TernError($0.error?.code ?? .duplicate, $0.message))
    }
    let trees: [Int] = layout.indexes.indices.map(DocumentLayout.tree)
    for source in everything.plan(limit: .max, in: view).sources
    where hasReferences || !trees.isEmpty || layout.ids == .text {
      view.walk(source, batch: .max) { hit in
        guard let record: Value = everything.match(hit.value) else { return true }
        var broken: [TernError] = (try? brokenReferences(of: record) { $0.withKeyspaceBytes(view.lasts) }) ?? []
        if let stale: TernError = staleEntry(of: record, id: hit.id, inTrees: trees, of: view) { broken.append(stale) }
        if let twin: TernError = equalID(to: hit.id, in: view) { broken.append(twin) }
        found += broken.map { RecordProblem(key: layout.key(of: hit.id), error: $0) }
        return found.count < RecordProblem.countMax
      }
    }
    return Array(found.prefix(RecordProblem.countMax))
  }

  /// Finds another record whose id is the same string in another spelling.
  private func equalID(to id: RawBytes, in view: IndexView) -> TernError? {
    let own = Key(id: Array(id), name: Bytes(layout.key(of: id)))
    guard let other: Bytes = spellings(of: own)?.keys.dropFirst().first(where: { $0.withKeyspaceBytes(view.exists) })
    else { return nil }
    return TernError(
      .duplicate, "'\(own.name)' and '\(other)' have equal ids that differ in their Unicode normalization")
  }
}
