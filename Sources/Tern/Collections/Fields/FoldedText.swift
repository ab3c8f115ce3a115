/// Text without case and accents, for orders, lookups and unique indexes that ignore them. `String.folded` makes one.
///
/// ```swift
/// struct Member: Record {
///   var id: Int, name: String, login: String
///   static let indexes = [index(\.name.folded), unique(\.login.folded)]
/// }
/// ```
///
/// "Émile", "emile" and "EMILE" are equal, as are "Straße" and "STRASSE", and "Łódź" and "lodz". Only Latin and Greek
/// letters lose their accents. The order is that of the remaining Unicode scalars, not that of a language. Do not fold
/// email addresses or host names: müller.de and muller.de are different domains.
///
/// The `RECORDS` commands show an index on `\.name.folded` as `name.folded`. They also accept `name` for that index,
/// unless the field `name` has an index of its own.
public struct FoldedText: Indexable, Hashable, Comparable, ExpressibleByStringLiteral, CustomStringConvertible {
  /// Unicode does not compose these of a letter and a mark.
  private static let unstroked: [Unicode.Scalar: Unicode.Scalar] = ["ø": "o", "ł": "l", "đ": "d", "ħ": "h"]

  /// The text in lower case, and without accents.
  public let description: String

  /// Creates the folded form of `text`, without case and accents.
  public init(_ text: String) {
    // By way of upper case, "ß" becomes "ss".
    let plain: String = String(
      decoding: Accents.removed(from: text.lowercased().uppercased().lowercased()), as: UTF8.self)
    description = String(
      String.UnicodeScalarView(plain.unicodeScalars.map { $0.isASCII ? $0 : Self.unstroked[$0] ?? $0 }))
  }

  /// Creates the folded form of a string literal, without case and accents.
  public init(stringLiteral text: String) { self.init(text) }

  init(alreadyFolded text: String) { description = text }

  /// Encodes the folded text, so an index ignores case and accents.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.append(description) }

  /// Whether the folded text of `a` sorts before that of `b`. An index uses the same order.
  public static func < (a: FoldedText, b: FoldedText) -> Bool { a.description < b.description }
}

extension String {
  /// This text without case and accents: see ``FoldedText``.
  public var folded: FoldedText { FoldedText(self) }
}
