import Foundation
import TestSupport
import Testing

@Suite struct ArchitectureTests {
  private static let parsed = Result {
    try Repository.files(in: "Sources").map { SourceText(path: $0, text: try Repository.text($0)) }
  }

  private func sources() throws -> [SourceText] {
    let sources = try Self.parsed.get()
    // Were the path wrong, no file would be found, and every rule would hold.
    try #require(sources.map(\.path).contains("Sources/Support/Wire/RESPValue.swift"))
    return sources
  }

  @Test func `imports in Sources point down only`() throws {
    let violations = try sources().flatMap(ImportRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
  }

  @Test func `no traps, no leftovers and no hidden inputs in Sources`() throws {
    let violations = try sources().flatMap(HouseRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
  }

  @Test func `one place knows the system`() throws {
    let violations = try sources().flatMap(SystemRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
    for path in Repository.files(in: "Samples") where !path.contains("/.build") {
      #expect(SystemRules.branches(in: SourceText(path: path, text: try Repository.text(path))) == [], "\(path)")
    }
    for header in ["CTern.h", "CTernSystem.h"] {
      let includes = try Repository.text("Sources/Support/CTern/include/" + header).split(separator: "\n").filter {
        $0.hasPrefix("#include")
      }
      #expect(includes == ["#include <stdbool.h>", "#include <stddef.h>", "#include <stdint.h>"])
    }
  }

  @Test func `every public symbol is documented`() throws {
    let violations = try sources().flatMap(DocumentationRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
  }

  @Test func `files are changed by the file layer alone`() throws {
    let violations = try sources().flatMap(FileRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
    // Otherwise the exception would also cover the next file with that name.
    for path in FileRules.exceptions.keys { #expect(try !Repository.text(path).isEmpty) }
  }

  @Test func `lines are short, and types are small`() throws {
    let samples = Repository.files(in: "Samples").filter { !$0.contains("/.build") }
    let others = try (Repository.files(in: "Tests") + samples).map {
      SourceText(path: $0, text: try Repository.text($0))
    }
    let sources = try sources()
    let violations = (sources + others).flatMap(SizeRules.violations)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
    #expect(TypeExtent.violations(sources) == [])
  }

  @Test func `only its drivers and read-only views hold a node`() throws {
    let types = try sources().flatMap(TypeText.all)
    let violations = NodeHolderRules.violations(in: types)
    #expect(violations.isEmpty, "\(violations.map(\.description).joined(separator: "\n"))")
    // An entry that is no longer needed would also cover the next type with that name.
    #expect(NodeHolderRules.drivers.subtracting(NodeHolderRules.holders(in: types).keys) == [])
  }

  @Test func `the simulator lists every covered enum`() throws {
    let list = SourceText(path: CoverageRules.listPath, text: try Repository.text(CoverageRules.listPath))
    #expect(CoverageRules.unlisted(try sources().flatMap(TypeText.all), in: list) == [])
  }

  @Test func `every folder of Sources has a rule`() throws {
    let ruled = Set(ImportRules.onlyThese.keys).union(ImportRules.notThese.keys).union(ImportRules.foldersWithoutSwift)
    func folders(in path: String) throws -> [String] {
      try FileManager.default.contentsOfDirectory(atPath: Repository.path(path)).filter { !$0.contains(".") }
    }
    let top = try folders(in: "Sources")
    // With the README, 15 entries: a new module belongs in a group.
    #expect(top.count <= 14)
    let modules = try top.flatMap { ImportRules.groups.contains($0) ? try folders(in: "Sources/" + $0) : [$0] }
    #expect(Set(modules).subtracting(ruled) == [])
  }

  /// A plain `swift test` skips only long tests, so an unmarked suite would start its servers there.
  @Test func `every suite of whole processes is marked as long`() throws {
    var suites = 0
    for path in Repository.files(in: "Tests/Processes/InteropTests") {
      let text = try Repository.text(path)
      let marked = text.matches(of: /@Suite\(\s*\.long\b/).count
      #expect(marked == text.matches(of: /@Suite\b/).count, "\(path)")
      #expect(marked > 0 || !text.contains("@Test") || text.contains("\nextension "), "\(path)")
      suites += marked
    }
    #expect(suites > 40)
  }

  /// CI runs those targets only by `Tests/run.sh`, which skips long tests.
  @Test func `the targets that CI leaves out of the test build lose no test`() throws {
    let list = try #require(try Repository.text(".ci/run").firstMatch(of: /local exclusions="(.*)"/)?.1)
    let targets = DependencyRules.targets(inManifest: try Repository.text("Package.swift"))
    for name in list.split(separator: " ").map({ $0.dropFirst() }) {
      #expect(try Repository.text("Tests/Scripts/core-tests.sh").contains(name))
      let folder = try #require(targets.first { $0.name == name }).folder
      for path in Repository.files(in: String(folder.dropLast())) {
        #expect(try !Repository.text(path).contains(/[ (]\.long[,)]/), "\(path)")
      }
    }
  }

  @Test func `the licence is in the repository`() throws {
    let text = try Repository.text("LICENSE")
    #expect(text.contains("Apache License") && text.contains("Version 2.0"))
  }

  @Test(arguments: ["Samples/run-cluster.sh", "Tests/run.sh"])
  func `a command of the README exists and can be executed`(command: String) throws {
    #expect(try Repository.text("README.md").contains("\n\(command)"))
    #expect(FileManager.default.isExecutableFile(atPath: Repository.root.appendingPathComponent(command).path))
  }
}

/// Each rule is checked with a text that breaks it and one that does not.
@Suite struct RuleTests {
  @Test func `a covered enum that the simulator lacks is found`() {
    let text =
      """
      struct A {\n  enum Step: CoveredCase { case a }\n}\nenum Step: Int, CoveredCase {\n}\nextension B.Step: \
      CoveredCase {}
      """
    let list = SourceText(path: "List.swift", text: "let covered = [A.Step.self]  // B.Step.self")
    #expect(
      CoverageRules.unlisted(TypeText.all(in: SourceText(path: "A.swift", text: text)), in: list) == ["Step", "B.Step"])
  }

  @Test(
    arguments: [
      ("RESP", "import Foundation"), ("RESP", "import TernEngine"), ("Structures", "import Glibc"),
      ("Engine", "  import NIOCore"),
      ("Engine", "internal import Dispatch"), ("Formats", "@preconcurrency import Logging"),
      ("Formats", "import CTern"),
      ("Replication", "import struct Foundation.Date"), ("Replication", "import TernNode"),
      ("Sentinel", "import TernReplication"),
      ("Sentinel", "let a = 1; import FoundationEssentials"), ("Node", "package import TernSentinel"),
      ("Node", "import Darwin"),
      ("Simulation", "import NIOConcurrencyHelpers"), ("Drivers", "import Tern"), ("Drivers", "import TernSimulation"),
      ("Tern", "public import TernTesting"), ("TernTesting", "import SampleSupport"),
      ("TernServices", "import TernEngine"),
      ("TernHummingbird", "import TernTesting"), ("Elsewhere", "import Synchronization"),
      ("CTernLZ4", "let a = 1"),
    ])
  func `an import that points up is found`(folder: String, text: String) {
    let source = SourceText(path: "Sources/\(folder)/File.swift", text: "// a file\n\(text)\n")
    #expect(ImportRules.violations(in: source).count == 1)
  }

  @Test(
    arguments: [
      ("RESP", "// import Foundation"), ("RESP", "let text = \"import Foundation\""), ("Structures", "import CTern"),
      ("Engine", "internal import Synchronization"), ("Files", "import CTernLZ4"),
      ("Node", "package import TernReplication"),
      ("Drivers", "import NIOCore"), ("Drivers", "package import TernNode"), ("Tern", "public import Logging"),
      ("TernTesting", "import TernSimulation"), ("Engine", "func important(import value: Int) {}"),
    ])
  func `an import that points down is not`(folder: String, text: String) {
    #expect(ImportRules.violations(in: SourceText(path: "Sources/\(folder)/Inner/File.swift", text: text)).isEmpty)
  }

  @Test(
    arguments: [
      ("Tern", "  default: fatalError(\"no\")"), ("Drivers", "let a = try! f()"), ("Tern", "let a = 1 // TODO later"),
      ("RESP", "/// FIXME"), ("Engine", "let clock = ContinuousClock()"), ("Sentinel", "let n = Int.random(in: 0..<3)"),
      ("Replication", "try await Task.sleep(for: .seconds(1))"), ("Simulation", "let one = list.randomElement()"),
      ("TernServices", "try await Task.sleep(for: pause)"),
    ])
  func `a broken house rule is found`(folder: String, text: String) {
    #expect(HouseRules.violations(in: SourceText(path: "Sources/\(folder)/File.swift", text: text)).count == 1)
  }

  @Test(arguments: [
    "import Glibc", "  internal import Darwin", "import CTernSystem", "#if os(Linux)", "#elseif canImport(Musl)",
    "#if A && arch(arm64)",
    "let path = root + \"/proc/meminfo\"",
  ])
  func `knowledge of the system is found`(text: String) {
    #expect(SystemRules.violations(in: SourceText(path: "Sources/Runtime/Drivers/File.swift", text: text)).count == 1)
  }

  @Test(
    arguments: [
      "    if unlink(path) != 0 {", "let d = open(path, O_RDWR)", "try FileManager.default.removeItem(atPath: path)",
      "defer { fsync(descriptor) }", "try SystemFile.open(path, .append)",
    ])
  func `a file call besides the file layer is found`(text: String) {
    for folder in ["Runtime/Drivers/Persistence", "Tern"] {
      #expect(FileRules.violations(in: SourceText(path: "Sources/\(folder)/File.swift", text: text)).count == 1)
    }
    #expect(FileRules.violations(in: SourceText(path: "Sources/Runtime/Drivers/Files/File.swift", text: text)).isEmpty)
  }

  @Test(arguments: [
    "try fileSystem.open(path, for: .read)", "write(bytes)", "func rename(_ path: String) {", "// unlink(path)",
    "let text = \"open(2)\"", "stream.unlink()",
  ])
  func `calls of the file layer are allowed`(text: String) {
    #expect(
      FileRules.violations(in: SourceText(path: "Sources/Runtime/Drivers/Persistence/File.swift", text: text)).isEmpty)
  }

  @Test(
    arguments: [
      "public struct A {", "  public var a: Int", "public static func a()", "@discardableResult\npublic func a()",
      "@inline(__always) public init?()",
      "public private(set) var a = 1", "public class func a()", "/// It is said here.\n\npublic let a = 1",
      "// Not for readers.\npublic let a = 1",
      "/// A.\npublic enum A {\n  case a\n}", "/// A.\npublic protocol A {\n  func a()\n}",
      "public extension A {\n  func a() {}\n}",
      "extension A {\n  public subscript(i: Int) -> Int { i }\n}",
      "/// A.\npublic struct A {\n  /// B.\n  public var b: Int {\n    1\n  }\n  public init() {}\n}",
      "/// A.\npublic func a(\n  b: Int\n) {\n  let c = 1\n}\npublic func d() {}", "public typealias A = Int",
      "#if A\n  public let a = 1\n#endif",
      "/// A.\npublic indirect enum A: Error {\n  /// B.\n  case b\n  case c(Int)\n}",
    ])
  func `a public symbol without documentation is found`(text: String) {
    for folder in ["Tern", "TernServices", "TernHummingbird", "TernTesting"] {
      #expect(
        DocumentationRules.violations(in: SourceText(path: "Sources/\(folder)/File.swift", text: text)).count == 1)
    }
    #expect(DocumentationRules.violations(in: SourceText(path: "Sources/Store/Engine/File.swift", text: text)).isEmpty)
  }

  @Test(
    arguments: [
      "/// A.\npublic struct A {}", "struct A {\n  var a = 1\n}", "/// A.\n@discardableResult\npublic func a() {}",
      "public import Logging",
      "/// A.\n#if A\npublic let a = 1\n#endif", "package func a() {}", "extension A: B {\n  func a() {}\n}",
      "/// A.\npublic struct A {\n  let a = 1\n  private enum B {\n    case c\n  }\n}",
      "/// A.\npublic enum A {\n  /// B.\n  case b\n  func c() {\n    switch self {\n    case .b: break\n    }\n  }\n}",
      "/// A.\npublic protocol A {\n  /// B.\n  func b()\n}", "func a() {\n  let publicly = \"public func\"\n}",
      "/// A.\npublic var a: Int {\n  get { 1 }\n  set {}\n}",
    ])
  func `documented and internal symbols are accepted`(text: String) {
    #expect(DocumentationRules.violations(in: SourceText(path: "Sources/Tern/File.swift", text: text)).isEmpty)
  }

  @Test(
    arguments: [
      ("Tern", "// never fatalError() here"), ("Drivers", "let clock = ContinuousClock()"),
      ("Tern", "log(\"try! again\")"),
      ("Engine", "let n = Int.random(in: 0..<3, using: &generator)"),
      ("Engine", "let url = \"https://redis.io\"; let a = try f()"),
    ])
  func `what only looks like one is not`(folder: String, text: String) {
    #expect(HouseRules.violations(in: SourceText(path: "Sources/\(folder)/File.swift", text: text)).isEmpty)
  }
}

@Suite struct SizeRuleTests {
  @Test func `a type is measured with its extensions, and its ceiling must follow it down`() {
    func sources(_ files: Int, members: Int) -> [SourceText] {
      let member = "  var a = 1\n  /// A method.\n  func b() {\n    let c = 1\n  }\n  var d: Int { 1 }\n"
      let body = String(repeating: member, count: members / 2)
      return (0..<files).map {
        SourceText(path: "Sources/A/\($0).swift", text: "extension A: B {\n\(body)}\nfunc f() {\n\(body)}\n")
      }
    }
    #expect(TypeExtent.violations(sources(25, members: 4), ceilings: [:]).isEmpty)
    #expect(TypeExtent.violations(sources(22, members: 6), ceilings: [:]).count == 1)
    for (ceiling, count) in [(199, 1), (205, 0), (211, 1)] {
      #expect(TypeExtent.violations(sources(4, members: 50), ceilings: ["A": ceiling]).count == count)
    }
  }

  @Test func `a long line is found`() {
    let long = SourceText(path: "Sources/A/A.swift", text: String(repeating: "a", count: 121))
    #expect(SizeRules.violations(long).count == 1)
  }
}

@Suite struct ReadmeTests {
  @Test func `the README's first example is compiled`() throws {
    let program = try Repository.text("Tests/Processes/Embedding/main.swift")
    let example = try Repository.text("README.md").split(separator: "```swift\n")[1].prefix { $0 != "`" }
    #expect(example.contains("Node("))
    #expect(program.contains(example.split(separator: "\n").map { "  \($0)\n" }.joined()))
  }

  @Test func `the README's program is compiled`() throws {
    let program = try Repository.text("Tests/Processes/Example/main.swift")
    #expect(try Repository.text("README.md").contains("```swift\n\(program)```"))
  }

  @Test func `the README has fewer than 900 words`() throws {
    #expect(try Repository.text("README.md").split(whereSeparator: \.isWhitespace).count < 900)
  }
}

@Suite struct RepositoryPageTests {
  @Test func `the map of the source names every folder, and only files that exist`() throws {
    let map = try Repository.text("Sources/README.md")
    for folder in Set(ImportRules.onlyThese.keys).union(ImportRules.notThese.keys).union(
      ImportRules.foldersWithoutSwift)
    {
      #expect(map.contains("`\(folder)`"), "\(folder)")
    }
    let files = map.split(separator: "`").filter { $0.hasSuffix(".swift") && $0.contains("/") }.map(String.init)
    #expect(files.count > 20)
    let roots = ["", "Sources/"] + ImportRules.groups.map { "Sources/\($0)/" }
    for file in files { #expect(roots.contains { Repository.exists($0 + file) }, "\(file)") }
  }

  @Test(arguments: [
    "README.md", "Sources/README.md", "Tests/README.md", "Tests/Simulation.md", "Benchmarks/README.md",
    "Benchmarks/Measurements.md",
    "Samples/README.md", "Samples/Conduit/README.md", "Sources/Cluster/QuorumRules.md", ".github/CONTRIBUTING.md",
  ])
  func `links between the repository's pages lead to files`(page: String) throws {
    let folder = page.split(separator: "/").dropLast().map { $0 + "/" }.joined()
    for link in try Repository.text(page).components(separatedBy: "](").dropFirst() {
      let target = link.prefix { $0 != ")" && $0 != "#" }
      if target.isEmpty || target.hasPrefix("https://") { continue }
      #expect(Repository.exists(folder + target), "\(page): \(target)")
    }
  }
}
