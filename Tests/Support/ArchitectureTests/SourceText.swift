import Foundation

extension String {
  /// Hides the generic method, which compares characters and would take most of these tests' time.
  func contains(_ part: String) -> Bool { strstr(self, part) != nil }
}

/// A source file, line by line. It recognizes comments and string literals, but does not parse Swift.
struct SourceText {
  struct Line {
    var number: Int
    var text: String
    /// Without its comment, and with the contents of one-line string literals blanked.
    var code: String
  }

  let path: String
  let lines: [Line]
  /// The folder whose rules apply: `Engine` for `Sources/Store/Engine/Log/Log.swift`.
  let folder: String

  init(path: String, text: String) {
    self.path = path
    folder = Self.folder(of: path)
    lines = text.components(separatedBy: "\n").enumerated().map { index, line in
      Line(number: index + 1, text: line, code: Self.code(of: line))
    }
  }

  private static func folder(of path: String) -> String {
    var folders = path.split(separator: "/").dropFirst().dropLast().map(String.init)[...]
    if ImportRules.groups.contains(folders.first ?? "") { folders.removeFirst() }
    if folders.starts(with: ["Engine", "RESP"]) || folders.starts(with: ["Engine", "Structures"]) {
      folders.removeFirst()
    }
    return folders.first ?? ""
  }

  /// The modules that are imported, one for each import declaration; `import struct M.T` imports M.
  var imports: [(line: Int, module: String)] {
    let kinds: Set<Substring> = ["struct", "class", "enum", "func", "protocol", "typealias", "var", "let", "actor"]
    var found: [(Int, String)] = []
    for line in lines where line.code.contains("import") {
      for statement in line.code.split(separator: ";") {
        let words = statement.split(whereSeparator: \.isWhitespace)
        guard let keyword = words.firstIndex(of: "import") else { continue }
        let isDeclaration = words[..<keyword].allSatisfy {
          $0.hasPrefix("@") || ["public", "package", "internal", "fileprivate", "private"].contains($0)
        }
        var rest = words[(keyword + 1)...]
        if let first = rest.first, kinds.contains(first) { rest = rest.dropFirst() }
        guard isDeclaration, let path = rest.first, let module = path.split(separator: ".").first else { continue }
        found.append((line.number, String(module)))
      }
    }
    return found
  }

  private static func code(of line: String) -> String {
    guard line.contains("\"") || line.contains("//") else { return line }
    var code = ""
    var isInString = false
    var isEscaped = false
    var previous: Character?
    for character in line {
      if isInString {
        if isEscaped {
          isEscaped = false
        } else if character == "\\" {
          isEscaped = true
        } else if character == "\"" {
          isInString = false
          code.append(character)
        }
        previous = nil
        continue
      }
      if character == "/", previous == "/" {
        code.removeLast()
        return code
      }
      if character == "\"" { isInString = true }
      code.append(character)
      previous = character
    }
    return code
  }
}
