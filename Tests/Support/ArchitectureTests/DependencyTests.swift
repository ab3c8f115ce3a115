import TestSupport
import Testing

@Suite struct DependencyTests {
  @Test func `every target declares the modules that it imports`() throws {
    let targets = DependencyRules.targets(inManifest: try Repository.text("Package.swift"))
    var unread = Set(Repository.files(in: "Sources") + Repository.files(in: "Tests"))
    for target in targets {
      for path in Repository.files(in: String(target.folder.dropLast())) {
        unread.remove(path)
        #expect(
          DependencyRules.violations(in: SourceText(path: path, text: try Repository.text(path)), of: target) == [])
      }
    }
    // A target that the rule cannot read would go unchecked. Only earlier commits compile the programs in DataFiles.
    #expect(unread.filter { !$0.hasPrefix("Tests/Compatibility/DataFiles/") } == [])
  }

  /// SwiftPM refuses a package whose target has the name of one that a product of its dependencies reaches.
  @Test func `every target that a product reaches has Tern's prefix`() throws {
    let manifest = try Repository.text("Package.swift")
    let targets = DependencyRules.targets(inManifest: manifest)
    var pending = manifest.matches(of: /\.(?:library|executable)\(name: "[^"]*", targets: \["([^"]*)"\]/).map {
      $0.1.lowercased()
    }
    var reached: Set<String> = []
    while let name = pending.popLast() {
      guard reached.insert(name).inserted else { continue }
      pending += targets.first { $0.name.lowercased() == name }?.dependencies ?? []
    }
    try #require(reached.contains("ternengine"))
    let foreign = manifest.matches(of: /static var (\w+): Self/).map { $0.1.lowercased() }
    let own = reached.subtracting(foreign)
    #expect(own.filter { !$0.hasPrefix("tern") && !$0.hasPrefix("ctern") } == [])
  }

  @Test func `an import that only a dependency declares is found`() throws {
    let manifest = """
      .target(name: "TernA", dependencies: ["CTern"]),
      .executableTarget(
        name: "b",
        dependencies: [
          "TernA", .logging,
        ],
        path: "Samples/B"),
      """
    let targets = DependencyRules.targets(inManifest: manifest)
    try #require(targets.map(\.folder) == ["Sources/TernA/", "Samples/B/"])
    let source = SourceText(
      path: "main.swift", text: "import Foundation\nimport Logging\n@testable import TernA\nimport CTernSystem\n")
    #expect(targets.map { DependencyRules.violations(in: source, of: $0).map(\.line) } == [[2, 3], [4]])
  }
}
