import Foundation
import Testing

/// Programs that print the same under lua5.1 and here.
struct CorpusTests {
  static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("Programs")
  static let programs: [String] =
    (try? FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".lua") }.sorted()) ?? []

  @Test func `the corpus is found`() { #expect(CorpusTests.programs.count >= 10) }

  @Test(arguments: programs) func `a program prints what lua5.1 prints`(name: String) throws {
    let program = try Array(Data(contentsOf: CorpusTests.folder.appendingPathComponent(name)))
    let expected = try ReferenceLua.run(program).split(separator: "\n", omittingEmptySubsequences: false)
    #expect(expected.count > 3, "lua5.1 has to be installed")
    var machine = try Machine()
    let actual = machine.run(program).split(separator: "\n", omittingEmptySubsequences: false)
    for (line, (expected, actual)) in zip(expected, actual).enumerated() where expected != actual {
      Issue.record("line \(line + 1) is \(actual), not \(expected)")
      break
    }
    #expect(actual.count == expected.count)
  }
}
