/// Options of the command line are parsed as further lines of the configuration, so their errors need an explanation.
extension ConfigurationError {
  /// The options that are not directives.
  private static let programOptions: [String] = [
    "help", "version", "sentinel", "console", "doctor", "ready", "ready-strict", "alive", "import", "export", "restore",
    "restore-to", "restore-list", "restore-check", "check-rdb", "check-aof",
  ]

  /// Adds `optionAdvice` if the error is in an option.
  ///
  /// - Parameter fileLines: the number of lines before the first option
  package func explainingOptions(after fileLines: Int) -> ConfigurationError {
    guard case .fatal(let line?, _) = report, line.includedFrom == nil, line.number > fileLines else { return self }
    let name: String = Directive.lowercased(line.text.prefix { $0 != UInt8(ascii: " ") })
    let remedy: String = Self.option(meantBy: name).map { "Did you mean --\($0)?" } ?? "See tern-server --help."
    var explained: ConfigurationError = self
    explained.optionAdvice = "The mistake is on the command line, not in a file. \(remedy)"
    return explained
  }

  /// nil if the name is correct, was removed, or resembles no option.
  private static func option(meantBy name: String) -> String? {
    guard Directive.named(name.utf8) == nil, !programOptions.contains(name) else { return nil }
    guard RemovedDirectives.reason(forRefusing: name, arguments: []) == nil else { return nil }
    let names: [String] = Directive.table.map(\.name) + programOptions
    if names.contains("tern-\(name)") { return "tern-\(name)" }
    // A word with a single dash is quoted as a value.
    let bare: String = String(name.filter { $0 != "\"" }.drop { $0 == "-" })
    return Spelling.nearest(to: bare, among: names)
  }
}
