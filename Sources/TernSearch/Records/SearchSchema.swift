internal import Tern
internal import TernEngine
internal import TernIndex
internal import TernQueryEngine
internal import TernQueryLanguage
internal import TernVectors

/// The text and vector fields of a record type, and their index in an engine. A field's name there is its position.
struct SearchSchema<Value: SearchableRecord>: RecordSearchFields, @unchecked Sendable {
  private static var fieldsMax: Int { 64 }
  private static var comparedRecordsMax: Int { 500 }

  /// Those with texts and vectors.
  private(set) var fields: [SearchField<Value>] = []
  private var language: SearchLanguage = .english
  fileprivate private(set) var languageField: ((Value) -> SearchLanguage)?

  init() {
    for field in Value.searchFields {
      switch field.content {
      case .text, .vector: fields.append(field)
      case .language(let fixed): language = fixed
      case .languageField(let read): languageField = read
      }
    }
  }

  /// The collection works without its language's library, but its searches do not.
  var languageProblem: String? {
    Language(language.rawValue.utf8)?.problem ?? (languageField == nil ? nil : Language.problemOfField)
  }

  var problem: String? {
    guard Language(language.rawValue.utf8) != nil else {
      return "the unknown language '\(language.rawValue)' in its searchFields"
    }
    guard (1...Self.fieldsMax).contains(fields.count) else {
      return "\(fields.count) searchFields, not 1 to \(Self.fieldsMax)"
    }
    for (number, field) in fields.enumerated() {
      guard position(of: field.path) == number else { return "\(field.path) twice in its searchFields" }
      switch field.content {
      case .text(let weight, _, _):
        if !(0...1e9).contains(weight) { return "the weight \(weight) for \(field.path), not 0 to 1e9" }
      case .vector(let layout, _):
        guard !(1...VectorLayout.dimensionMax).contains(layout.dimension) else { continue }
        return "the dimension \(layout.dimension) for \(field.path), not 1 to \(VectorLayout.dimensionMax)"
      case .language, .languageField: break
      }
    }
    return nil
  }

  func position(of path: AnyKeyPath) -> Int? { fields.firstIndex { FieldPath.areSameField($0.path, path) } }

  /// The field that a query means by a key path; nil if the type does not declare it.
  ///
  /// A stripped build may be unable to tell where a key path through a protocol leads. The field is then the one that
  /// has the same values in the stored records.
  func position(of path: AnyKeyPath, in db: borrowing Reader) throws -> Int? {
    if let known: Int = position(of: path) { return known }
    var candidates: [Int] = fields.indices.filter { FieldPath.mayBeSameField(fields[$0].path, path) }
    guard !candidates.isEmpty else { return nil }
    let records: [Value] = try RecordAccess<Value>().firstRecords(Self.comparedRecordsMax, in: db)
    candidates.removeAll { number in
      !records.allSatisfy { Self.areEqual($0[keyPath: path], $0[keyPath: fields[number].path]) }
    }
    // If these are all records, it does not matter which of several equal fields is searched.
    if candidates.count <= 1 || records.count < Self.comparedRecordsMax { return candidates.first }
    throw TernError(
      .invalidQuery,
      "this build cannot tell which of the searchFields of \(Value.self) a key path means. Use one key path value for "
        + "the declaration and the search, or keep the program's symbols (strip --strip-debug)")
  }

  private static func areEqual(_ a: Any?, _ b: Any?) -> Bool {
    (a as? any SearchableText)?.searchableTexts ?? [] == (b as? any SearchableText)?.searchableTexts ?? []
      && (a as? any SearchableVector)?.searchableVector ?? [] == (b as? any SearchableVector)?.searchableVector ?? []
  }

  func problem(of record: Any) -> String? {
    guard let record: Value = record as? Value else { return nil }
    for field in fields {
      guard case .vector(let layout, let read) = field.content, case let vector = read(record), !vector.isEmpty else {
        continue
      }
      if let problem: String = layout.problem(of: vector) { return "has \(problem) in \(field.path)" }
    }
    return nil
  }

  func declare(in engine: Engine) {
    guard problem == nil, index(in: engine) == nil else { return }
    let reader: RecordReader<Value> = RecordReader(schema: self)
    let indexed: [TernQueryEngine.IndexField] = fields.enumerated().compactMap { number, field in
      switch field.content {
      case .text(let weight, let stems, _):
        TernQueryEngine.IndexField([UInt8(number)], .text(weight: weight), options: stems ? [] : .noStem)
      case .vector(let layout, _): TernQueryEngine.IndexField([UInt8(number)], .vector(layout))
      case .language, .languageField: nil
      }
    }
    let prefix: [UInt8] = reader.records.layout.prefix
    var definition: IndexDefinition = IndexDefinition(
      name: prefix, source: .program(reader), prefixes: [prefix], fields: indexed)
    definition.language = Language(language.rawValue.utf8) ?? .english
    if languageField != nil { definition.languageField = [] }
    engine.derived.add(SearchIndex(definition))
  }

  /// nil if the engine has not declared it.
  func index(in engine: Engine) -> (index: SearchIndex, access: DerivedAccess)? {
    for (number, follower) in engine.derived.followers.enumerated() {
      guard let index: SearchIndex = follower as? SearchIndex, case .program(let reader) = index.definition.source,
        type(of: reader) == RecordReader<Value>.self
      else { continue }
      return (index, engine.derived.access(of: number))
    }
    return nil
  }
}

private struct RecordReader<Value: SearchableRecord>: DocumentReader {
  let records: RecordAccess<Value> = RecordAccess()
  let schema: SearchSchema<Value>

  func read(_ entry: Entry, _ indexed: [TernQueryEngine.IndexField], into values: inout DocumentValues)
    throws(IndexingFailure) -> Bool
  {
    // The collection's other indexes report such a key.
    guard let record: Value = records.record(in: entry) else { return false }
    if let own: Language = schema.languageField.flatMap({ Language($0(record).rawValue.utf8) }) {
      values.language = own
    }
    for (number, field) in schema.fields.enumerated() {
      switch field.content {
      case .language, .languageField: break
      case .text(_, _, let read):
        for text in read(record) {
          try text.separatedWords.withKeyspaceBytes { (text) throws(IndexingFailure) in
            try values.add(text: text, to: number, indexed[number])
          }
        }
      case .vector(let layout, let read):
        if let vector: Vector = try? layout.vector(numbers: read(record).map(Double.init)) {
          try values.add(vector: vector, to: number)
        }
      }
    }
    return true
  }
}

extension VectorLayout {
  func problem(of vector: [Float]) -> String? {
    vector.count != dimension
      ? "\(vector.count) numbers instead of \(dimension)" : vector.allSatisfy(\.isFinite) ? nil : "NaN or an infinity"
  }
}
