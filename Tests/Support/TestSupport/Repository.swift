package import Foundation

/// The repository that the tests were compiled from. Paths are relative to its root.
package enum Repository {
  package static let root = URL(filePath: #filePath).appending(path: "../../../..").standardized

  package static func path(_ relative: String) -> String { root.appending(path: relative).path }

  package static func exists(_ relative: String) -> Bool { FileManager.default.fileExists(atPath: path(relative)) }

  package static func text(_ relative: String) throws -> String {
    try String(contentsOfFile: path(relative), encoding: .utf8)
  }

  /// The files at any depth below `folder`, sorted.
  package static func files(in folder: String, ending: String = ".swift") -> [String] {
    let found = FileManager.default.enumerator(atPath: path(folder))?.compactMap { $0 as? String } ?? []
    return found.filter { $0.hasSuffix(ending) }.map { folder + "/" + $0 }.sorted()
  }
}
