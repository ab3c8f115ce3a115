/// Builds the text of INFO: sections with a headline, lines of `field:value`, and an empty line between sections.
package struct InfoBuilder {
  private var builder = TextBuilder()
  package init() {}

  package var text: String { builder.text }

  /// `title` has Redis's spelling: `Clients`.
  package mutating func section(_ title: String) {
    builder.append(builder.isEmpty ? "# " : "\r\n# ", title)
    builder.append("\r\n")
  }

  /// Adds a complete `name:value` line.
  package mutating func line(_ text: String) { builder.append(text, "\r\n") }

  @inline(never)
  package mutating func field(_ name: String, _ value: String) {
    builder.append(name, ":")
    line(value)
  }

  @inline(never)
  package mutating func field(_ name: String, _ value: Int64) {
    builder.append(name, ":")
    builder.append(value)
    builder.append("\r\n")
  }

  package mutating func field(_ name: String, _ value: Int) { field(name, Int64(value)) }
  package mutating func field(_ name: String, _ value: Bool) { field(name, value ? 1 : 0) }
  package mutating func field(_ name: String, _ value: some CustomStringConvertible) { field(name, value.description) }

  /// With two decimals, like C's `%.2f`.
  package mutating func field(_ name: String, decimals value: Double, suffix: String = "") {
    field(name, InfoBuilder.twoDecimals(value) + suffix)
  }

  /// Writes a number of bytes twice: exactly, and in a readable form as `name_human`.
  package mutating func bytes(_ name: String, _ value: Int) {
    field(name, value)
    field(name + "_human", InfoBuilder.human(value))
  }

  package static func twoDecimals(_ value: Double) -> String {
    guard value.isFinite, value.magnitude < 1e15 else { return value.isNaN ? "nan" : value < 0 ? "-inf" : "inf" }
    let hundredths = Int64((value.magnitude * 100).rounded(.toNearestOrEven))
    var text = TextBuilder()
    text.append(value < 0 && hundredths > 0 ? "-" : "", hundredths / 100)
    text.append(hundredths % 100 < 10 ? ".0" : ".", hundredths % 100)
    return text.text
  }

  /// Nanoseconds as microseconds with three decimals.
  package static func microseconds(_ nanoseconds: Int64) -> String {
    let rest = String(1000 + nanoseconds % 1000).dropFirst()
    return "\(nanoseconds / 1000).\(rest)"
  }

  /// Powers of 1024 with two decimals: `512B`, `1.16M`.
  package static func human(_ bytes: Int) -> String {
    if bytes < 1024 { return "\(bytes)B" }
    var value = Double(bytes) / 1024
    for unit in ["K", "M", "G", "T"] {
      if value < 1024 { return twoDecimals(value) + unit }
      value /= 1024
    }
    return twoDecimals(value) + "P"
  }
}

/// The requested sections of INFO.
package struct InfoSections: Equatable, Sendable {
  /// The sections of `INFO` without arguments, in order.
  package static let standard = [
    "server", "clients", "memory", "persistence", "stats", "replication", "cpu", "modules", "errorstats", "cluster", "keyspace",
  ]
  /// Further sections for `all` and `everything`.
  package static let extra = ["commandstats", "latencystats"]
  package static let order = [
    "server", "clients", "memory", "persistence", "stats", "replication", "cpu", "modules", "commandstats", "errorstats", "latencystats",
    "cluster", "keyspace", "tern",
  ]

  package private(set) var names: Set<String>

  /// - Parameter words: the arguments of INFO. Unknown ones select nothing
  package init(_ words: [String]) {
    guard !words.isEmpty else {
      names = Set(InfoSections.standard)
      return
    }
    names = []
    for word in words.map({ $0.lowercased() }) {
      switch word {
      case "default": names.formUnion(InfoSections.standard)
      case "all", "everything": names.formUnion(InfoSections.order)
      default: names.insert(word)
      }
    }
  }

  package func contains(_ name: String) -> Bool { names.contains(name) }

  /// The requested sections among `known`, in that order.
  package func selected(from known: [String] = InfoSections.order) -> [String] { known.filter(names.contains) }
}
