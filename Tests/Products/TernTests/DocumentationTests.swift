import Foundation
import Tern
import TestSupport
import Testing

@Suite struct DocumentationTests {
  /// The text without the markers of documentation comments.
  private func lines(_ text: String) -> [String] {
    text.split(separator: "\n").map { line in
      let line = line.trimmingCharacters(in: .whitespaces)
      return line.hasPrefix("///") ? line.dropFirst(3).trimmingCharacters(in: .whitespaces) : line
    }.filter { !$0.isEmpty }
  }

  private static func files(_ folder: String, _ ending: String) -> [URL] {
    Repository.files(in: folder, ending: ending).map { Repository.root.appending(path: $0) }
  }

  /// The Swift of a page, or of a source file's documentation comments.
  private func blocks(_ text: String) -> [[String]] {
    text.components(separatedBy: "```swift\n").dropFirst().compactMap { $0.components(separatedBy: "```").first }.map(
      lines)
  }

  /// The pages of other products. Their tests contain the lines, but not always one after the other, and their types
  /// are private.
  private static let otherPages = ["Services.md", "BackgroundWork.md", "WebServices.md", "Production.md", "Console.md"]

  private func servicesLines() throws -> Set<String> {
    let files =
      Self.files("Tests/Products/TernServicesTests", "Snippets.swift")
      + Self.files("Tests/Products/TernHummingbirdTests", ".swift")
      + Self.files("Tests/Products/TernConsoleTests", "Snippets.swift")
    let all = try files.flatMap { try lines(String(contentsOf: $0, encoding: .utf8)) }
    return Set(all.map { $0.hasPrefix("private ") ? String($0.dropFirst(8)) : $0 })
  }

  @Test func `the Swift of every article and documentation comment is compiled as it stands there`() throws {
    let sources =
      Self.files("Tests", "DocumentationSnippets.swift") + Self.files("Tests/Products/TernTests/Recipes", ".swift")
    let compiled = try sources.map { try lines(String(contentsOf: $0, encoding: .utf8)) }
    let services = try servicesLines()
    var count = 0
    let code: [URL] = ["Tern", "TernTesting", "TernJSON", "TernSearch"].flatMap {
      Self.files("Sources/\($0)", ".swift")
    }
    // TutorialTests compare the tutorial with its sample.
    for file in Self.files("Sources/Tern", ".md") + code where file.lastPathComponent != "Tutorial.md" {
      for wanted in blocks(try String(contentsOf: file, encoding: .utf8)) {
        count += 1
        let isThere =
          compiled.contains { lines in lines.indices.contains { lines[$0...].starts(with: wanted) } }
          || Self.otherPages.contains(file.lastPathComponent) && wanted.allSatisfy(services.contains)
        #expect(isThere, "\(file.lastPathComponent), not in the tests:\n\(wanted.joined(separator: "\n"))")
      }
    }
    #expect(count > 20)
  }

  @Test func `every article is listed on the first page, and there is nothing else there`() throws {
    let folder = Repository.root.appending(path: "Sources/Tern/Tern.docc")
    let page = try String(contentsOf: folder.appending(path: "Tern.md"), encoding: .utf8)
    let articles = Self.files("Sources/Tern/Tern.docc", ".md").map(\.lastPathComponent).filter { $0 != "Tern.md" }
    #expect(Set(articles).count == articles.count, "DocC ignores the folders")
    for article in articles { #expect(page.contains("- [\(article.dropLast(3))]\n"), "\(article)") }
  }

  /// DocC checks the other definition of each link.
  @Test func `the links of the articles work on a git host`() throws {
    var count = 0
    for path in Repository.files(in: "Sources/Tern/Tern.docc", ending: ".md") {
      let text = try Repository.text(path)
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      #expect(!text.contains("<doc:"), "\(path)")
      let prose = text.replacing(#/(?s)```.*?```/#, with: "").replacing(#/`[^`]*`/#, with: "code")
      for use in prose.matches(of: #/\[([A-Z][A-Za-z]+(?:#[^\]]*)?)\](?![\[(:])/#) {
        #expect(text.contains("\n[\(use.1)]: "), "\(path): \(use.0)")
      }
      for link in text.matches(of: #/\n\[[^\]]*\]: ([\w.\/]+\.md)(?:#(\S+))?/#) {
        count += 1
        let headings = try Repository.text(folder + "/" + link.1).split(separator: "\n").filter {
          $0.hasPrefix("#")
        }
        let anchors = headings.map {
          $0.lowercased().replacing(#/^#+ |[^a-z0-9 -]/#, with: "").replacing(" ", with: "-")
        }
        #expect(link.2.map { anchors.contains(String($0)) } ?? true, "\(path): \(link.0)")
      }
    }
    #expect(count > 50)
  }

  @Test func `the environment's names are those of the article`() throws {
    let page = try Repository.text("Sources/Tern/Tern.docc/Reference/Settings.md")
    for key in SettingKey.allCases { #expect(page.contains("| `\(key.rawValue)` |"), "\(key)") }
  }

  @Test func `the snippets work as the articles describe`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let db = try node.standalone()
    try DocumentationSnippets.values(node)
    try await DocumentationSnippets.keys(node.keyspace)
    try db.delete("user:7")
    #expect(try await DocumentationSnippets.commands(node.keyspace) == ["bob", "ada"])
    #expect(try await DocumentationSnippets.pipelines(node.keyspace, rooms: ["room", "hall"]) == [1, 1, 0])
    #expect(throws: NotEnough.self) { try DocumentationSnippets.transfer(node, 5) }
    try db.set("balance:ada", 5)
    try DocumentationSnippets.transfer(node, 5)
    #expect(try db.get("balance:bob") == 5)
    try db.set("stock:7", 2)
    #expect(try await DocumentationSnippets.order(node, Shop()) == 9.5)
    #expect(try await DocumentationSnippets.walk(node.keyspace) == 2)
    #expect(try await DocumentationSnippets.lead(node) == 2)
    #expect(try await DocumentationSnippets.third(node) == 1)
    await #expect(throws: TernError.self) { try await DocumentationSnippets.declare(node) }
    try db.set("balance:ada", 10)
    try db.set("balance:bob", "not a number")
    await #expect(throws: TernError.self) { try await DocumentationSnippets.declare(node) }
    #expect(try db.get("balance:ada") == 10)
    try db.set("balance:bob", 5)
    try await DocumentationSnippets.declare(node)
    #expect(try db.get("balance:bob") == 10)
    #expect(try await DocumentationSnippets.freshness(node) == [3, 3])
    #expect(try DocumentationSnippets.configure().port == 6380)
    #expect(try await DocumentationSnippets.pair() == "Ada")
    try db.set("stock:8", 1)
    #expect(try await DocumentationSnippets.reserve(node, 8, 2) { $1 == 1 ? 3.5 : 0 } == 3.5)
    #expect(try await DocumentationSnippets.count(node) == 4)
    try db.set("lock:report", 7)
    #expect(try await CustomCommandSnippets.release(node))
    try db.set("stock:pen", 5)
    #expect(try await CustomCommandSnippets.take(node) == 1)
    try await CustomCommandSnippets.catching(node)
    let session: Key<Session> = "session:1"
    try db.set(session, Session(user: "ada"))
    try await CustomCommandSnippets.update(node, session)
    #expect(try db.get(session)?.hits == 1)
    let positions = Collected()
    let following = Task { [positions] in
      try await DocumentationSnippets.follow(
        node.keyspace, load: { _ in positions.add("loaded") }, apply: { _ in }, save: { positions.add($0) })
    }
    while positions.all.isEmpty { await Task.yield() }
    try db.set("user:8", "Bob")
    while positions.all.count < 2 { await Task.yield() }
    following.cancel()
    _ = await following.result
  }
}
