/// Why a value is invalid, in redis-server's words. The caller adds where the value was given.
package struct ConfigurationReason: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }

  static let wrongNumberOfArguments = ConfigurationReason("wrong number of arguments")
  static let unbalancedQuotes = ConfigurationReason("Unbalanced quotes in configuration line")
}

/// The configuration is invalid or unreadable, so the program cannot start.
package struct ConfigurationError: Error, Equatable, Sendable, CustomStringConvertible {
  package enum Report: Equatable, Sendable {
    /// Printed to standard error. `line` is nil if no single line causes the error.
    case fatal(line: Line?, reason: String)
    /// Logged as a warning: a file cannot be opened or read.
    case log(String)
    /// Printed to standard error without further text: a wrong use of the command line.
    case usage(String)
  }

  package struct Line: Equatable, Sendable {
    /// Counted from 1. Options of the command line count as further lines after the file and an empty line.
    package let number: Int
    /// Without surrounding white space.
    package let text: [UInt8]
    /// The included file that contains the line; nil for the main file, whose name is on the command line.
    package let includedFrom: String?

    package init(number: Int, text: [UInt8], includedFrom: String? = nil) {
      self.number = number
      self.text = Self.withoutPassword(text)
      self.includedFrom = includedFrom
    }

    /// Cuts a line where a password begins, because an error goes to a log.
    package static func withoutPassword(_ text: [UInt8]) -> [UInt8] {
      let words: [ArraySlice<UInt8>] = text.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
      let names: [String] = words.map { Directive.lowercased($0.drop { $0 == UInt8(ascii: "\"") }) }
      let position: Int? =
        switch names.first ?? "" {
        case "user": names.firstIndex { $0.hasPrefix(">") || $0.hasPrefix("'>") }
        case "sentinel": names.firstIndex { $0.hasPrefix("auth-pass") || $0.hasPrefix("sentinel-pass") }.map { $0 + 1 }
        case let name: Directive.passwordNames.contains(name) ? 1 : nil
        }
      guard let position, position < words.count else { return text }
      return text[..<words[position].startIndex] + Array("(redacted)".utf8)
    }
  }

  package let report: Report
  /// The text in brackets in the first line: `Tern 1.0.0`.
  package let product: String
  /// A last line that says that the error is in an option, since Redis's wording blames a file.
  package var optionAdvice: String?

  package init(_ report: Report, product: String) {
    self.report = report
    self.product = product
  }

  /// The exact text that process managers and test suites expect. For an included file there is one more line with its
  /// name, which redis-server does not print.
  package var description: String {
    switch report {
    case .log(let message): return message
    case .usage(let message): return message
    case .fatal(let line, let reason):
      var text = "\n*** FATAL CONFIG FILE ERROR (\(product)) ***\n"
      if let line {
        text +=
          """
          Reading the configuration file, at line \(line.number)\n>>> \
          '\(String(decoding: line.text, as: UTF8.self))'\n
          """
      }
      text += reason + "\n"
      if let file = line?.includedFrom { text += "The line is in the included file \(file)\n" }
      if let optionAdvice { text += optionAdvice + "\n" }
      return text
    }
  }
}
