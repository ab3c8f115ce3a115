package import TernEngine

/// A query that selects values of a document: JSONPath (RFC 9535), or RedisJSON's older form without `$`.
package struct JSONPath: Sendable {
  struct Segment: Sendable {
    var selectors: [Selector]
    /// `..`: the selectors apply to the value and to all of its descendants.
    var isDescendant: Bool = false

    /// The selector, if the segment selects at most one child.
    var single: Selector? {
      guard !isDescendant, selectors.count == 1 else { return nil }
      switch selectors[0] {
      case .name, .index: return selectors[0]
      default: return nil
      }
    }
  }

  enum Selector: Sendable {
    /// Canonical text.
    case name([UInt8])
    case index(Int)
    case wildcard
    case slice(start: Int?, end: Int?, step: Int)
    case filter(Test)
  }

  /// A query within a filter, from `@` or from `$`.
  struct Query: Sendable {
    let isRelative: Bool
    let segments: [Segment]
  }

  indirect enum Test: Sendable {
    case any([Test])
    case all([Test])
    case not(Test)
    case exists(Query)
    case equal(Operand, Operand)
    case less(Operand, Operand, orEqual: Bool)
    /// `compiled` is set for a valid literal pattern.
    case matches(Operand, pattern: Operand, compiled: Pattern?, isWhole: Bool)
  }

  indirect enum Operand: Sendable {
    /// Canonical text.
    case literal([UInt8])
    /// The only match of the query.
    case value(Query)
    case length(Operand)
    case count(Query)
  }

  let segments: [Segment]
  /// The older form, for which commands reply with one value instead of an array of matches.
  let isLegacy: Bool
  /// For a path that has only names, and perhaps a last wildcard: the length and the text of each name, and 0 for the
  /// wildcard. Indexes read such paths after every write.
  private let shortcut: [UInt8]?

  /// The whole document, in the older form.
  static var root: JSONPath { JSONPath([], isLegacy: true) }

  package init(_ text: UnsafeRawBufferPointer) throws(CommandError) {
    let isLegacy: Bool = Self.isLegacy(text)
    guard !Self.isRoot(text) else {
      self.init([], isLegacy: isLegacy)
      return
    }
    self.init(try PathParser.parse(Self.standardized(text)), isLegacy: isLegacy)
  }

  init(_ segments: [Segment], isLegacy: Bool) {
    (self.segments, self.isLegacy) = (segments, isLegacy)
    var shortcut: [UInt8]? = []
    for (i, segment) in segments.enumerated() {
      switch segment.isDescendant || segment.selectors.count > 1 ? nil : segment.selectors.first {
      case .name(let name) where name.count < 256:
        shortcut?.append(UInt8(name.count))
        shortcut?.append(contentsOf: name)
      case .wildcard where i == segments.count - 1: shortcut?.append(0)
      default: shortcut = nil
      }
    }
    self.shortcut = shortcut
  }

  package static func isRoot(_ text: UnsafeRawBufferPointer) -> Bool {
    text.count == 1 && (text[0] == .dot || text[0] == UInt8(ascii: "$"))
  }

  private static func isLegacy(_ text: UnsafeRawBufferPointer) -> Bool {
    text.first != UInt8(ascii: "$")
      || !(text.count == 1 || text[1] == .dot || text[1] == .openBracket || text[1].isBlank)
  }

  /// The same path, beginning with `$`.
  static func standardized(_ text: UnsafeRawBufferPointer) -> [UInt8] {
    var path: [UInt8] = []
    path.reserveCapacity(text.count + 2)
    if isLegacy(text) { path.append(UInt8(ascii: "$")) }
    if isLegacy(text), text.first != .dot { path.append(.dot) }
    if text.count != 1 || text[0] != .dot { path += text }
    return path
  }

  /// Whether it has at most one match in any document (RFC 9535, section 2.3.5.1).
  package var isSingular: Bool { segments.allSatisfy { $0.single != nil } }

  /// Whether no change of what `changed` selects can change what this path finds: their first names lead to different
  /// members.
  package func isApart(from changed: JSONPath) -> Bool {
    // A filter can refer to any part of the document.
    for segment in segments { for case .filter in segment.selectors { return false } }
    for (own, other) in zip(segments, changed.segments) {
      guard case .name(let name)? = own.single, case .name(let otherName)? = other.single else { return false }
      if name != otherName { return true }
    }
    return false
  }

  /// Visits the matches until `body` returns false. Throws if that takes too many steps: see `PathEvaluator`.
  package func forEachMatch(in document: JSONView, _ body: (JSONView) -> Bool) throws(CommandError) {
    guard let shortcut else {
      var evaluator: PathEvaluator = PathEvaluator(document, tracksLocation: false)
      return try evaluator.run(segments) { value, _ in body(value) }
    }
    shortcut.withView { names in
      var (value, next): (JSONView, Bytes) = (document, names.start)
      while next < names.end, next.pointee > 0 {
        let name: JSONView = JSONView(next + 1, Int(next.pointee))
        guard let member: JSONView = value.member(name)?.value else { return }
        (value, next) = (member, name.end)
      }
      guard next < names.end else {
        _ = body(value)
        return
      }
      var children: Children = Children(value)
      while let child: JSONView = children.next(), body(child) {}
    }
  }
}
