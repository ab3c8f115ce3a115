internal import TernEngine

/// The channels and keys that a client listens to, over one further connection to each server. On the network's thread.
///
/// `review` compares what is wanted with what each server was asked for, and asks for the rest. A lost connection, a
/// slot that has moved and a failover all just forget the question, so that the next review repeats it.
package final class ServerSubscriptions: @unchecked Sendable {
  package enum Topic: Hashable, Sendable {
    /// Its messages reach all servers.
    case channel([UInt8])
    case pattern([UInt8])
    /// Its messages stay in the shard of its slot.
    case shardChannel([UInt8])
    /// Each change of the key is followed by `began`, unless the server forbids `CLIENT TRACKING`.
    case key([UInt8])
  }

  package enum Event: Sendable {
    /// Nothing is missed from now on. If it is not the first, something may have been missed before.
    case began
    case message([UInt8], channel: [UInt8])
    case refused(String)
  }

  private struct Interest {
    var listeners: [(id: Int, hear: @Sendable (Event) -> Void)] = []
    /// The connection over which the server was asked.
    var link: (any ServerChannel)?
    var isConfirmed: Bool = false
  }

  private let pool: ServerPool
  private var interests: [Topic: Interest] = [:]
  private var links: [ServerAddress: any ServerChannel] = [:]
  /// The server that is asked for channels and patterns. One connection keeps their messages in order.
  private var broadcaster: ServerAddress?
  private var nextRefresh: Int64 = 0
  private var isTicking: Bool = false
  private var isClosed: Bool = false

  init(_ pool: ServerPool) { self.pool = pool }

  func add(_ topic: Topic, id: Int, _ hear: @escaping @Sendable (Event) -> Void) {
    interests[topic, default: Interest()].listeners.append((id, hear))
    if interests[topic]?.isConfirmed == true { hear(.began) } else { review(topic) }
    guard !isTicking else { return }
    isTicking = true
    tick()
  }

  func remove(_ topic: Topic, id: Int) {
    interests[topic]?.listeners.removeAll { $0.id == id }
    guard interests[topic]?.listeners.isEmpty == true else { return }
    leave(topic)
    interests[topic] = nil
  }

  func close() {
    isClosed = true
    interests = [:]
    for (_, link) in links.byAddress { link.close("the client is closed") }
  }

  private func tick() {
    guard !isClosed, !interests.isEmpty else {
      isTicking = false
      return
    }
    pool.network.schedule(inMilliseconds: 100) { [self] in tick() }
    let now: Int64 = pool.network.monotonicNanoseconds
    for (_, link) in links.byAddress { link.checkTime(now) }
    guard now >= nextRefresh else { return }
    nextRefresh = now + 2_000_000_000
    // Shows that a connection works, over which nothing may have come for long.
    for (_, link) in links.byAddress {
      link.send(RESPCommand.encode("PING"), replies: 1, withinMilliseconds: 15_000) { _ in }
    }
    pool.refresh { [self] _ in for topic in interests.keys { review(topic) } }
  }

  private func server(of topic: Topic) -> ServerAddress? {
    switch topic {
    case .shardChannel(let name), .key(let name): return pool.map?.primary(of: HashSlot.of(name))
    case .channel, .pattern:
      let primaries: [ServerAddress] = pool.map?.shards.map(\.primary) ?? []
      if broadcaster.map(primaries.contains) != true { broadcaster = primaries.first }
      return broadcaster
    }
  }

  private func review(_ topic: Topic) {
    guard !isClosed, let interest: Interest = interests[topic], let address: ServerAddress = server(of: topic),
      interest.link?.address != address
    else { return }
    leave(topic)
    let link: any ServerChannel = link(to: address)
    interests[topic]?.link = link
    ask(link, topic, joining: true) { [self] error in
      guard let interest: Interest = interests[topic], interest.link === link else { return }
      guard let error else {
        interests[topic]?.isConfirmed = true
        return interest.listeners.forEach { $0.hear(.began) }
      }
      guard Redirection(error: error, from: address) == nil else { return }
      interests[topic] = nil
      for listener in interest.listeners { listener.hear(.refused("\(address): \(error)")) }
    }
  }

  private func leave(_ topic: Topic) {
    if let link: any ServerChannel = interests[topic]?.link { ask(link, topic, joining: false) { _ in } }
    forget(topic)
  }

  private func forget(_ topic: Topic) {
    interests[topic]?.link = nil
    interests[topic]?.isConfirmed = false
  }

  /// - Parameter completion: takes the server's error; not called if the connection is lost
  private func ask(
    _ link: any ServerChannel, _ topic: Topic, joining: Bool, _ completion: @escaping @Sendable (String?) -> Void
  ) {
    let (prefix, name): (String, [UInt8])
    switch topic {
    case .channel(let channel): (prefix, name) = ("", channel)
    case .pattern(let pattern): (prefix, name) = ("P", pattern)
    case .shardChannel(let channel): (prefix, name) = ("S", channel)
    case .key(let key):
      guard joining else { return }
      let request: [UInt8] =
        RESPCommand.encode("CLIENT", "TRACKING", "ON") + RESPCommand.encode([Array("EXISTS".utf8), key])
      return link.send(request, replies: 2, withinMilliseconds: 15_000) {
        if (try? $0.get()) != nil { completion(nil) }
      }
    }
    // The server confirms by a push, so only PING has a reply. An error is one more, which leaves the connection out of
    // step.
    let command: [UInt8] = Array((prefix + (joining ? "SUBSCRIBE" : "UNSUBSCRIBE")).utf8)
    link.send(RESPCommand.encode([command, name]) + RESPCommand.encode("PING"), replies: 1, withinMilliseconds: 15_000)
    { outcome in
      if case .failure(.refused(let line)) = outcome { return completion(line) }
      guard let reply: RESPValue = try? outcome.get().first else { return }
      completion(reply.isError ? reply.text : nil)
      if reply.isError { link.close(reply.text ?? "") }
    }
  }

  private func link(to address: ServerAddress) -> any ServerChannel {
    if let link: any ServerChannel = links[address] { return link }
    let link: any ServerChannel = pool.network.connection(to: address, readsReplica: false)
    link.onPush = { [weak self] in self?.take($0, from: address) }
    link.onEnd = { [weak self] _ in
      guard let self else { return }
      links[address] = nil
      if broadcaster == address { broadcaster = pool.map?.shards.map(\.primary).first { $0 != address } }
      for (topic, interest) in interests where interest.link?.address == address { forget(topic) }
      nextRefresh = 0
    }
    links[address] = link
    return link
  }

  private func take(_ push: [RESPValue], from address: ServerAddress) {
    guard push.count > 1 else { return }
    let words: [[UInt8]] = push.dropFirst().map { $0.bytes ?? [] }
    func pass(to topic: Topic) {
      guard words.count > 1, let interest: Interest = interests[topic], interest.link?.address == address else {
        return
      }
      for listener in interest.listeners {
        listener.hear(.message(words[words.count - 1], channel: words[words.count - 2]))
      }
    }
    switch push[0].text {
    case "message": pass(to: .channel(words[0]))
    case "pmessage": pass(to: .pattern(words[0]))
    case "smessage": pass(to: .shardChannel(words[0]))
    case "sunsubscribe":
      // The slot has left. Before the confirmation, this answers an earlier question.
      guard let interest: Interest = interests[.shardChannel(words[0])], interest.isConfirmed,
        interest.link?.address == address
      else {
        return
      }
      forget(.shardChannel(words[0]))
      nextRefresh = 0
    case "invalidate":
      for topic in (push[1].elements ?? []).compactMap(\.bytes).map(Topic.key) {
        forget(topic)
        review(topic)
      }
    default: break
    }
  }
}
