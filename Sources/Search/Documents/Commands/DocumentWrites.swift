internal import TernEngine

/// Commands that set and delete values of any kind.
enum DocumentWrites {
  private static var notAtRoot: CommandError { CommandError("ERR new objects must be created at the root") }

  static func set(_ call: Call) throws(CommandError) {
    let (mayAdd, mayReplace): (Bool, Bool) = (call.count == 4 || call.is(4, "NX"), call.count == 4 || call.is(4, "XX"))
    guard call.count <= 5, mayAdd || mayReplace else { throw .syntax }
    guard JSONPath.isRoot(call[2].buffer) else { return try setPart(call, mayAdd: mayAdd, mayReplace: mayReplace) }
    var isSet: Bool = false
    try JSONParser.parse(call[3].buffer) { text, _ throws(CommandError) in
      try call.changeDocument(event: "json.set") { root, heap in
        isSet = root == nil ? mayAdd : mayReplace
        return isSet ? JSONDocument.root(text: text, replacing: root, in: heap) : nil
      }
    }
    if isSet { call.reply.ok() } else { call.reply.null() }
  }

  @inline(never)
  private static func setPart(_ call: Call, mayAdd: Bool, mayReplace: Bool) throws(CommandError) {
    let (new, path): (EditPlan.Text, JSONPath) = (try JSONParser.canonical(call[3].buffer), try call.path())
    let count: Int? = try EditPlan.run(call, event: "json.set") { plan throws(CommandError) in
      try put(mayAdd ? new : nil, orEdit: mayReplace ? .replace(new) : nil, at: path, &plan)
    }
    guard count != nil || !mayAdd else { throw notAtRoot }
    if count ?? 0 > 0 { call.reply.ok() } else { call.reply.null() }
  }

  /// Plans `edit` for all matches. Without any, plans to add `new` as a member, if the path has only names and indexes.
  private static func put(_ new: EditPlan.Text?, orEdit edit: EditPlan.Edit?, at path: JSONPath, _ plan: inout EditPlan)
    throws(CommandError)
  {
    let matches: [EditPlan.Match] = try plan.matches(of: path.segments)
    if let edit { for match in matches { try plan.append(edit, at: match) } }
    guard matches.isEmpty, let new, let last: JSONPath.Segment = path.segments.last else { return }
    guard path.isSingular else {
      if case .name = last.selectors.last { throw CommandError("Err wrong static path") }
      return
    }
    guard let parent: EditPlan.Match = try plan.matches(of: path.segments.dropLast()).first else { return }
    if case .name(let name) = last.single, parent.value.kind == .object {
      try plan.append(.add(name: name, new), at: parent)
    }
    if case .index = last.single, parent.value.kind == .array { throw CommandError("ERR array index out of range") }
  }

  static func merge(_ call: Call) throws(CommandError) {
    let (patch, path): (EditPlan.Text, JSONPath) = (try JSONParser.canonical(call[3].buffer), try call.path())
    let count: Int? = try EditPlan.run(call, event: "json.merge") { plan throws(CommandError) in
      try put(patch, orEdit: .merge(patch), at: path, &plan)
    }
    if count == nil {
      guard path.segments.isEmpty else { throw notAtRoot }
      try call.changeDocument(event: "json.merge") { _, heap in
        patch.text.withView { JSONDocument.root(text: $0, replacing: nil, in: heap) }
      }
    }
    if count == 0 { call.reply.null() } else { call.reply.ok() }
  }

  /// Each triplet sees the ones before it, and may fail because of them. So all change drafts, which replace the
  /// documents at the end.
  static func setMany(_ call: Call) throws(CommandError) {
    guard call.count % 3 == 1 else { throw call.wrongArity }
    let draft: DocumentHeap.Draft = DocumentHeap.Draft()
    var usedHeap: ValueHeap?
    // By the position of the key's first triplet; empty for a key that is unchanged.
    var documents: [DocumentEditor.Stored] = Array(repeating: [], count: call.count / 3)
    var positions: [[UInt8]: Int] = [:]
    do throws(CommandError) {
      for index in stride(from: 1, to: call.count, by: 3) {
        let (new, path): (EditPlan.Text, JSONPath) = (
          try JSONParser.canonical(call[index + 2].buffer), try call.path(at: index + 1)
        )
        let position: Int = positions[call.bytes(index)] ?? index / 3
        positions[call.bytes(index)] = position
        try call.changeDocument(at: index, event: "") { root, heap throws(CommandError) in
          usedHeap = heap
          let editor: DocumentEditor = DocumentEditor(heap, draft: draft)
          var stored: DocumentEditor.Stored = documents[position]
          if stored.isEmpty, let root { stored = Array(JSONDocument.view(root).bytes) }
          if path.segments.isEmpty {
            new.text.withView {
              if stored.isEmpty { stored = editor.stored($0) } else { editor.replace(&stored, with: $0) }
            }
          } else {
            guard !stored.isEmpty else { throw notAtRoot }
            let plan: EditPlan = try stored.withView { document in
              Result { () throws(CommandError) in
                var plan: EditPlan = EditPlan(document)
                try put(new, orEdit: .replace(new), at: path, &plan)
                return plan
              }
            }.get()
            guard plan.apply(to: &stored, editor) > 0 else { return nil }
          }
          documents[position] = stored
          return nil
        }
      }
    } catch {
      if let usedHeap { draft.abandon(in: usedHeap) }
      throw error
    }
    var isLogged: Bool = true
    for (position, stored) in documents.enumerated() where !stored.isEmpty {
      try call.changeDocument(at: 3 * position + 1, event: "json.mset", isLogged: isLogged) { root, heap in
        if let root { heap.discard(root) }
        return stored.withView { JSONDocument.root($0, in: heap) }
      }
      isLogged = false
    }
    if let usedHeap { draft.commit(in: usedHeap) }
    call.reply.ok()
  }

  static func delete(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    guard !path.segments.isEmpty else {
      guard let wasPresent: Bool = try? call.removeValue(of: JSONDocument.self, event: "json.del") else {
        throw .notADocument
      }
      return call.reply.integer(wasPresent ? 1 : 0)
    }
    let count: Int? = try EditPlan.run(call, event: "json.del") { plan throws(CommandError) in
      for match in try plan.matches(of: path.segments) { try plan.append(.delete, at: match) }
    }
    call.reply.integer(count ?? 0)
  }

  static func clear(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    let count: Int? = try EditPlan.run(call, event: "json.clear") { plan throws(CommandError) in
      for match in try plan.matches(of: path.segments) {
        if let number: Double = match.value.number {
          if number != 0 { try plan.append(.replace(([.digitZero], 0)), at: match) }
        } else if match.value.textByteCount > 2, match.value.kind == .array || match.value.kind == .object {
          let opener: UInt8 = match.value.kind == .array ? .openBracket : .openBrace
          try plan.append(.replace(([opener, opener.closer], 1)), at: match)
        }
      }
    }
    guard let count else { throw .noDocument }
    call.reply.integer(count)
  }
}
