/// The values that an option or a default has changed, with their lines. Its size does not grow with the file.
package struct ImportWarnings: Codable, Sendable {
  private struct Warning: Codable {
    let text: String
    var firstLines: [Int]
    var lastLine: Int
    var count: Int
  }

  private static let textsMax: Int = 50
  private static let linesMax: Int = 10
  private static let overflowText: String = "further values were changed"

  private var warnings: [Warning] = []

  package init() {}

  /// Ignores a line that the text already has, since a transaction may run again. Lines must come in their order.
  package mutating func add(_ text: String, line: Int) {
    let fits: Bool = warnings.count < Self.textsMax || warnings.contains { $0.text == text }
    let text: String = fits ? text : Self.overflowText
    guard let index: Int = warnings.firstIndex(where: { $0.text == text }) else {
      warnings.append(Warning(text: text, firstLines: [line], lastLine: line, count: 1))
      return
    }
    guard line > warnings[index].lastLine else { return }
    warnings[index].lastLine = line
    warnings[index].count &+= 1
    if warnings[index].firstLines.count < Self.linesMax { warnings[index].firstLines.append(line) }
  }

  /// Such as `lines 4, 7: price: a value was rounded`.
  package var messages: [String] {
    warnings.map { warning in
      let lines: String = warning.firstLines.map(String.init).joined(separator: ", ")
      let moreCount: Int = warning.count &- warning.firstLines.count
      let more: String = moreCount > 0 ? " and \(moreCount) more" : ""
      return "\(warning.count == 1 ? "line" : "lines") \(lines)\(more): \(warning.text)"
    }
  }
}
