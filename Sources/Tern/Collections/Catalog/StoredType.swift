internal import TernEngine
internal import TernIndex
internal import TernSharding

/// A record type or a job type of this program, in the form that is compared with the catalog.
package struct StoredType: Sendable {
  /// Returns some of the jobs that are stored in the queue with this name; nil if it has never had any.
  package typealias JobSample = @Sendable (_ queue: String, _ db: borrowing Reader) -> [Bytes]?

  let subject: CatalogLine.Subject
  let version: Int
  /// The name in Swift.
  let name: String
  let fields: [StoredField]
  let rules: [CatalogRule]
  let changes: [SchemaChange]
  /// Why the type cannot read a stored value; nil if it can.
  let objection: @Sendable ([UInt8]) -> String?
  /// nil for a record type.
  let jobs: JobSample?
  /// The details of the type's own line, after its name.
  private let traits: [String]

  package init<Work: Decodable & SendableMetatype>(
    job type: Work.Type, queue: String, changes: [SchemaChange], sample: @escaping JobSample
  ) {
    subject = CatalogLine.Subject(.queue, queue)
    version = (type as? any Versioned.Type)?.version ?? 1
    name = "\(type)"
    fields = StoredField.all(of: type)
    rules = []
    self.changes = changes
    objection = { Self.objection(of: Work.self, to: $0) }
    jobs = sample
    traits = []
  }

  init<Value>(_ schema: RecordSchema<Value>) {
    subject = CatalogLine.Subject(.collection, schema.layout.name)
    version = schema.version
    name = "\(Value.self)"
    fields = StoredField.all(of: Value.self)
    rules = schema.catalogRules
    changes = Value.schemaChanges
    objection = { Self.objection(of: Value.self, to: $0) }
    jobs = nil
    let flags: [CatalogLine.Flag?] = [
      schema.layout.isEvictable ? .evictable : nil, schema.versions.isReversible ? .reversible : nil,
      schema.clusterLayout.partitionField == nil ? nil : .partitioned,
    ]
    traits = [schema.layout.ids.rawValue] + flags.compactMap { $0?.rawValue }
  }

  private static func objection(of type: (some Decodable).Type, to json: [UInt8]) -> String? {
    do { _ = try json.withUnsafeBytes { try RecordJSON.decode(type, from: $0) } } catch {
      return RecordJSON.explain(error)
    }
    return nil
  }

  func line(_ fact: CatalogLine.Fact, _ details: String...) -> CatalogLine {
    CatalogLine(subject, version: version, fact, details)
  }

  func line(of field: StoredField) -> CatalogLine { line(.field, field.path, field.typeName) }

  func names(_ kind: SchemaChange.Kind) -> [String] { changes.filter { $0.kind == kind }.map(\.name) }

  /// The names of the rules that the type gives up. One that it also declares stays.
  var removedRules: [String] { names(.removedRule).filter { name in !rules.contains { $0.name == name } } }

  /// All that the catalog should have about this type.
  var lines: [CatalogLine] {
    let head = CatalogLine(subject, version: version, .type, [name] + traits)
    let removals: [CatalogLine] =
      names(.removedField).map { line(.removedField, $0) } + removedRules.map { line(.removedRule, $0) }
    return [head] + fields.map(line(of:)) + rules.map { $0.line(version: version) } + removals
  }
}

/// A member of a type's JSON, at any depth.
struct StoredField: Sendable {
  /// Without a limit, a type that contains itself would have endless paths.
  private static let depthMax: Int = 3

  /// The part of a path that stands for each key of a dictionary.
  static let anyKey: Substring = "*"

  /// `address.zip`. The elements of an array have no part of their own.
  let path: String
  /// `Int`, or `Date?` if the member may be missing.
  let typeName: String

  var isRequired: Bool { !typeName.hasSuffix("?") }

  static func all(of type: any Decodable.Type, below parent: String = "", depth: Int = 1) -> [StoredField] {
    RecordColumn.all(of: type).flatMap { (column: RecordColumn) -> [StoredField] in
      let path: String = parent + column.name
      let own = StoredField(
        path: path, typeName: column.typeName + (column.hasDefault && !column.isOptional ? "?" : ""))
      let entries: Any.Type? = (column.type as? any KeyedValues.Type)?.valueType
      let element: Any.Type = entries ?? (column.type as? any FieldContainer.Type)?.containedType ?? column.type
      // A nested type with versions converts its old fields itself.
      guard depth < depthMax, !(element is any Versioned.Type), CodingKind(of: element) == .custom,
        let nested = element as? any Decodable.Type
      else { return [own] }
      return [own] + all(of: nested, below: path + (entries == nil ? "." : ".\(anyKey)."), depth: depth + 1)
    }
  }
}

/// A dictionary of any types.
private protocol KeyedValues {
  static var valueType: Any.Type { get }
}

extension Dictionary: KeyedValues {
  fileprivate static var valueType: Any.Type { Value.self }
}
