import Foundation
import TestSupport
import Testing

@Suite struct TutorialTests {
  private let tutorial: String = "Sources/Tern/Tern.docc/Tutorial.md"

  private func swiftBlocks(of page: String) throws -> [String] {
    try Repository.text(page).components(separatedBy: "```swift\n").dropFirst().compactMap { $0.components(separatedBy: "```").first }
  }

  /// Samples/run-tickets.sh runs that sample.
  @Test func `the tutorial's program is the sample Tickets`() throws {
    let program: String = try swiftBlocks(of: tutorial).dropFirst().joined(separator: "\n")
    #expect(try program == Repository.text("Samples/Tickets/main.swift"))
  }

  /// Tests/Scripts/readme.sh builds the README's package.
  @Test func `the tutorial's package is the README's under another name`() throws {
    let manifest: String = try #require(try swiftBlocks(of: "README.md").first { $0.hasPrefix("// swift-tools-version") })
    #expect(try swiftBlocks(of: tutorial).first == manifest.replacingOccurrences(of: "\"Example\"", with: "\"Tickets\""))
  }
}
