import TernWire

/// SENTINEL CONFIG GET <pattern> … | SET <option> <value> …: settings that apply to all masters.
extension SentinelCore {
  /// - Parameter words: the arguments after SENTINEL CONFIG
  mutating func config(_ words: [String], _ arguments: [[UInt8]]) -> RESPValue {
    switch words[0].lowercased() {
    case "get": return configGet(words.dropFirst().map { $0.lowercased() })
    case "set" where words.count > 2: return configSet(Array(words.dropFirst()), Array(arguments.dropFirst()))
    default:
      return Self.error(
        """
        Only SENTINEL CONFIG GET <param> [<param> <param> ...] / SET <param> <value> [<param> <value> ...] are \
        supported.
        """
      )
    }
  }

  /// In redis-sentinel's order.
  private var options: [(name: String, value: RESPValue)] {
    let settings = context.settings
    return [
      ("resolve-hostnames", Self.bulk(settings.resolveHostnames ? "yes" : "no")),
      ("announce-hostnames", Self.bulk(settings.announceHostnames ? "yes" : "no")),
      ("announce-ip", Self.bulk(settings.announceIP ?? "")), ("announce-port", Self.bulk("\(settings.announcePort)")),
      ("sentinel-user", .bulkString(settings.sentinelUser ?? [])),
      ("sentinel-pass", .bulkString(settings.sentinelPass ?? [])),
      ("loglevel", Self.bulk(settings.logLevel)),
    ]
  }

  private func configGet(_ patterns: [String]) -> RESPValue {
    var left = options
    var found: [RESPValue.KeyValue] = []
    for pattern in patterns {
      found += left.filter { Glob.matches(pattern, $0.name) }.map { .init(key: Self.bulk($0.name), value: $0.value) }
      left.removeAll { Glob.matches(pattern, $0.name) }
    }
    return .map(found)
  }

  /// Changes all of the settings. If one is invalid, changes none.
  private mutating func configSet(_ words: [String], _ arguments: [[UInt8]]) -> RESPValue {
    let known = options.map(\.name)
    var changes: [(option: String, value: [UInt8])] = []
    for at in stride(from: 0, to: words.count, by: 2) {
      let option = words[at].lowercased()
      guard known.contains(option) else {
        return Self.error("Invalid argument '\(printable(arguments[at]))' to SENTINEL CONFIG SET")
      }
      guard !changes.contains(where: { $0.option == option }) else {
        return Self.error("Duplicate argument '\(words[at])' to SENTINEL CONFIG SET")
      }
      guard at + 1 < words.count else { return Self.error("Missing argument '\(words[at])' value") }
      guard Self.isValid(arguments[at + 1], for: option) else {
        return Self.error("Invalid value '\(printable(arguments[at + 1]))' to SENTINEL CONFIG SET '\(words[at])'")
      }
      changes.append((option, arguments[at + 1]))
    }
    for change in changes { context.configSet(change.option, change.value) }
    if changes.contains(where: { $0.option.hasPrefix("sentinel-") }) { closeSentinelConnections() }
    context.saveState()
    touchAll()
    return Self.ok
  }

  private static func isValid(_ value: [UInt8], for option: String) -> Bool {
    guard !value.contains(where: { $0 < 0x20 || $0 == 0x7f }) else { return false }
    let text = String(decoding: value, as: UTF8.self)
    return switch option {
    case "resolve-hostnames", "announce-hostnames": SentinelConfiguration.yesOrNo(text) != nil
    case "announce-ip": !text.contains(",")
    case "announce-port": Int(text).map { (0...65535).contains($0) } ?? false
    case "loglevel": SentinelConfiguration.logLevels.contains(text.lowercased())
    default: true
    }
  }

  private mutating func closeSentinelConnections() {
    for group in groups {
      for sentinel in group.sentinels { context.closeConnections(of: sentinel.link) }
    }
  }
}

extension SentinelContext {
  /// - Parameter value: known to be valid
  fileprivate mutating func configSet(_ option: String, _ value: [UInt8]) {
    let text = String(decoding: value, as: UTF8.self)
    switch option {
    case "resolve-hostnames":
      settings.resolveHostnames = SentinelConfiguration.yesOrNo(text) ?? settings.resolveHostnames
    case "announce-hostnames":
      settings.announceHostnames = SentinelConfiguration.yesOrNo(text) ?? settings.announceHostnames
    case "announce-ip": settings.announceIP = text.isEmpty ? nil : text
    case "announce-port": settings.announcePort = Int(text) ?? settings.announcePort
    case "sentinel-user": settings.sentinelUser = value.isEmpty ? nil : value
    case "sentinel-pass": settings.sentinelPass = value.isEmpty ? nil : value
    default:
      settings.logLevel = text.lowercased()
      emit(.setLogLevel(settings.logLevel))
    }
  }
}
