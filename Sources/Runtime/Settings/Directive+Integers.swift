import TernWire

/// The valid integers of a directive, and their format.
package struct IntegerRule: Equatable, Sendable {
  package enum Notation: Equatable, Sendable {
    case decimal
    case octal
    /// Bytes with units.
    case memory
    /// Bytes with units, or `n%`, which is stored as −n.
    case memoryOrPercent
    /// Like `memory`, and also in the units of Kubernetes: `5Gi`.
    case volume
    /// Seconds, or a time with units: `7d`.
    case seconds
  }

  package let range: ClosedRange<Int128>
  package let notation: Notation

  func parse(_ bytes: [UInt8]) throws(ConfigurationReason) -> Int128 {
    let value = try number(bytes)
    if notation == .memoryOrPercent, value < 0 {
      guard value >= range.lowerBound else {
        throw ConfigurationReason("percentage argument must be less or equal to \(-range.lowerBound)")
      }
      return value
    }
    guard range.contains(value) else {
      let radix = notation == .octal ? 8 : 10
      let bounds = "\(String(range.lowerBound, radix: radix)) and \(String(range.upperBound, radix: radix))"
      throw ConfigurationReason("argument must be between \(bounds) inclusive")
    }
    return value
  }

  private func number(_ bytes: [UInt8]) throws(ConfigurationReason) -> Int128 {
    switch notation {
    case .decimal:
      guard let value = ConfigurationNumbers.integer(bytes) else {
        throw ConfigurationReason("argument couldn't be parsed into an integer")
      }
      return Int128(value)
    case .octal:
      guard let value = ConfigurationNumbers.octal(Directive.cString(bytes)) else {
        throw ConfigurationReason("argument couldn't be parsed as an octal number")
      }
      return Int128(value)
    case .memory:
      guard let value = ConfigurationNumbers.memory(Directive.cString(bytes)) else {
        throw ConfigurationReason("argument must be a memory value")
      }
      return Int128(value)
    case .volume:
      guard let value = ConfigurationNumbers.volume(bytes) else {
        throw ConfigurationReason("argument must be a size like 5gb or 5Gi")
      }
      return value
    case .seconds:
      guard let value = ConfigurationNumbers.integer(bytes) ?? TimeSpan.seconds(bytes) else {
        throw ConfigurationReason("argument must be seconds, or a time like 12h or 7d")
      }
      return Int128(value)
    case .memoryOrPercent:
      if let value = ConfigurationNumbers.memory(Directive.cString(bytes)) { return Int128(value) }
      guard bytes.last == UInt8(ascii: "%"), let value = ConfigurationNumbers.integer(bytes.dropLast()), value >= 0
      else {
        throw ConfigurationReason("argument must be a memory or percent value")
      }
      return -Int128(value)
    }
  }

  /// The text for CONFIG GET.
  func text(_ value: Int128) -> String {
    switch notation {
    case .octal: String(value, radix: 8)
    case .memoryOrPercent where value < 0: "\(-value)%"
    default: Int64(exactly: value).map { String($0) } ?? String(value)
    }
  }

  /// The text for CONFIG REWRITE.
  func rewriteText(_ value: Int128) -> String {
    switch notation {
    case .memory, .volume: ConfigurationNumbers.memoryText(value)
    case .memoryOrPercent where value >= 0: ConfigurationNumbers.memoryText(value)
    default: text(value)
    }
  }
}

extension Directive {
  static func integer(
    _ name: String, _ path: any SettingPath<Int>, _ range: ClosedRange<Int128>,
    in notation: IntegerRule.Notation = .decimal, aliases: [String] = [], _ traits: Traits = []
  ) -> Directive {
    let accessor: Accessor<Int128> = Accessor(path).converted({ Int128($0) }, { Int(clamping: $0) })
    return integer(name, accessor, IntegerRule(range: range, notation: notation), aliases, traits, isIgnored: false)
  }

  static func integer(
    _ name: String, _ path: any SettingPath<UInt64>, _ range: ClosedRange<Int128>,
    in notation: IntegerRule.Notation = .decimal, aliases: [String] = [], _ traits: Traits = []
  ) -> Directive {
    let accessor: Accessor<Int128> = Accessor(path).converted({ Int128($0) }, { UInt64(clamping: $0) })
    return integer(name, accessor, IntegerRule(range: range, notation: notation), aliases, traits, isIgnored: false)
  }

  /// A number whose omission means something else than 0. CONFIG GET shows 0 for both, as Redis does. CONFIG REWRITE
  /// writes a stated 0, and no line for an omitted value.
  static func optionalInteger(
    _ name: String, _ path: any SettingPath<UInt64?>, _ range: ClosedRange<Int128>, in notation: IntegerRule.Notation
  ) -> Directive {
    let accessor: Accessor<UInt64?> = Accessor(path)
    let rule = IntegerRule(range: range, notation: notation)
    return Directive(
      name: name, aliases: [], kind: .integer(rule), traits: [], isIgnored: false,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        accessor.set(&configuration, UInt64(clamping: try rule.parse(try only(arguments))))
      },
      value: { Array(rule.text(Int128(accessor.get($0) ?? 0)).utf8) },
      lines: { configuration in
        guard let value: UInt64 = accessor.get(configuration) else { return [] }
        return [RewriteLine("\(name) \(rule.rewriteText(Int128(value)))", isForced: true)]
      })
  }

  static func ignoredInteger(
    _ name: String, default fallback: Int128, _ range: ClosedRange<Int128>,
    in notation: IntegerRule.Notation = .decimal,
    aliases: [String] = [], _ traits: Traits = []
  ) -> Directive {
    let rule = IntegerRule(range: range, notation: notation)
    return integer(name, .passive(name, default: fallback), rule, aliases, traits, isIgnored: true)
  }

  private static func integer(
    _ name: String, _ accessor: Accessor<Int128>, _ rule: IntegerRule, _ aliases: [String], _ traits: Traits,
    isIgnored: Bool
  ) -> Directive {
    let fallback = accessor.get(Configuration())
    return Directive(
      name: name, aliases: aliases, kind: .integer(rule), traits: traits, isIgnored: isIgnored,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        accessor.set(&configuration, try rule.parse(try only(arguments)))
      },
      value: { Array(rule.text(accessor.get($0)).utf8) },
      lines: { [RewriteLine("\(name) \(rule.rewriteText(accessor.get($0)))", isForced: accessor.get($0) != fallback)] })
  }
}
