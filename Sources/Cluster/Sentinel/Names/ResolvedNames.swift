import TernWire

/// Host names with their last known addresses, and everything that waits for a lookup.
struct ResolvedNames: Sendable {
  private struct Entry: Sendable {
    let name: String
    var ip: String
    /// When the lookup began, and later when it ended.
    var since: Int64
    var isPending: Bool
  }

  /// Input that cannot be handled before a name has been looked up, with or without success. If it were dropped, it
  /// would have to arrive again. A replica in INFO would stay unknown for ten seconds, and could not replace a primary
  /// that goes down meanwhile.
  enum Matter: Sendable, Equatable {
    case command([[UInt8]], from: SentinelClientID)
    /// A replica in the INFO of a group's primary.
    case replica(ServerAddress, group: String)
    case hello([UInt8], isFromChannel: Bool)
  }

  /// Names also come from INFO and hello messages. The oldest ones are removed.
  private static let entriesMax = 1024

  /// In the order of first use.
  private var entries: [Entry] = []
  /// Names in lower case.
  private var waiting: [(name: String, matter: Matter)] = []

  func ip(of name: String) -> String? {
    entries.first { $0.name == name.lowercased() && !$0.ip.isEmpty }?.ip
  }

  func isPending(_ name: String) -> Bool { entries.contains { $0.name == name.lowercased() && $0.isPending } }

  /// Whether to ask the driver for `name` now. An answer that is less than `validity` milliseconds old is sufficient. A
  /// failure is valid for a second, as hosts and their names often start together.
  mutating func mustAsk(_ name: String, validity: Int64, now: Int64) -> Bool {
    let name = name.lowercased()
    if let at = entries.firstIndex(where: { $0.name == name }) {
      let validity = entries[at].ip.isEmpty ? min(validity, SentinelTiming.nameRetryPeriod) : validity
      guard !entries[at].isPending, now - entries[at].since >= validity else { return false }
      entries[at].since = now
      entries[at].isPending = true
      return true
    }
    if entries.count >= Self.entriesMax { entries.removeFirst() }
    entries.append(Entry(name: name, ip: "", since: now, isPending: true))
    return true
  }

  /// After a failed lookup, the earlier answer stays.
  mutating func take(_ name: String, ip: String?, now: Int64) {
    guard let at = entries.firstIndex(where: { $0.name == name.lowercased() }) else { return }
    entries[at].isPending = false
    entries[at].since = now
    if let ip { entries[at].ip = ip }
  }

  /// Returns false if too much is already waiting.
  mutating func wait(for host: String, _ matter: Matter) -> Bool {
    guard waiting.count < Self.entriesMax else { return false }
    let name = host.lowercased()
    // INFO and hello messages arrive repeatedly while a resolver is slow.
    if !waiting.contains(where: { $0.name == name && $0.matter == matter }) { waiting.append((name, matter)) }
    return true
  }

  /// Removes and returns everything that waits for `host`.
  mutating func endWaiting(for host: String) -> [Matter] {
    let name = host.lowercased()
    defer { waiting.removeAll { $0.name == name } }
    return waiting.filter { $0.name == name }.map(\.matter)
  }
}

/// Addresses in the form that groups and commands use.
extension SentinelContext {
  /// The known part of an address. An unknown name is looked up.
  mutating func address(host: String, port: Int) -> SentinelAddress {
    if let ip = IPLiteral.canonical(host) { return SentinelAddress(host: host, ip: ip, port: port) }
    lookUp(host, isUrgent: false)
    return SentinelAddress(host: host, ip: names.ip(of: host) ?? "", port: port)
  }

  /// Like `address(host:port:)`, but nil for a name that may not be used or is not resolved yet.
  mutating func resolvedAddress(host: String, port: Int) -> SentinelAddress? {
    guard IPLiteral.canonical(host) != nil || settings.resolveHostnames else {
      log(.warning, "Failed to resolve hostname '\(host)'")
      return nil
    }
    let address = address(host: host, port: port)
    return address.ip.isEmpty ? nil : address
  }

  /// An address for comparisons only, without a lookup.
  func comparable(_ host: String, _ port: Int) -> SentinelAddress {
    SentinelAddress(host: host, ip: IPLiteral.canonical(host) ?? names.ip(of: host) ?? "", port: port)
  }

  mutating func lookUp(_ name: String, isUrgent: Bool) {
    guard settings.resolveHostnames, IPLiteral.canonical(name) == nil else { return }
    let validity = isUrgent ? timing.pingPeriod : SentinelTiming.nameValidity
    if names.mustAsk(name, validity: validity, now: now) { emit(.resolve(hostname: name)) }
  }

  /// Whether `host` is a name whose first lookup is under way, or the first one since it had no address.
  mutating func isAwaited(_ host: String) -> Bool {
    guard settings.resolveHostnames, IPLiteral.canonical(host) == nil, names.ip(of: host) == nil else { return false }
    lookUp(host, isUrgent: false)
    return names.isPending(host)
  }

  /// Whether another instance means `address` by `host`; nil while the name is being looked up.
  mutating func isHost(_ host: String, of address: SentinelAddress) -> Bool? {
    if let ip = IPLiteral.canonical(host) {
      return address.ip.isEmpty ? address.host == host : IPLiteral.canonical(address.ip) == ip
    }
    if host.lowercased() == address.host.lowercased() { return true }
    guard settings.resolveHostnames else { return false }
    lookUp(host, isUrgent: false)
    if let ip = names.ip(of: host) { return ip == address.ip }
    return names.isPending(host) ? nil : false
  }
}
