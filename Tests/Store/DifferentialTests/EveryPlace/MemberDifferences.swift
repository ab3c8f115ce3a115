import Foundation
import TestSupport

/// The commands in the manual's table "Differences from one server". Only these may answer differently on a member.
struct MemberDifferences {
  private let names: Set<String>

  init() throws {
    let page = Repository.root.appending(path: "Sources/Tern/Tern.docc/FromRedis/Clients.md")
      .standardized
    let section = try String(contentsOf: page, encoding: .utf8).split(separator: "\n")
      .drop { $0 != "### Differences from one server" }.dropFirst().prefix { !$0.hasPrefix("#") }
    let cells = section.filter { $0.hasPrefix("|") }.compactMap { $0.split(separator: "|").first }
    names = Set(cells.flatMap { $0.matches(of: /`([A-Z][A-Z._ -]*)`/).map { $0.1.lowercased() } })
    guard !names.isEmpty else { throw TestFailure("\(page.path) has no table of differences") }
  }

  func contains(_ step: Step) -> Bool { names.contains(step.name) || names.contains(step.name + " " + step.word(1)) }

  /// Whether it changes a setting that each member has for itself.
  func configuresOneMember(_ step: Step) -> Bool {
    contains(step) && step.name == "config" && step.word(1) == "set"
  }
}
