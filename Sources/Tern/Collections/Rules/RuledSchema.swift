internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The rules of a `RecordSchema` of any type, applied to records that are stored already.
///
/// An instance checks the records that its program writes against its own types, which may be newer than the leader's.
protocol RuledSchema: NamedSchema {
  var hasRules: Bool { get }

  /// The rules of its references to a collection.
  func removalRules(for collection: String) -> [RecordRemovalRule]
  /// Whether one of its records refers to the key, other than the record at that key.
  func refers(to key: Bytes, skipsUnreadable: Bool, in view: IndexView) throws -> Bool
  /// Throws if the record has gained a reference to a record that is missing or will expire, or has left its partition.
  func checkChange(from old: [UInt8]?, to json: [UInt8], id: [UInt8], in view: IndexView) throws
  func hasDanglingReference(_ json: RawBytes, in view: IndexView) -> Bool
  /// The counter that must have reached this id, if any.
  func idUse(ofID id: RawBytes) -> IDUse?
}

extension RecordSchema: RuledSchema {
  func removalRules(for collection: String) -> [RecordRemovalRule] {
    references.filter { $0.target == collection }.map(\.rule)
  }

  func refers(to key: Bytes, skipsUnreadable: Bool, in view: IndexView) throws -> Bool {
    guard let target: RecordAddress = key.withKeyspaceBytes(target(at:)) else { return false }
    return try references.contains { reference in
      guard reference.target == target.schema.layout.name else { return false }
      var query: RecordQuery<Value> = Value.where(reference.condition(for: target.id))
      query.skipsUnreadable = skipsUnreadable
      return try RecordSearch(query, self).find(2, after: nil, in: view.complete()).rows.contains { row in
        row.id.withUnsafeBytes(layout.key) != key.array
      }
    }
  }

  func checkChange(from old: [UInt8]?, to json: [UInt8], id: [UInt8], in view: IndexView) throws {
    guard hasReferences || clusterLayout.partitionField != nil, let record: Value = try? decode(json, id: id) else {
      return
    }
    let before: Value? = old.flatMap { try? decode($0, id: id) }
    if let before, partition(of: before) != partition(of: record) {
      throw TernError.partitionChanges(try key(record.id).name)
    }
    if let error: TernError = try brokenReferences(
      of: record, old: before, exists: { $0.withKeyspaceBytes(view.lasts) }
    ).first {
      throw error
    }
  }

  func hasDanglingReference(_ json: RawBytes, in view: IndexView) -> Bool {
    guard hasReferences, let record: Value = try? RecordJSON.decode(Value.self, from: json) else { return false }
    return (try? brokenReferences(of: record, exists: { $0.withKeyspaceBytes(view.exists) }))?.isEmpty == false
  }

  func idUse(ofID id: RawBytes) -> IDUse? { idUse(of: Key(id: Array(id), name: Bytes(layout.key(of: id)))) }
}

extension Engine {
  /// The declared types, in the order of their declaration.
  var ruledSchemas: [any RuledSchema] { derived.followers.compactMap { ($0 as? IndexSet)?.schema as? any RuledSchema } }
}
