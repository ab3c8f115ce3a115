import TestSupport
import Testing

@Suite struct DependencyTests {
  @Test func `every target declares the modules that it imports`() throws {
    let targets = DependencyRules.targets(inManifest: try Repository.text("Package.swift"))
    var unread = Set(Repository.files(in: "Sources") + Repository.files(in: "Tests"))
    for target in targets {
      for path in Repository.files(in: String(target.folder.dropLast())) {
        unread.remove(path)
        #expect(DependencyRules.violations(in: SourceText(path: path, text: try Repository.text(path)), of: target) == [])
      }
    }
    // A target that the rule cannot read would go unchecked. Only earlier commits compile the programs in DataFiles.
    #expect(unread.filter { !$0.hasPrefix("Tests/Compatibility/DataFiles/") } == [])
  }

  @Test func `an import that only a dependency declares is found`() throws {
    let manifest = """
      module("Store/A", "CTern", hot),
      program(
        "b", "Samples/B",
        "TernA "
          + "Logging"),
      """
    let targets = DependencyRules.targets(inManifest: manifest)
    try #require(targets.map(\.folder) == ["Sources/Store/A/", "Samples/B/"])
    let source = SourceText(path: "main.swift", text: "import Foundation\nimport Logging\n@testable import TernA\nimport CTernSystem\n")
    #expect(targets.map { DependencyRules.violations(in: source, of: $0).map(\.line) } == [[2, 3], [4]])
  }
}
