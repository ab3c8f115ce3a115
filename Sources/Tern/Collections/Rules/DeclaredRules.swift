internal import TernEngine
internal import TernIndex

/// Checks plain writes against the rules of the program's types, by comparing a key before and after the write.
///
/// Only new violations count, so that old ones can be repaired one by one.
struct DeclaredRules: RecordRules {
  private typealias Step = () throws -> Void

  func prepareCheck(of key: [UInt8], for write: PlainWrite, in engine: Engine) -> Check? {
    var steps: [Step] = []
    let schemas: [any RuledSchema] = engine.ruledSchemas
    for schema in schemas where write.stores && schema.hasRules {
      if let step: Step = valueCheck(of: key, schema, in: engine) { steps.append(step) }
    }
    // A follower's data may be old, so the leader applies the rules to the effects of a rehearsal.
    if !Rehearsal.isRunning(in: engine), let step: Step = removalCheck(of: Bytes(key), schemas, for: write, in: engine)
    {
      steps.append(step)
    }
    guard !steps.isEmpty else { return nil }
    return { refusal(for: write) { for step in steps { try step() } } }
  }

  func checkRemoval(of key: [UInt8], for write: PlainWrite, in engine: Engine) throws(CommandError) {
    let error: CommandError? = refusal(for: write) {
      for schema in engine.ruledSchemas where schema.hasReferences {
        try requireNoReferrer(to: Bytes(key), schema, skipsUnreadable: false, in: engine)
      }
    }
    if let error { throw error }
  }

  func check(_ gap: RuleGap, storing json: [UInt8], at key: [UInt8], replacing old: [UInt8]?, in engine: Engine)
    throws(CommandError) -> Bool
  {
    try CommandError.converting {
      try DeepStack.run { try StandInSchema.check(gap, storing: json, at: key, replacing: old, in: engine) }
    }
  }

  func check(_ gap: RuleGap, removing key: [UInt8], isRemovedToo: ([UInt8]) -> Bool, in engine: Engine)
    throws(CommandError) -> Bool
  {
    try CommandError.converting { try StandInSchema.check(gap, removing: key, isRemovedToo: isRemovedToo, in: engine) }
  }

  private func refusal(for write: PlainWrite, _ check: () throws -> Void) -> CommandError? {
    do { try DeepStack.run(check) } catch {
      let refusal = CommandError(thrownBy: error)
      // These errors name another record, which this user may have no right to know of.
      guard write.hidesOtherKeys, let code: TernError.Code = (error as? TernError)?.code,
        [.duplicate, .notConvertible, .newerVersion].contains(code)
      else { return refusal }
      let reason: String =
        code == .duplicate ? "has the same values in a unique index" : "is unreadable, so the rules cannot be checked"
      return CommandError("\(refusal.line.prefix { $0 != " " }) another record \(reason)")
    }
    return nil
  }

  private func valueCheck(of key: [UInt8], _ schema: any RuledSchema, in engine: Engine) -> Step? {
    guard let id: [UInt8] = key.withUnsafeBytes(schema.layout.id),
      let view = IndexView(engine, where: { $0.schema === schema })
    else {
      return nil
    }
    let old: [UInt8]? = engine.database(0).checked.record(at: key)
    let held: Postings? = view.progress == nil ? id.withUnsafeBytes(view.livePostings) : nil
    return {
      guard let json: [UInt8] = engine.database(0).checked.record(at: key), json != old else { return }
      // Nobody can tell whether an unreadable record obeys the rules.
      do {
        _ = try id.withUnsafeBytes { id in try json.withUnsafeBytes { try schema.fields(of: $0, id: id) } }
      } catch let error as DocumentError {
        throw key.withUnsafeBytes { RecordChecks.refusal(ofUnreadable: $0, error.reason) }
      }
      guard !Rehearsal.isRunning(in: engine) else { return }
      try schema.checkChange(from: old, to: json, id: id, in: view)
      guard schema.layout.hasUniqueIndex else { return }
      try id.withUnsafeBytes {
        try view.require(view.complete().uniqueness(of: view.postings(of: $0), id: $0, replacing: held))
      }
    }
  }

  /// A first lifetime counts as a removal that cannot cascade.
  private func removalCheck(of key: Bytes, _ schemas: [any RuledSchema], for write: PlainWrite, in engine: Engine)
    -> Step?
  {
    guard let target: RecordAddress = schemas.lazy.compactMap({ key.withKeyspaceBytes($0.target) }).first,
      let entry: Entry = engine.database(0).peek(key)
    else {
      return nil
    }
    let hadExpiry: Bool = entry.hasExpiry
    let isUnreadable: Bool = target.isUnreadable(in: engine)
    return {
      let entry: Entry? = engine.database(0).peek(key)
      if let entry, hadExpiry || !entry.hasExpiry { return }
      guard entry != nil || !write.cascades else {
        let checked: [Bytes] = isUnreadable ? [Bytes(target.schema.layout.prefix)] : []
        try Writer(engine, 0, coder: JSONValueCoder()).delete(withReferrers: [target], checked: checked)
        return
      }
      for schema in schemas where schema.hasReferences {
        try requireNoReferrer(to: key, schema, skipsUnreadable: isUnreadable && schema === target.schema, in: engine)
      }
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
        + "refers to it. To apply onDelete, use RECORDS DELETE or Swift")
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
