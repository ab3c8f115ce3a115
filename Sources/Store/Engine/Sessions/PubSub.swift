/// Channels, patterns and their subscribers.
package struct PubSub {
  static let allowedWhileSubscribed: Set<String> = [
    "subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ssubscribe", "sunsubscribe", "ping", "quit", "reset",
  ]

  /// Subscribers in order of arrival.
  private var channels: [ByteName: [Session]] = [:]
  private var shardChannels: [ByteName: [Session]] = [:]
  /// In the order of their first subscribers, which is also the order of delivery.
  private var patterns = SubscribedPatterns()
  /// Subscribers in the embedding program, by the ids of their sessions, which are negative.
  private var listeners: [Int64: Listener] = [:]
  private var lastListenerID: Int64 = 0

  /// nil unless this node reports its subscribers to a leader, which counts those of all members.
  private var changes: [Change]?

  package struct Change {
    package let sessionID: Int64
    package let kind: SubscriptionKind
    package let name: [UInt8]
    package let isSubscribed: Bool
  }

  package typealias Listener = (_ message: [UInt8], _ channel: [UInt8]) -> Void

  package var channelCount: Int { channels.count }
  package var shardChannelCount: Int { shardChannels.count }
  package var patternCount: Int { patterns.count }
  package var channelNames: [[UInt8]] { channels.keys.map(\.bytes).sorted { $0.lexicographicallyPrecedes($1) } }
  package var shardChannelNames: [[UInt8]] {
    shardChannels.keys.map(\.bytes).sorted { $0.lexicographicallyPrecedes($1) }
  }
  package func subscriberCount(_ channel: [UInt8]) -> Int { channels[ByteName(channel)]?.count ?? 0 }
  package func shardSubscriberCount(_ channel: [UInt8]) -> Int { shardChannels[ByteName(channel)]?.count ?? 0 }

  /// Returns false if the session was already subscribed.
  @discardableResult
  package mutating func subscribe(_ session: Session, _ kind: SubscriptionKind, _ name: [UInt8]) -> Bool {
    guard session.subscriptions[kind].insert(name) else { return false }
    changes?.append(Change(sessionID: session.id, kind: kind, name: name, isSubscribed: true))
    switch kind {
    case .channel: channels[ByteName(name), default: []].append(session)
    case .shard: shardChannels[ByteName(name), default: []].append(session)
    case .pattern: patterns.add(session, name)
    }
    return true
  }

  @discardableResult
  package mutating func unsubscribe(_ session: Session, _ kind: SubscriptionKind, _ name: [UInt8]) -> Bool {
    guard session.subscriptions[kind].remove(name) else { return false }
    changes?.append(Change(sessionID: session.id, kind: kind, name: name, isSubscribed: false))
    switch kind {
    case .channel: PubSub.remove(session, name, from: &channels)
    case .shard: PubSub.remove(session, name, from: &shardChannels)
    case .pattern: patterns.remove(session, name)
    }
    return true
  }

  private static func remove(_ session: Session, _ name: [UInt8], from channels: inout [ByteName: [Session]]) {
    guard let index = channels.index(forKey: ByteName(name)) else { return }
    channels.values[index].removeAll { $0 === session }
    if channels.values[index].isEmpty { channels.remove(at: index) }
  }

  mutating func removeAll(of session: Session) {
    guard !session.subscriptions.isEmpty else { return }
    for kind in SubscriptionKind.allCases {
      for name in session.subscriptions[kind].items { unsubscribe(session, kind, name) }
    }
  }

  /// Subscribes for the embedding program. The session is not in the engine's table, so CLIENT KILL and the limits of
  /// clients do not end it.
  ///
  /// - Parameter listener: nil for a subscriber of another member, which is only counted here
  package mutating func addListener(to names: [[UInt8]], _ kind: SubscriptionKind, _ listener: Listener?) -> Session {
    lastListenerID -= 1
    let session: Session = Session(id: lastListenerID, address: "in-process", localAddress: "", now: 0)
    listeners[session.id] = listener
    for name in names { subscribe(session, kind, name) }
    return session
  }

  package mutating func removeListener(_ session: Session) {
    listeners[session.id] = nil
    removeAll(of: session)
  }

  /// Writes the message to the buffers of all subscribers, and calls `receive` for each. Returns the number of
  /// deliveries.
  func deliver(
    _ message: UnsafeRawBufferPointer, to channel: UnsafeRawBufferPointer, sharded: Bool, skipsPatterns: Bool,
    _ receive: (Session) -> Void
  ) -> Int {
    var count = 0
    // All listeners share one copy.
    var shared: (message: [UInt8], channel: [UInt8])?
    func tell(_ session: Session) {
      guard let listener: Listener = listeners[session.id] else { return }
      let copy: (message: [UInt8], channel: [UInt8]) = shared ?? (Array(message), Array(channel))
      shared = copy
      listener(copy.message, copy.channel)
    }
    if let sessions = (sharded ? shardChannels : channels)[ByteName(Array(channel))] {
      var copies = EncodedPush { reply in
        reply.push(3)
        reply.bulk(sharded ? "smessage" : "message")
        reply.bulk(channel)
        reply.bulk(message)
      }
      defer { copies.destroy() }
      for session in sessions {
        if session.id < 0 { tell(session) } else { copies.write(to: session) }
        receive(session)
      }
      count += sessions.count
    }
    if sharded || skipsPatterns { return count }
    for (pattern, sessions) in patterns.entries where !sessions.isEmpty && Glob.matches(pattern, channel) {
      var copies = EncodedPush { reply in
        reply.push(4)
        reply.bulk("pmessage")
        reply.bulk(pattern)
        reply.bulk(channel)
        reply.bulk(message)
      }
      defer { copies.destroy() }
      for session in sessions {
        if session.id < 0 { tell(session) } else { copies.write(to: session) }
        receive(session)
      }
      count += sessions.count
    }
    return count
  }
}

extension PubSub {
  package var hasChanges: Bool { changes?.isEmpty == false }

  /// The changes from now on will be taken, or not.
  package mutating func recordChanges(_ isOn: Bool) { changes = isOn ? [] : nil }

  package mutating func takeChanges() -> [Change] {
    defer { changes?.removeAll() }
    return changes ?? []
  }

  /// The changes that lead to the present subscriptions, in the order of their sessions.
  package var presentSubscriptions: [Change] {
    let lists: [[Session]] = Array(channels.values) + Array(shardChannels.values) + patterns.entries.map(\.sessions)
    var sessions: [Int64: Session] = [:]
    for session in lists.joined() { sessions[session.id] = session }
    return sessions.sorted { $0.key < $1.key }.flatMap { id, session in
      SubscriptionKind.allCases.flatMap { kind in
        session.subscriptions[kind].items.map { Change(sessionID: id, kind: kind, name: $0, isSubscribed: true) }
      }
    }
  }

  /// The number of deliveries for a message to this channel.
  func receiverCount(_ channel: UnsafeRawBufferPointer, sharded: Bool) -> Int {
    let direct = (sharded ? shardChannels : channels)[ByteName(Array(channel))]?.count ?? 0
    if sharded { return direct }
    return patterns.entries.reduce(direct) { count, entry in
      entry.sessions.isEmpty || !Glob.matches(entry.pattern, channel) ? count : count + entry.sessions.count
    }
  }
}

/// Patterns in order. Each change takes constant time, as a client may have very many subscriptions.
private struct SubscribedPatterns {
  /// Entries without sessions are gaps. There are at most as many gaps as other entries.
  private(set) var entries: [(pattern: [UInt8], sessions: [Session])] = []
  private var entryIndexes: [ByteName: Int] = [:]
  var count: Int { entryIndexes.count }

  mutating func add(_ session: Session, _ pattern: [UInt8]) {
    if let entryIndex = entryIndexes[ByteName(pattern)] { return entries[entryIndex].sessions.append(session) }
    entryIndexes[ByteName(pattern)] = entries.count
    entries.append((pattern, [session]))
  }

  mutating func remove(_ session: Session, _ pattern: [UInt8]) {
    guard let entryIndex = entryIndexes[ByteName(pattern)] else { return }
    entries[entryIndex].sessions.removeAll { $0 === session }
    guard entries[entryIndex].sessions.isEmpty else { return }
    entries[entryIndex].pattern = []
    entryIndexes[ByteName(pattern)] = nil
    guard entryIndexes.count * 2 < entries.count else { return }
    entries.removeAll { $0.sessions.isEmpty }
    for (entryIndex, entry) in entries.enumerated() { entryIndexes[ByteName(entry.pattern)] = entryIndex }
  }
}

/// Members send the raw values to each other.
package enum SubscriptionKind: Int64, CaseIterable, Sendable {
  case channel, pattern, shard
}

/// A message, encoded at most once for each protocol version.
private struct EncodedPush {
  private let encode: (ReplyBuffer) -> Void
  private var encoded: (resp2: ReplyBuffer?, resp3: ReplyBuffer?) = (nil, nil)

  init(_ encode: @escaping (ReplyBuffer) -> Void) { self.encode = encode }

  mutating func write(to session: Session) {
    let isRESP3 = session.reply.isRESP3
    let buffer: ReplyBuffer
    if let known = isRESP3 ? encoded.resp3 : encoded.resp2 {
      buffer = known
    } else {
      buffer = ReplyBuffer()
      buffer.isRESP3 = isRESP3
      encode(buffer)
      if isRESP3 { encoded.resp3 = buffer } else { encoded.resp2 = buffer }
    }
    session.push { $0.raw(buffer.bytes) }
  }

  func destroy() {
    encoded.resp2?.destroy()
    encoded.resp3?.destroy()
  }
}

/// The subscriptions of a session, in order.
package struct Subscriptions {
  /// Each change takes constant time, as a client may have very many subscriptions.
  package struct List {
    private var order: [ByteName: Int] = [:]
    private var next = 0
    /// The total size of the names.
    package private(set) var bytes = 0
    package var items: [[UInt8]] { order.sorted { $0.value < $1.value }.map(\.key.bytes) }
    package var count: Int { order.count }
    package func contains(_ item: [UInt8]) -> Bool { order[ByteName(item)] != nil }
    mutating func insert(_ item: [UInt8]) -> Bool {
      guard order[ByteName(item)] == nil else { return false }
      order[ByteName(item)] = next
      next += 1
      bytes += item.count
      return true
    }
    mutating func remove(_ item: [UInt8]) -> Bool {
      guard order.removeValue(forKey: ByteName(item)) != nil else { return false }
      bytes -= item.count
      return true
    }
  }
  package var channels = List()
  package var patterns = List()
  package var shards = List()
  /// The number in the replies of SUBSCRIBE and similar commands, which does not include shard channels.
  package var count: Int { channels.count + patterns.count }
  package var isEmpty: Bool { count + shards.count == 0 }

  subscript(_ kind: SubscriptionKind) -> List {
    get {
      switch kind {
      case .channel: channels
      case .pattern: patterns
      case .shard: shards
      }
    }
    _modify {
      switch kind {
      case .channel: yield &channels
      case .pattern: yield &patterns
      case .shard: yield &shards
      }
    }
  }
}

/// The published keyspace events, and the kinds of channels.
package struct KeyspaceNotifications: Sendable, Equatable {
  package var keyspace = false
  package var keyevent = false
  private var kinds: UInt32 = 0
  package init() {}
  func includes(_ kind: KeyEventKind) -> Bool { kinds >> UInt32(kind.rawValue) & 1 != 0 }
  package mutating func insert(_ kind: KeyEventKind) { kinds |= 1 << UInt32(kind.rawValue) }
}
