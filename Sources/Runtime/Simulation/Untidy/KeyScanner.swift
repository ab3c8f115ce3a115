internal import TernEngine

/// Runs one SCAN after another over keys that never change, and moves between members while it does. A scan that ends
/// without an error must have returned all of those keys.
final class KeyScanner {
  private static let database: String = "\(JournalWriter.databases.upperBound)"
  private static let keys: [String] = (0..<60).map { "k\($0)" }
  /// In milliseconds. Then it continues on another connection.
  private static let timeout: Int64 = 1_000

  private unowned let client: UntidyClient
  private var conversation: Conversation?
  /// When the open request was sent.
  private var askedAt: Int64?
  private var sendsAt: Int64 = .min
  private var hasKeys: Bool = false
  private var cursor: String = "0"
  private var seen: Set<String> = []
  /// The pages of the present scan, for the report.
  private var route: [String] = []
  private(set) var violation: Trial.Violation?

  init(_ client: UntidyClient) { self.client = client }

  func step() {
    let world: World = client.world
    if let askedAt, let conversation {
      guard conversation.isIdle || world.now - askedAt > Self.timeout else { return }
      self.askedAt = nil
      let isSelected: Bool = conversation.exchanges.first?.outcome.value != nil
      if isSelected, let reply = conversation.exchanges.last?.reply { take(reply, from: conversation.server) }
      if !isSelected || !conversation.isIdle || world.draws(0.3) { conversation.close() }
      sendsAt = world.now + Int64.random(in: 0...300, using: &world.random)
    }
    guard world.now >= sendsAt else { return }
    if conversation?.state != .open {
      guard let server = hasKeys ? client.anyMember() : world.presentLeader?.node else { return }
      conversation = client.connect(to: server)
      conversation?.send([Request(["SELECT", Self.database], .ok)])
    }
    askedAt = world.now
    conversation?.send(nextRequests())
  }

  private func nextRequests() -> [Request] {
    guard hasKeys else { return [Request(["MSET"] + Self.keys.flatMap { [$0, "1"] }, .ok)] }
    let scan: Request = Request(["SCAN", cursor, "COUNT", "15"], .page)
    // A follower may forward a read together with the write before it.
    guard client.untidiness.contains(.pipelines), client.world.draws(0.2) else { return [scan] }
    return [Request(["SET", "other:\(client.world.now % 50)", "1"], .ok), scan]
  }

  private func take(_ reply: RESPValue, from server: SimulatedNode) {
    guard hasKeys else {
      hasKeys = !reply.isError
      if !hasKeys { conversation?.close() }
      return
    }
    guard let page = reply.elements, let next = page.first?.text, let keys = page.last?.elements else {
      // The cursor outlasts a failover. Other errors refuse the cursor itself.
      if !["NOLEADER", "UNCERTAIN"].contains(where: { reply.text?.hasPrefix($0) == true }) { startOver() }
      return
    }
    route.append("\(cursor) on \(server.name) at \(client.world.now - World.beginning)")
    seen.formUnion(keys.compactMap(\.text))
    cursor = next
    guard next == "0" else { return }
    let missed: Int = Self.keys.count { !seen.contains($0) }
    if missed > 0, violation == nil {
      violation = Trial.Violation(
        kind: .scan, text: "\(missed) of \(Self.keys.count) keys were missed: \(route.joined(separator: ", "))")
    }
    startOver()
  }

  private func startOver() { (cursor, seen, route) = ("0", [], []) }
}
