internal import TernEngine
internal import TernIndex

/// `tern-record-rules`: compares the keys of a client's command before and after it.
///
/// Only new violations count, so that old ones can be repaired one by one. Nothing cascades, since a command must
/// change only its own keys.
struct DeclaredRules: RecordRules {
  private typealias Step = () throws -> Void

  func prepareCheck(of keys: [[UInt8]], for call: Call) -> Check? {
    let engine: Engine = call.engine
    let schemas: [any RuledSchema] = engine.ruledSchemas
    var steps: [Step] = []
    for key in keys {
      for schema in schemas {
        if schema.hasRules, let step: Step = valueCheck(of: key, schema, in: engine) { steps.append(step) }
        if schema.hasReferences, let step: Step = removalCheck(of: Bytes(key), schema, in: engine) {
          steps.append(step)
        }
      }
      if isCounter(key, of: schemas), let step: Step = counterCheck(of: Bytes(key), in: engine.database(0)) {
        steps.append(step)
      }
    }
    guard !steps.isEmpty else { return nil }
    return { refusal(for: call) { for step in steps { try step() } } }
  }

  func checkRemoval(of keys: [[UInt8]], for call: Call) throws(CommandError) {
    let schemas: [any RuledSchema] = call.engine.ruledSchemas
    let error: CommandError? = refusal(for: call) {
      for key in keys where call.database.peek(Bytes(key)) != nil {
        if isCounter(key, of: schemas) { throw counterError(Bytes(key)) }
        for schema in schemas { try requireNoReferrer(to: Bytes(key), schema, skipsUnreadable: false, in: call.engine) }
      }
    }
    if let error { throw error }
  }

  func constrains(_ key: UnsafeRawBufferPointer, in engine: Engine) -> Bool {
    engine.ruledSchemas.contains { $0.hasRules && $0.layout.id(of: key) != nil }
  }

  private func refusal(for call: Call, _ check: () throws -> Void) -> CommandError? {
    do { try DeepStack.run(check) } catch {
      let refusal = CommandError(thrownBy: error)
      // These errors name another record, which this user may have no right to know of.
      guard call.readableKeys != nil, let code: TernError.Code = (error as? TernError)?.code,
        [.duplicate, .notConvertible, .newerVersion].contains(code)
      else { return refusal }
      let reason: String =
        code == .duplicate ? "has the same values in a unique index" : "is unreadable, so the rules cannot be checked"
      return CommandError("\(refusal.line.prefix { $0 != " " }) another record \(reason)")
    }
    return nil
  }

  // MARK: records

  private func valueCheck(of key: [UInt8], _ schema: any RuledSchema, in engine: Engine) -> Step? {
    guard let id: [UInt8] = key.withUnsafeBytes(schema.layout.id),
      let view = IndexView(engine, where: { $0.schema === schema })
    else {
      return nil
    }
    func value() -> [UInt8]? {
      guard let entry: Entry = engine.database(0).peek(Bytes(key)), entry.type == .string else { return nil }
      return entry.withStringBytes {
        $0.count > DocumentLayout.documentBytesMax || DocumentLayout.isForeign($0) ? nil : Array($0)
      }
    }
    let old: [UInt8]? = value()
    let held: Postings? = view.progress == nil ? id.withUnsafeBytes(view.livePostings) : nil
    return {
      guard let json: [UInt8] = value(), json != old else { return }
      try schema.checkChange(from: old, to: json, id: id, in: view)
      guard schema.layout.hasUniqueIndex else { return }
      try id.withUnsafeBytes {
        try view.require(view.complete().uniqueness(of: view.postings(of: $0), id: $0, replacing: held))
      }
    }
  }

  /// A first lifetime counts as a removal.
  ///
  /// - Parameter schema: the type that may refer to the key
  private func removalCheck(of key: Bytes, _ schema: any RuledSchema, in engine: Engine) -> Step? {
    guard let target: RecordAddress = key.withKeyspaceBytes(schema.target),
      let entry: Entry = engine.database(0).peek(key)
    else {
      return nil
    }
    let hadExpiry: Bool = entry.hasExpiry
    let skips: Bool = schema === target.schema && target.isUnreadable(in: engine)
    return {
      if let entry: Entry = engine.database(0).peek(key), hadExpiry || !entry.hasExpiry { return }
      try requireNoReferrer(to: key, schema, skipsUnreadable: skips, in: engine)
    }
  }

  private func requireNoReferrer(to key: Bytes, _ schema: any RuledSchema, skipsUnreadable: Bool, in engine: Engine)
    throws
  {
    guard let view = IndexView(engine, where: { $0.schema === schema }),
      try schema.refers(to: key, skipsUnreadable: skipsUnreadable, in: view)
    else { return }
    throw CommandError(
      "REFERENCE '\(printable(key.array))' cannot be removed or expire, because a record of '\(schema.layout.name)' "
        + "refers to it. RECORDS DELETE applies the declared rules")
  }

  // MARK: counters

  private func isCounter(_ key: [UInt8], of schemas: [any RuledSchema]) -> Bool {
    let name: ArraySlice<UInt8> =
      key.first == UInt8(ascii: "{") ? key.drop { $0 != UInt8(ascii: "}") }.dropFirst() : key[...]
    return name.starts(with: "tern:".utf8) && schemas.contains { name.elementsEqual($0.layout.counterKey.array) }
  }

  /// nil for a broken counter, which any write may repair.
  private func counterCheck(of key: Bytes, in database: TernEngine.Database) -> Step? {
    guard let last: Int = database.lastID(at: key), last < .max else { return nil }
    return {
      guard let new: Int = database.lastID(at: key), (last ..< .max).contains(new),
        database.peek(key)?.hasExpiry != true
      else {
        throw counterError(key)
      }
    }
  }

  private func counterError(_ key: Bytes) -> CommandError {
    CommandError("ERR '\(key)' is a counter of ids, which can only be raised")
  }
}

extension RecordAddress {
  /// Such a record must not prevent its own removal from a collection that refers to itself.
  func isUnreadable(in engine: Engine) -> Bool {
    guard let view = IndexView(engine, where: { $0.schema === schema }), view.progress == nil, view.unreadableCount > 0
    else {
      return false
    }
    return key.withKeyspaceBytes(schema.layout.id)?.withUnsafeBytes(view.value) == nil
  }
}
