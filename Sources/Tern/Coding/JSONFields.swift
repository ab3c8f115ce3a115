/// Compares and merges JSON objects by the text of their top-level fields.
enum JSONFields {
  /// The text of each field with its key. Empty unless the JSON is an object.
  private static func fields(of json: [UInt8]) -> [String: [UInt8]] {
    guard let document = json.withUnsafeBytes({ try? JSONDocument($0) }), document.tokens[0].kind == .object else {
      return [:]
    }
    defer { withExtendedLifetime(document) {} }
    var fields: [String: [UInt8]] = [:]
    for member in document.children(of: 0) {
      var text: [UInt8] = Array(document.text(at: member - 1))
      text.append(UInt8(ascii: ":"))
      text.append(contentsOf: document.text(at: member))
      fields[document.name(of: member)] = text
    }
    return fields
  }

  private static func names(_ a: [String: [UInt8]], _ b: [String: [UInt8]]) -> [String] {
    Set(a.keys).union(b.keys).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  /// The name of a field that differs.
  static func firstDifference(_ first: [UInt8], _ second: [UInt8]) -> String? {
    let a: [String: [UInt8]] = fields(of: first)
    let b: [String: [UInt8]] = fields(of: second)
    return names(a, b).first { a[$0] != b[$0] }
  }

  /// `target` with the fields of `source` that it lacks, other than those in `known`.
  static func adding(from source: [UInt8], except known: Set<String>, to target: [UInt8]) -> [UInt8] {
    let own: [String: [UInt8]] = fields(of: target)
    let added: [String: [UInt8]] = fields(of: source).filter { !known.contains($0.key) }
    guard !own.isEmpty, !added.isEmpty else { return target }
    let merged: [[UInt8]] = names(own, added).compactMap { own[$0] ?? added[$0] }
    return [UInt8(ascii: "{")] + Array(merged.joined(separator: [UInt8(ascii: ",")])) + [UInt8(ascii: "}")]
  }

  /// A three-way merge: `target` with the fields that differ between `before` and `after`.
  static func applyChanges(from before: [UInt8], to after: [UInt8], in target: [UInt8]) -> [UInt8] {
    let old: [String: [UInt8]] = fields(of: before)
    let new: [String: [UInt8]] = fields(of: after)
    let kept: [String: [UInt8]] = fields(of: target)
    let merged: [[UInt8]] = names(new, kept).compactMap { old[$0] == new[$0] ? kept[$0] : new[$0] }
    return [UInt8(ascii: "{")] + Array(merged.joined(separator: [UInt8(ascii: ",")])) + [UInt8(ascii: "}")]
  }
}
