internal import TernEngine

/// The changes of one command to one document. Making the plan reads only, and checks all limits; applying it cannot
/// fail. So a command that fails has changed nothing.
struct EditPlan {
  /// Canonical text, and the depth of its nesting.
  typealias Text = (text: [UInt8], depth: Int)

  enum Edit {
    case replace(Text)
    case merge(Text)
    case add(name: [UInt8], Text)
    case insert([Text], at: Int)
    case appendString([UInt8])
    /// Ranges of children, the last one first.
    case remove([Range<Int>])
    /// Removes the match from its parent.
    case delete
  }

  struct Match {
    let value: JSONView
    let location: PathEvaluator.Location
  }

  private let document: JSONView
  private var edits: [(location: PathEvaluator.Location, edit: Edit)] = []
  /// At least the length of the text after the edits.
  private var textBytes: Int
  /// Estimates the insertions for all matches but the first. They are not in proportion to the command's size.
  private var repeatedCount: Int = 0
  private static var repeatedCountMax: Int { 10_000_000 }

  init(_ document: JSONView) { (self.document, textBytes) = (document, document.textByteCount) }

  var isEmpty: Bool { edits.isEmpty }
  var readLimit: ReadLimit { ReadLimit(document) }

  @inline(never)
  func matches(of segments: [JSONPath.Segment]) throws(CommandError) -> [Match] {
    var (matches, evaluator): ([Match], PathEvaluator) = ([], PathEvaluator(document, tracksLocation: true))
    try evaluator.run(segments) {
      matches.append(Match(value: $0, location: $1))
      return true
    }
    return matches
  }

  @inline(never)
  mutating func append(_ edit: Edit, at match: Match) throws(CommandError) {
    var depth: Int = 0
    switch edit {
    case .replace(let new), .merge(let new): (textBytes, depth) = (textBytes + new.text.count, new.depth)
    case .add(let name, let new): (textBytes, depth) = (textBytes + name.count + new.text.count + 2, new.depth + 1)
    case .insert(let values, _):
      for new in values { (textBytes, depth) = (textBytes + new.text.count + 1, max(depth, new.depth + 1)) }
    case .appendString(let text): textBytes += text.count
    case .remove, .delete: break
    }
    if !isEmpty, case .insert(let values, _) = edit { repeatedCount += values.count }
    if !isEmpty, case .merge(let patch) = edit { repeatedCount += patch.text.count / 4 }
    guard repeatedCount <= Self.repeatedCountMax else {
      throw CommandError("ERR the command would insert too many values at too many matches")
    }
    guard textBytes <= JSONDocument.textBytesMax else { throw JSONDocument.tooLarge }
    guard match.location.count + depth <= JSONParser.depthMax else {
      throw CommandError("ERR the document would be nested more than \(JSONParser.depthMax) levels deep")
    }
    edits.append((match.location, edit))
  }

  /// Changes a stored value, each match once. Returns the number of edits, without those within a value that is
  /// replaced or deleted.
  @inline(never)
  @discardableResult
  func apply(to stored: inout DocumentEditor.Stored, _ editor: DocumentEditor) -> Int {
    var order: [Int] = []
    var isFinal: Bool = false
    for index in edits.indices.sorted(by: { edits[$0].location.lexicographicallyPrecedes(edits[$1].location) }) {
      let location: PathEvaluator.Location = edits[index].location
      if let last: Int = order.last,
        isFinal ? location.starts(with: edits[last].location) : location == edits[last].location
      {
        continue
      }
      order.append(index)
      switch edits[index].edit {
      case .replace, .delete: isFinal = true
      default: isFinal = false
      }
    }
    // From the end of the document, and children before their parents, so that the remaining locations stay valid.
    for index in order.reversed() {
      let (location, edit): (PathEvaluator.Location, Edit) = edits[index]
      if case .delete = edit, let last: Int32 = location.last {
        editor.edit(&stored, at: location.dropLast()) { editor.remove(Int(last)..<Int(last) + 1, from: &$0) }
      } else {
        editor.edit(&stored, at: location[...]) { Self.apply(edit, to: &$0, editor) }
      }
    }
    return order.count
  }

  private static func apply(_ edit: Edit, to value: inout DocumentEditor.Stored, _ editor: DocumentEditor) {
    switch edit {
    case .replace(let new): new.text.withView { editor.replace(&value, with: $0) }
    case .merge(let patch): patch.text.withView { editor.merge($0, into: &value) }
    case .add(let name, let new):
      name.withView { name in new.text.withView { editor.insert($0, named: name, into: &value) } }
    case .insert(let values, let position) where value.first != LargeValue.mark:
      // Text takes all elements in one splice.
      var list: [UInt8] = []
      for new in values {
        if !list.isEmpty { list.append(.comma) }
        list += new.text
      }
      list.withView { editor.insert($0, into: &value, at: position) }
    case .insert(let values, let position):
      for (i, new) in values.enumerated() { new.text.withView { editor.insert($0, into: &value, at: position + i) } }
    case .appendString(let text): text.withView { editor.append(string: $0, to: &value) }
    case .remove(let ranges): for range in ranges { editor.remove(range, from: &value) }
    case .delete: break
    }
  }

  /// Lets `body` make a plan for the document of a call, and applies it. Returns what `apply` does, or nil if the key
  /// does not exist.
  @inline(never)
  @discardableResult
  static func run(_ call: Call, event: StaticString, _ body: (inout EditPlan) throws(CommandError) -> Void)
    throws(CommandError) -> Int?
  {
    var count: Int?
    try call.changeDocument(event: event) { root, heap throws(CommandError) in
      guard let root else { return nil }
      var plan: EditPlan = EditPlan(JSONDocument.view(root))
      try body(&plan)
      count = 0
      guard !plan.isEmpty else { return nil }
      var stored: DocumentEditor.Stored = Array(plan.document.bytes)
      count = plan.apply(to: &stored, DocumentEditor(heap))
      heap.discard(root)
      return stored.withView { JSONDocument.root($0, in: heap) }
    }
    return count
  }
}
