import Foundation
import TestSupport
import Testing

@Suite struct TroubleshootingTests {
  /// The codes are open-ended, so only the source can list them. Other products add their own.
  private func errorCodes() throws -> [String] {
    try Repository.files(in: "Sources").flatMap { (path: String) throws -> [String] in
      let parts: [String] = try Repository.text(path).components(separatedBy: "Code(rawValue: \"")
      return parts.dropFirst().map { part in String(part.prefix(while: { $0 != "\"" })) }
    }
  }

  @Test func `every error code has a row on the page about troubleshooting`() throws {
    let lines: [Substring] = try Repository.text("Sources/Tern/Tern.docc/Reference/Troubleshooting.md").split(
      separator: "\n")
    let firstCells: [String] = lines.filter { $0.hasPrefix("| ") }.map {
      String($0.dropFirst().prefix(while: { $0 != "|" }))
    }
    let codes: [String] = try errorCodes()
    let missing: [String] = codes.filter { code in
      !firstCells.contains { $0.contains("``TernError/Code/\(code)``") || $0.contains(" `\(code)`") }
    }
    #expect(codes.count > 30)
    #expect(missing.isEmpty, "\(missing)")
  }
}
