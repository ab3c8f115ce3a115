internal import TernDocuments
internal import TernEngine
internal import TernQueryLanguage

/// What an index reads of a document beside the values that it searches.
struct IndexColumns {
  /// In the order of the filter's properties.
  let filter: [DocumentColumn]
  let score: DocumentColumn?
  let language: DocumentColumn?
  /// Those of SORTABLE fields.
  let sorted: [DocumentColumn]
  /// All of these, and those of the schema; nil if the index has a reader of its own.
  private let all: [DocumentColumn]?

  init(_ definition: IndexDefinition) {
    filter = definition.filter?.expression.properties.map { DocumentColumn($0, definition) } ?? []
    score = definition.scoreField.map { DocumentColumn($0, definition) }
    sorted = definition.fields.filter { $0.options.contains(.sortable) }.map { field in
      var column: DocumentColumn = DocumentColumn(field.name, definition)
      column.folds = field.sortsFolded
      return column
    }
    if case .program = definition.source {
      (language, all) = (nil, nil)
      return
    }
    language = definition.languageField.map { DocumentColumn($0, definition) }
    all = filter + [score, language].compactMap { $0 } + definition.fields.map { DocumentColumn($0.name, definition) }
  }

  /// Whether the change leaves everything that the index reads as it is.
  func survive(_ change: KeyChange) -> Bool {
    var path: JSONPath?
    switch change {
    case .any: return false
    case .expiry: return true
    case .fields: break
    case .path(let call):
      guard !JSONPath.isRoot(call[2].buffer) else { return false }
      path = try? JSONPath(call[2].buffer)
    }
    return all?.allSatisfy { $0.survives(change, path) } ?? false
  }
}
