/// The lines of one declaration or extension of a type, without those of its nested types. It relies on the indentation
/// of swift-format.
struct TypeText {
  private static let keywords = ["struct ", "class ", "enum ", "actor ", "extension ", "protocol "]

  /// With the names of the outer types, as in `Shutdown.Notice`.
  let name: String
  let path: String
  let indentation: Int
  var lines: [SourceText.Line] = []

  /// The lines that may declare a member.
  var memberLines: [SourceText.Line] {
    lines.filter { $0.number == lines[0].number || Self.indentation(of: $0) == indentation + 2 }
  }

  static func all(in source: SourceText) -> [TypeText] {
    var open: [TypeText] = []
    var complete: [TypeText] = []
    for line in source.lines {
      if let name = declaredName(in: line.code) {
        open.append(
          TypeText(
            name: (open.last.map { $0.name + "." } ?? "") + name, path: source.path, indentation: indentation(of: line))
        )
      }
      guard !open.isEmpty else { continue }
      open[open.count - 1].lines.append(line)
      if line.code.hasSuffix("}"), indentation(of: line) == open.last?.indentation {
        complete.append(open.removeLast())
      }
    }
    return complete + open
  }

  private static func indentation(of line: SourceText.Line) -> Int { line.code.utf8.prefix { $0 == 32 }.count }

  private static func declaredName(in code: String) -> String? {
    guard keywords.contains(where: { code.contains($0) }), !code.contains("import ") else { return nil }
    let words = code.split(separator: " ").drop { !keywords.contains(String($0) + " ") }
    guard let name = words.dropFirst().first, name.first?.isUppercase == true else { return nil }
    return String(name.prefix { $0.isLetter || $0.isNumber || $0 == "." })
  }
}
