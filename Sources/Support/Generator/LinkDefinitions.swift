import Foundation

/// The definitions of the links between the manual's pages, which work in DocC and on a git host.
///
/// A page says `[Durability]` or `[its words][Messages#Wait-for-elements]`, and each label is defined twice. DocC has
/// no footnotes, and uses the first definition. A git host takes that one for the text of an unused footnote, and uses
/// the second.
enum LinkDefinitions {
  private static let footnote: String = "\n[^generated]: tern-generate\n"

  /// The page with the definitions that it needs, instead of those that it has.
  ///
  /// - Parameters:
  ///   - ownPath: the page's path within Tern.docc. It is in at most one folder.
  ///   - pages: the paths of all pages
  static func update(_ page: String, at ownPath: String, pages: [String]) -> String {
    let body: String = page.components(separatedBy: footnote)[0]
    let bracketed: [String] = body.components(separatedBy: "[").dropFirst().map { String($0.prefix { $0 != "]" }) }
    let links: [(label: String, target: String)] = Set(bracketed).sorted().compactMap { label in
      let pageName: Substring = label.prefix { $0 != "#" }
      guard let path: String = pages.first(where: { name(ofPageAt: $0) == pageName }) else { return nil }
      return (label, relative(path, to: ownPath) + label.dropFirst(pageName.count).lowercased())
    }
    guard !links.isEmpty else { return body }
    return body + footnote + links.map { "[\($0.label)]: doc:\($0.label)\n" }.joined() + "\n"
      + links.map { "[\($0.label)]: \($0.target)\n" }.joined()
  }

  /// `Tutorial` for `Guide/Tutorial.md`. DocC ignores the folders, so no two pages have the same name.
  static func name(ofPageAt path: String) -> String { String(path.split(separator: "/").last?.dropLast(3) ?? "") }

  private static func relative(_ path: String, to ownPath: String) -> String {
    guard let slash: String.Index = ownPath.firstIndex(of: "/") else { return path }
    let folder: Substring = ownPath[...slash]
    return path.hasPrefix(folder) ? String(path.dropFirst(folder.count)) : "../" + path
  }
}
