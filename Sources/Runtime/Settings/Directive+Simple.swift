import TernWire

extension Directive {
  static func bool(
    _ name: String, _ path: any SettingPath<Bool>, aliases: [String] = [], _ traits: Traits = []
  ) -> Directive {
    bool(name, Accessor(path), aliases, traits, isIgnored: false)
  }

  static func ignoredBool(_ name: String, default fallback: Bool, aliases: [String] = [], _ traits: Traits = [])
    -> Directive
  {
    bool(name, .passive(name, default: fallback), aliases, traits, isIgnored: true)
  }

  private static func bool(
    _ name: String, _ accessor: Accessor<Bool>, _ aliases: [String], _ traits: Traits, isIgnored: Bool
  ) -> Directive {
    let fallback = accessor.get(Configuration())
    let word: @Sendable (Configuration) -> String = { accessor.get($0) ? "yes" : "no" }
    return Directive(
      name: name, aliases: aliases, kind: .bool, traits: traits, isIgnored: isIgnored,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        switch lowercased(cString(try only(arguments))) {
        case "yes": accessor.set(&configuration, true)
        case "no": accessor.set(&configuration, false)
        default: throw ConfigurationReason("argument must be 'yes' or 'no'")
        }
      },
      value: { Array(word($0).utf8) },
      lines: { [RewriteLine("\(name) \(word($0))", isForced: accessor.get($0) != fallback)] })
  }

  static func choice<Choice: RawRepresentable<String> & CaseIterable & Sendable>(
    _ name: String, _ path: any SettingPath<Choice>, aliases: [String] = [], synonyms: [String: String] = [:],
    _ traits: Traits = []
  ) -> Directive {
    let accessor: Accessor<String?> = Accessor(path).converted({ $0.rawValue }, { $0.flatMap(Choice.init(rawValue:)) })
    return choice(name, Choice.allCases.map(\.rawValue), accessor, synonyms, aliases, traits, isIgnored: false)
  }

  /// - Parameter synonyms: words that stand for another, and are shown as that
  static func ignoredChoice(
    _ name: String, _ words: [String], default fallback: String, synonyms: [String: String] = [:], _ traits: Traits = []
  ) -> Directive {
    choice(name, words, .passive(name, default: fallback), synonyms, [], traits, isIgnored: true)
  }

  private static func choice(
    _ name: String, _ words: [String], _ accessor: Accessor<String?>, _ synonyms: [String: String], _ aliases: [String],
    _ traits: Traits,
    isIgnored: Bool
  ) -> Directive {
    let fallback = accessor.get(Configuration())
    return Directive(
      name: name, aliases: aliases, kind: .choice(words), traits: traits, isIgnored: isIgnored,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        let given = lowercased(cString(try only(arguments)))
        let word = synonyms[given] ?? given
        guard words.contains(word) else { throw .mustBeOneOf(words) }
        accessor.set(&configuration, word)
      },
      value: { Array((accessor.get($0) ?? "").utf8) },
      lines: { [RewriteLine("\(name) \(accessor.get($0) ?? "")", isForced: accessor.get($0) != fallback)] })
  }

  /// A string for which empty means unset. A rewritten file has no line for it then.
  static func string(
    _ name: String, _ path: any SettingPath<String?>, aliases: [String] = [], _ traits: Traits = []
  ) -> Directive {
    string(name, Accessor(path), emptyIsNone: true, aliases, traits, isIgnored: false, validate: nil)
  }

  static func string(
    _ name: String, _ path: any SettingPath<String>, _ traits: Traits = [],
    validate: (@Sendable (String) -> String?)? = nil
  ) -> Directive {
    let accessor: Accessor<String?> = Accessor(path).converted({ $0 }, { $0 ?? "" })
    return string(name, accessor, emptyIsNone: false, [], traits, isIgnored: false, validate: validate)
  }

  static func ignoredString(
    _ name: String, default fallback: String? = nil, _ traits: Traits = [],
    validate: (@Sendable (String) -> String?)? = nil
  ) -> Directive {
    let emptyIsNone = fallback == nil
    return string(
      name, .passive(name, default: fallback), emptyIsNone: emptyIsNone, [], traits, isIgnored: true, validate: validate
    )
  }

  private static func string(
    _ name: String, _ accessor: Accessor<String?>, emptyIsNone: Bool, _ aliases: [String], _ traits: Traits,
    isIgnored: Bool,
    validate: (@Sendable (String) -> String?)?
  ) -> Directive {
    let fallback = accessor.get(Configuration())
    return Directive(
      name: name, aliases: aliases, kind: .string, traits: traits, isIgnored: isIgnored,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        // Paths, addresses and names are Swift strings. Repairing invalid UTF-8 would name another file.
        guard let text = String(validating: cString(try only(arguments)), as: UTF8.self) else {
          throw ConfigurationReason("argument must be valid UTF-8")
        }
        if let complaint = validate?(text) { throw ConfigurationReason(complaint) }
        accessor.set(&configuration, emptyIsNone && text.isEmpty ? nil : text)
      },
      value: { Array((accessor.get($0) ?? "").utf8) },
      lines: { configuration in
        guard let text = accessor.get(configuration) else { return [] }
        return [RewriteLine("\(name) \(QuotedArguments.quote(text.utf8))", isForced: text != fallback)]
      })
  }

  /// CONFIG REWRITE updates its line in the file, but adds none: it may have been given for one start only.
  var notAdded: Directive {
    Directive(
      name: name, aliases: aliases, kind: kind, traits: traits, isIgnored: isIgnored, assign: assign, value: value,
      lines: { [lines] configuration in
        lines(configuration).map { line in
          var line = line
          line.isForced = false
          return line
        }
      })
  }

  /// Any bytes, which are compared with input from peers and clients. Empty means unset.
  static func bytes(
    _ name: String, _ path: any SettingPath<[UInt8]?>, stopsAtNUL: Bool = false, _ traits: Traits = []
  ) -> Directive {
    Directive(
      name: name, aliases: [], kind: .string, traits: traits, isIgnored: false,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        let argument = try only(arguments)
        let value = stopsAtNUL ? Array(cString(argument)) : argument
        if traits.contains(.password), let mistake = PasswordMistake(value) {
          throw ConfigurationReason(mistake.description)
        }
        configuration[keyPath: path] = value.isEmpty ? nil : value
      },
      value: { $0[keyPath: path] ?? [] },
      lines: { configuration in
        configuration[keyPath: path].map { [RewriteLine("\(name) \(QuotedArguments.quote($0))", isForced: true)] } ?? []
      })
  }

  static func only(_ arguments: [[UInt8]]) throws(ConfigurationReason) -> [UInt8] {
    guard let argument = arguments.first, arguments.count == 1 else { throw .wrongNumberOfArguments }
    return argument
  }

  /// The part that redis-server sees where it treats a value as a C string.
  static func cString(_ bytes: [UInt8]) -> ArraySlice<UInt8> { bytes.prefix { $0 != 0 } }
}

extension ConfigurationReason {
  static func mustBeOneOf(_ words: [String]) -> ConfigurationReason {
    ConfigurationReason("argument(s) must be one of the following: \(words.joined(separator: ", "))")
  }
}
