internal import TernEngine
internal import TernIndex
internal import TernNode

/// The index for a rule that only the catalog has. It reads the members of the records' JSON as texts, and so needs no
/// type. With it, a release that is rolled back can still write, and a worker can delete what nothing refers to.
final class StandInSchema: DocumentSchema {
  let rule: CatalogRule
  let layout: DocumentLayout
  private let hasUUIDs: Bool

  /// nil if only the type can compute the rule's values.
  private init?(_ gap: RuleGap) {
    guard Self.canCheck(gap), let ids = IDFormat(rawValue: gap.collection.ids) else { return nil }
    rule = gap.rule
    hasUUIDs = gap.target?.ids == IDFormat.uuid.rawValue
    layout = DocumentLayout(
      gap.collection.name, prefix: gap.collection.prefix, ids: ids,
      fields: rule.fields.map {
        DocumentLayout.Field($0.replacing(CatalogRule.foldedMark, with: ".folded"), isArray: false)
      },
      indexes: [DocumentLayout.Index(Array(rule.fields.indices), isUnique: rule.target == nil)], isEvictable: true)
  }

  /// Whether the JSON of the records is enough to check the rule.
  static func canCheck(_ gap: RuleGap) -> Bool {
    gap.rule.usesOnly(gap.collection.stableFields) && IDFormat(rawValue: gap.collection.ids) != nil
  }

  /// Adds the indexes that the node's gaps need, and removes the others. A follower that lacks a whole collection gets
  /// none, since it may never lead.
  static func updateIndexes(in engine: Engine) {
    let gaps: [RuleGap] = engine.derived.checks.gaps.all
    var present: Set<CatalogRule> = []
    for (number, follower) in engine.derived.followers.enumerated().reversed() {
      guard let schema = (follower as? IndexSet)?.schema as? StandInSchema else { continue }
      if gaps.contains(where: { $0.rule == schema.rule }) {
        present.insert(schema.rule)
      } else {
        engine.derived.remove(at: number)
      }
    }
    let follows: Bool = (engine.delegate as? NodeCore)?.isReplica == true
    for gap in gaps where !present.contains(gap.rule) && (gap.hasType || !follows) {
      if let schema = StandInSchema(gap) { IndexSet.declare(schema, in: engine) }
    }
  }

  func readFields(of value: RawBytes, id: RawBytes, into values: inout FieldValues) throws(DocumentError) {
    guard !DocumentLayout.isForeign(value) else { throw DocumentError("is not JSON", isForeign: true) }
    var encoder = IndexEncoder(values: values)
    for text in texts(in: value) {
      text.encodeIndexElements(to: &encoder)
      encoder.values.endField()
    }
    values = encoder.values
  }

  /// The value of each of the rule's fields; nil if it is missing.
  private func texts(in json: RawBytes) -> [String?] {
    let document: JSONDocument? = json.count <= DocumentLayout.documentBytesMax ? try? JSONDocument(json) : nil
    return rule.fields.map { field in
      let path: String = CatalogRule.path(of: field)
      let isFolded: Bool = path != field
      guard let document, let index: Int = document.values(at: path).first else { return nil }
      let text: String =
        (try? document.value(String.self, at: index)) ?? (try? document.value(Int64.self, at: index))?.description
        ?? String(decoding: document.text(at: index), as: UTF8.self)
      return isFolded ? text.folded.description : hasUUIDs ? text.uppercased() : text
    }
  }

  // MARK: checks

  /// nil if only the type can check the rule.
  ///
  /// - Throws: an error that makes the program's calls wait, while the index is not complete
  private static func index(for gap: RuleGap, in engine: Engine) throws -> (StandInSchema, IndexView)? {
    guard canCheck(gap) else { return nil }
    guard let view = IndexView(engine, where: { ($0.schema as? StandInSchema)?.rule == gap.rule }),
      let schema = view.set.schema as? StandInSchema
    else { throw TernError(line: "\(NotLeading.indexing) the index for '\(gap.rule.qualifiedName)' is being built") }
    return (schema, try view.complete())
  }

  /// See `RecordRules.check(_:storing:at:replacing:in:)`.
  static func check(_ gap: RuleGap, storing json: [UInt8], at key: [UInt8], replacing old: [UInt8]?, in engine: Engine)
    throws -> Bool
  {
    guard let (schema, view) = try index(for: gap, in: engine) else { return false }
    if let target: String = gap.rule.target {
      guard let id: String = json.withUnsafeBytes(schema.texts)[0], id != old?.withUnsafeBytes(schema.texts)[0] else {
        return true
      }
      let referred: [UInt8] = Array("\(target):\(id)".utf8)
      guard referred != key, !referred.withUnsafeBytes(view.lasts) else { return true }
      throw TernError.brokenReference(from: Bytes(key), to: Bytes(referred), by: gap.rule.fields[0]).advising(gap)
    }
    guard let id: [UInt8] = key.withUnsafeBytes(schema.layout.id) else { return true }
    try id.withUnsafeBytes { id in
      func postings(_ json: [UInt8]) throws -> Postings {
        try Postings(try json.withUnsafeBytes { try schema.fields(of: $0, id: id) }, id: id, expiry: nil, schema.layout)
      }
      let uniqueness: IndexView.Uniqueness = view.uniqueness(
        of: try postings(json), id: id, replacing: try old.map(postings) ?? Postings())
      do { try view.require(uniqueness) } catch let error as TernError { throw error.advising(gap) }
    }
    return true
  }

  /// See `RecordRules.check(_:removing:isRemovedToo:in:)`.
  static func check(_ gap: RuleGap, removing key: [UInt8], isRemovedToo: ([UInt8]) -> Bool, in engine: Engine) throws
    -> Bool
  {
    guard let (_, view) = try index(for: gap, in: engine), let target: String = gap.rule.target else { return false }
    var encoder = IndexEncoder()
    encoder.append(String?.some(String(decoding: key.dropFirst(target.utf8.count + 1), as: UTF8.self)))
    let referrer: Entry? = view.holder(of: encoder.values.bytes, inIndex: 0) {
      !$0.keyBytes.elementsEqual(key) && !isRemovedToo(Array($0.keyBytes))
    }
    guard let referrer else { return true }
    let reason: String = "because '\(printable(referrer.keyBytes))' refers to it"
    throw TernError(line: "REFERENCE '\(printable(key))' cannot be removed or expire, \(reason)").advising(gap)
  }
}

extension TernError {
  fileprivate func advising(_ gap: RuleGap) -> TernError {
    TernError(line: message + (message.hasSuffix(".") ? " " : ". ") + gap.advice)
  }
}
