/// Wraps the documentation comments of generated code, which the formatter leaves as they are.
enum CommentWrapper {
  private static let columnsMax: Int = 120

  static func wrapped(_ source: String) -> String {
    source.split(separator: "\n", omittingEmptySubsequences: false).flatMap(lines).joined(separator: "\n")
  }

  private static func lines(replacing line: Substring) -> [String] {
    let indentation: Substring = line.prefix { $0 == " " }
    let comment: Substring = line.dropFirst(indentation.count)
    guard line.count > columnsMax, comment.hasPrefix("/// ") else { return [String(line)] }
    // The further lines of a list's item are indented.
    let continuation: String = indentation + (comment.hasPrefix("/// - ") ? "///  " : "///")
    var lines: [String] = []
    var current: String = indentation + "///"
    for word in comment.split(separator: " ").dropFirst() {
      if current.count + 1 + word.count > columnsMax {
        lines.append(current)
        current = continuation
      }
      current += " " + word
    }
    return lines + [current]
  }
}
