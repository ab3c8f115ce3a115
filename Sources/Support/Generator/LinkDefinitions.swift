import Foundation

/// The definitions of the links between the manual's pages, which work in DocC and on a git host.
///
/// A page says `[Durability]` or `[its words][Messages#Wait-for-elements]`, and each label is defined twice. DocC has
/// no footnotes, and uses the first definition. A git host takes that one for the text of an unused footnote, and uses
/// the second.
enum LinkDefinitions {
  private static let footnote: String = "\n[^generated]: tern-generate\n"

  /// The page with the definitions that it needs, instead of those that it has.
  static func update(_ page: String, pages: [String]) -> String {
    let body: String = page.components(separatedBy: footnote)[0]
    let bracketed: [String] = body.components(separatedBy: "[").dropFirst().map { String($0.prefix { $0 != "]" }) }
    let labels: [String] = Set(bracketed).filter { pages.contains(name(in: $0)) }.sorted()
    guard !labels.isEmpty else { return body }
    return body + footnote + labels.map { "[\($0)]: doc:\($0)\n" }.joined() + "\n"
      + labels.map { "[\($0)]: \(path(of: $0))\n" }.joined()
  }

  private static func name(in label: String) -> String { String(label.prefix { $0 != "#" }) }

  private static func path(of label: String) -> String {
    name(in: label) + ".md" + label.drop { $0 != "#" }.lowercased()
  }
}
