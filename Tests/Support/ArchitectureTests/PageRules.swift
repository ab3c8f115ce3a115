import Foundation
import TestSupport
import Testing

/// The files of the web console's page.
@Suite struct PageRuleTests {
  private static let folder = "Sources/Runtime/Web/Page/assets"

  private func files() throws -> [(path: String, text: String)] {
    try Repository.files(in: Self.folder, ending: "").filter { !$0.hasPrefix(Self.folder + "/.") }.map {
      ($0, try Repository.text($0))
    }
  }

  @Test func `the page is small, and all its files are in the program`() throws {
    let files = try files()
    let size = files.reduce(0) { $0 + $1.text.utf8.count }
    #expect(size > 10_000 && size < 180_000)
    let list = try Repository.text("Sources/Runtime/Web/Page/Page.c")
    for file in files {
      let name = file.path.dropFirst(Self.folder.count + 1)
      #expect(list.contains("#embed \"assets/\(name)\""), "\(name)")
    }
  }

  /// Stored data could contain markup or scripts; the browser would also refuse to run or load these.
  @Test func `the page inserts no markup, and loads nothing from elsewhere`() throws {
    let forbidden = [
      "innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(", "new Function", " style=\"",
      " onclick=\"", "url(",
    ]
    for file in try files() {
      for word in forbidden { #expect(!file.text.contains(word), "\(word) in \(file.path)") }
      let addresses = file.text.matches(of: #/https?://[a-z][^\s"'`]*/#).map { String($0.output) }
      #expect(addresses.allSatisfy { $0.hasPrefix("http://www.w3.org/") }, "\(addresses) in \(file.path)")
    }
  }
}
