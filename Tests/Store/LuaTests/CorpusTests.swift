import Foundation
import Testing

/// Programs that print the same under lua5.1 and here.
struct CorpusTests {
  static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("Programs")
  static let programs: [String] =
    (try? FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".lua") }.sorted()) ?? []

  /// C defines neither the conversion of a number that no integer can hold, nor which of two arguments is checked
  /// first. Tern behaves as lua5.1 does on x86-64, so that the members of a cluster agree. Elsewhere the programs make
  /// such calls without printing those results.
  #if arch(x86_64)
    static let prelude = "local isX86 = true "
  #else
    static let prelude = "local isX86 = false "
  #endif

  @Test func `the corpus is found`() { #expect(CorpusTests.programs.count >= 10) }

  @Test(arguments: programs) func `a program prints what lua5.1 prints`(name: String) throws {
    let program =
      try Array(CorpusTests.prelude.utf8) + Array(Data(contentsOf: CorpusTests.folder.appendingPathComponent(name)))
    let expected = try ReferenceLua.run(program).split(separator: "\n", omittingEmptySubsequences: false)
    #expect(expected.count > 3)
    var machine = try Machine()
    let actual = machine.run(program).split(separator: "\n", omittingEmptySubsequences: false)
    for (line, (expected, actual)) in zip(expected, actual).enumerated() where expected != actual {
      Issue.record("line \(line + 1) is \(actual), not \(expected)")
      break
    }
    #expect(actual.count == expected.count)
  }
}
