internal import TernDocuments
internal import TernEngine
internal import TernIndex
internal import TernVectors

/// Reads the fields of hashes.
struct HashReader: DocumentReader {
  func read(_ entry: Entry, _ fields: [IndexField], into values: inout DocumentValues) throws(IndexingFailure) -> Bool {
    guard entry.type == .hash else { return false }
    for (number, field) in fields.enumerated() {
      let failure: IndexingFailure? = field.identifier.withUnsafeBytes(entry.value(ofField:))?.withBytes { bytes in
        do throws(IndexingFailure) { try add(bytes, to: number, field, &values) } catch { return error }
        return nil
      }
      if let failure { throw failure }
    }
    return true
  }

  private func add(_ bytes: RawBytes, to number: Int, _ field: IndexField, _ values: inout DocumentValues)
    throws(IndexingFailure)
  {
    guard case .vector(let layout) = field.kind else { return try values.add(text: bytes, to: number, field) }
    guard let vector: Vector = try? layout.vector(blob: bytes) else {
      let reason: String =
        bytes.count == layout.byteCount
        ? "NaN or an infinity" : "blob size \(bytes.count) (expected size \(layout.byteCount))"
      throw IndexingFailure("Could not add vector with \(reason)", field: number)
    }
    try values.add(vector: vector, to: number)
  }
}

/// Reads what the paths of fields find in JSON documents. The elements of an array count as several values, and null as
/// none, although the field is not missing.
struct JSONReader: DocumentReader {
  func read(_ entry: Entry, _ fields: [IndexField], into values: inout DocumentValues) throws(IndexingFailure) -> Bool {
    guard let document: JSONView = JSONView.document(entry) else { return false }
    for (number, field) in fields.enumerated() {
      var failure: IndexingFailure?
      do throws(CommandError) {
        try field.path?.forEachMatch(in: document) { value in
          failure = add(value, to: number, field, &values, isElement: false)
          return failure == nil
        }
      } catch { failure = IndexingFailure(error.line, field: number) }
      if let failure { throw failure }
    }
    return true
  }

  private func add(
    _ value: JSONView, to number: Int, _ field: IndexField, _ values: inout DocumentValues, isElement: Bool
  )
    -> IndexingFailure?
  {
    var failure: IndexingFailure?
    func add(text: RawBytes) {
      do throws(IndexingFailure) { try values.add(text: text, to: number, field) } catch { failure = error }
    }
    func invalid(_ rule: StaticString) -> IndexingFailure {
      IndexingFailure("Invalid JSON type: \(rule)", field: number)
    }
    switch (value.kind, field.kind) {
    case (.null, _): values.notePresent(number)
    case (.string, .number): return invalid("String type can represent only TEXT, TAG and GEO fields")
    case (.string, _): value.withString(add(text:))
    case (.boolean, .tags): Array((value.boolean == true ? "true" : "false").utf8).withUnsafeBytes(add(text:))
    case (.boolean, _): return invalid("Boolean type can represent only TAG field")
    case (.number, .number):
      do throws(IndexingFailure) { try values.add(number: value.number ?? 0, to: number) } catch { return error }
    case (.number, _): return invalid("Numeric type can represent only NUMERIC field")
    case (.object, _): return invalid("Object type cannot be indexed")
    case (.array, .vector(let layout)): return addVectors(value, to: number, layout, &values, mayNest: true)
    case (.array, _):
      guard !isElement else { return invalid("An array within an array cannot be indexed") }
      values.notePresent(number)
      value.forEachElement { element in
        failure = self.add(element, to: number, field, &values, isElement: true)
        return failure == nil
      }
    }
    return failure
  }

  /// An array of numbers is one vector, and an array of such arrays several.
  private func addVectors(
    _ array: JSONView, to field: Int, _ layout: VectorLayout, _ values: inout DocumentValues, mayNest: Bool
  )
    -> IndexingFailure?
  {
    var (numbers, failure, isNested): ([Double], IndexingFailure?, Bool) = ([], nil, false)
    numbers.reserveCapacity(layout.dimension + 1)
    array.forEachElement { element in
      if !isNested, let number: Double = element.number {
        numbers.append(number)
      } else if mayNest, numbers.isEmpty, element.kind == .array {
        isNested = true
        failure = addVectors(element, to: field, layout, &values, mayNest: false)
      } else {
        failure = IndexingFailure("Invalid vector element at index \(numbers.count)", field: field)
      }
      return failure == nil && numbers.count <= layout.dimension
    }
    guard failure == nil, !isNested else { return failure }
    guard let vector: Vector = try? layout.vector(numbers: numbers) else {
      let reason: String =
        numbers.count == layout.dimension ? "element: it is too large" : "length. Expected \(layout.dimension) numbers"
      return IndexingFailure("Invalid vector \(reason)", field: field)
    }
    do throws(IndexingFailure) { try values.add(vector: vector, to: field) } catch { return error }
    return nil
  }
}
