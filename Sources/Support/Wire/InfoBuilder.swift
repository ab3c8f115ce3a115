/// Builds the text of INFO: sections with a headline, lines of `field:value`, and an empty line between sections.
package struct InfoBuilder {
  private var builder = TextBuilder(capacity: 900)
  package init() {}

  package var text: String { builder.text }

  /// `title` has Redis's spelling: `Clients`.
  package mutating func section(_ title: String) {
    builder.append(builder.isEmpty ? "# " : "\r\n# ", title)
    builder.append("\r\n")
  }

  /// Adds a complete `name:value` line.
  package mutating func line(_ text: String) { builder.append(text, "\r\n") }

  package mutating func field(_ name: String, _ value: String) { builder.appendField(name, value) }
  package mutating func field(_ name: String, _ value: Int64) { builder.appendField(name, value) }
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
    builder.append(name)
    field("_human", InfoBuilder.human(value))
  }

  package static func twoDecimals(_ value: Double) -> String {
    guard value.isFinite, value.magnitude < 1e15 else { return value.isNaN ? "nan" : value < 0 ? "-inf" : "inf" }
    let hundredths = Int64((value.magnitude * 100).rounded(.toNearestOrEven))
    return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { text in
      guard let start: UnsafeMutablePointer<UInt8> = text.baseAddress else { return "" }
      let sign: Int = value < 0 && hundredths > 0 ? 1 : 0
      text[0] = UInt8(ascii: "-")
      let point: Int = sign + Decimal.write(hundredths / 100, to: start + sign)
      // The 1 before the two digits makes room for the point.
      let end: Int = point + Decimal.write(100 + hundredths % 100, to: start + point)
      text[point] = UInt8(ascii: ".")
      return String(decoding: UnsafeBufferPointer(rebasing: text[..<end]), as: UTF8.self)
    }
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
