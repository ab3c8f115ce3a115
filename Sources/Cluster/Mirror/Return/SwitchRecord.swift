internal import TernEngine
internal import TernNode
internal import TernSharding

/// Tells whether the target may have lost data since the switch. It judges servers, never single keys.
///
/// Every way to lose data changes the set of primaries, or one of their *signs* in INFO. The signs of the switch are in
/// a hash of the node, which survives restarts and failovers here. So a loss is also found if no mirror was running at
/// the time.
///
///     ADDRESS         the run ID of a primary; "?" until it has answered
///     ADDRESS FIELD   another sign, unless it is empty or 0
///     lost            the first loss
///     replaced        the same, as earlier releases store it; these know no sign but the run ID
///     snapshot        where the data of the switch were saved; empty if the node has no files
final class SwitchRecord {
  private static let signs: [(field: String, meaning: String)] = [
    ("run_id", "has restarted"), ("master_replid2", "has had a failover"), ("master_host", "has become a replica"),
    ("evicted_keys", "has evicted keys"), ("cmdstat_flushall", "was flushed"), ("cmdstat_flushdb", "was flushed"),
    ("cmdstat_swapdb", "has swapped databases"),
  ]

  /// The run ID comes first.
  static func signs(in facts: InfoText) -> [String] {
    signs.map { facts[$0.field] ?? "" }.map { InfoText.parts($0)["calls"] ?? $0 }.map {
      $0.allSatisfy { $0 == "0" } ? "" : $0
    }
  }

  private let context: MirrorContext
  private var fields: [String: String] = [:]

  init(_ context: MirrorContext) {
    self.context = context
    context.withCore { core in
      guard let entry: Entry = MirrorKey(Relocation.recordKey).entry(in: core), entry.type == .hash else { return }
      entry.forEachField { name, value, _ in
        fields[String(decoding: name, as: UTF8.self)] = String(decoding: value, as: UTF8.self)
      }
    }
  }

  private func set(_ name: String, to value: String) {
    fields[name] = value
    let command: [[UInt8]] = [Array("HSET".utf8), Relocation.recordKey, Array(name.utf8), Array(value.utf8)]
    _ = context.withCore { try? $0.execute(forMirror: command, now: context.wallMilliseconds) }
  }

  var snapshot: String? { fields["snapshot"] }

  func noteSnapshot(_ location: String) { set("snapshot", to: location) }

  /// The absence of a primary is not stored, since the server that was asked for the slots may just not know it yet.
  var loss: String? {
    if let loss: String = fields["lost"] ?? fields["replaced"].map({ "\($0) has restarted or had a failover" }) {
      return loss
    }
    let primaries: Set<String> = Set(context.primaries.map(\.description))
    let absent: String? = fields.keys.filter { $0.contains(":") && !$0.contains(" ") && !primaries.contains($0) }.min()
    return primaries.isEmpty ? nil : absent.map { "\($0) is no longer a primary" }
  }

  func noteLoss(_ reason: String) { if fields["lost"] == nil { set("lost", to: reason) } }

  /// - Parameter wasMonitored: Whether the mirror has seen the server become a primary. Otherwise the server may have
  ///   taken slots and lost their keys already.
  func add(_ server: ServerAddress, wasMonitored: Bool) {
    guard fields["\(server)"] == nil else { return }
    if !wasMonitored { noteLoss("\(server) has become a primary while the mirror was not watching") }
    set("\(server)", to: "?")
  }

  /// Stores a server's first signs, and compares later ones with them.
  func check(_ subscription: TargetSubscription) {
    let isNew: Bool = fields["\(subscription.address)", default: "?"] == "?"
    for (sign, value) in zip(Self.signs, subscription.signs) {
      let name: String = sign.field == "run_id" ? "\(subscription.address)" : "\(subscription.address) \(sign.field)"
      guard fields[name, default: ""] != value else { continue }
      if isNew { set(name, to: value) } else { noteLoss("\(subscription.address) \(sign.meaning)") }
    }
  }
}
