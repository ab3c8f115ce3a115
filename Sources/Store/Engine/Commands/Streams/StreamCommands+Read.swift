/// XREAD and XREADGROUP.
extension StreamCommands {
  /// The default limit for a waiting reader.
  private static let blockedCount = 1000

  private struct ReadOptions {
    var isGroup: Bool
    var count = 0
    var deadline: Int64??
    var group = 0
    var isAcknowledged = false
    /// The value of CLAIM, in milliseconds.
    var minIdleTime: Int64?
    /// The position of the first key. The same number of ids follows the keys.
    var keys = 0
    var keyCount = 0
  }

  private static func readOptions(_ call: Call, isGroup: Bool) throws(CommandError) -> ReadOptions {
    var options = ReadOptions(isGroup: isGroup)
    var i = 1
    while i < call.count, options.keys == 0 {
      let more = call.count - i - 1
      if more >= 1, call.is(i, "BLOCK") {
        i += 1
        options.deadline = .some(try call.deadline(milliseconds: i))
      } else if more >= 1, call.is(i, "COUNT") {
        i += 1
        options.count = Int(clamping: max(0, try call.integer(i)))
      } else if more >= 1, call.is(i, "STREAMS") {
        options.keys = i + 1
        guard more % 2 == 0 else {
          throw CommandError(
            isGroup
              ? "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."
              : "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified.")
        }
        options.keyCount = more / 2
      } else if more >= 2, call.is(i, "GROUP") {
        guard isGroup else {
          throw CommandError("ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.")
        }
        options.group = i + 1
        i += 2
      } else if more >= 1, call.is(i, "CLAIM") {
        guard isGroup else {
          throw CommandError("ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.")
        }
        i += 1
        let time = try call.integer(i, or: CommandError("ERR min-idle-time is not an integer"))
        guard time >= 0 else { throw CommandError("ERR min-idle-time must be a positive integer") }
        options.minIdleTime = time
      } else if call.is(i, "NOACK") {
        guard isGroup else {
          throw CommandError("ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.")
        }
        options.isAcknowledged = true
      } else {
        throw .syntax
      }
      i += 1
    }
    guard options.keys > 0 else { throw .syntax }
    if isGroup, options.group == 0 { throw CommandError("ERR Missing GROUP option for XREADGROUP") }
    return options
  }

  private static func isWord(_ call: Call, _ index: Int, _ byte: UInt8) -> Bool {
    // As in Redis, which compares C strings, everything after a zero byte is ignored.
    let bytes = call[index].buffer
    return bytes.count >= 1 && bytes[0] == byte && (bytes.count == 1 || bytes[1] == 0)
  }

  /// Writes the name of a stream, before its entries.
  private static func replyKey(_ reply: ReplyBuffer, _ key: KeyView) {
    if !reply.isRESP3 { reply.array(2) }
    reply.bulk(key.bytes, key.count)
  }

  private static func replyCount(_ reply: ReplyBuffer, _ count: Int) {
    if reply.isRESP3 { reply.map(count) } else { reply.array(count) }
  }

  // MARK: XREAD

  static func read(_ call: Call) throws(CommandError) {
    let options = try readOptions(call, isGroup: false)
    let database = call.database
    var ids: [StreamID] = []
    var found: [StreamView?] = []
    for i in 0..<options.keyCount {
      let key = call.key(options.keys + i)
      let stream = try database.stream(key)
      found.append(stream)
      let index = options.keys + options.keyCount + i
      if isWord(call, index, UInt8(ascii: "$")) {
        ids.append(stream?.lastID ?? .zero)
      } else if isWord(call, index, UInt8(ascii: "+")) {
        ids.append(stream?.lastEntry?.id.previous ?? .zero)
      } else if isWord(call, index, UInt8(ascii: ">")) {
        throw CommandError(
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.")
      } else {
        ids.append(try id(call, index))
      }
    }
    var ready: [(key: KeyView, stream: StreamView, start: StreamID)] = []
    for i in 0..<options.keyCount {
      // Redis looks the key up twice, and counts both.
      guard let stream = found[i] else {
        database.noteMiss(call.key(options.keys + i))
        continue
      }
      database.hot.pointee.hits &+= 1
      if stream.hasEntries(behind: ids[i]), let start = ids[i].next {
        ready.append((call.key(options.keys + i), stream, start))
      }
    }
    guard ready.isEmpty else {
      replyCount(call.reply, ready.count)
      for (key, stream, start) in ready {
        replyKey(call.reply, key)
        call.reply.streamEntries(stream, from: start, most: options.count)
      }
      return
    }
    guard let deadline = options.deadline, call.mayBlock else { return call.reply.nullArray() }
    let most = options.count > 0 ? options.count : blockedCount
    let (first, keyCount) = (options.keys, options.keyCount)
    let keys = (0..<keyCount).map { call.key(first + $0) }
    // The positions of the keys, by hash. Otherwise each XADD to one of very many keys would hash all of them.
    var places: [UInt64: [Int]] = [:]
    for (i, key) in keys.enumerated() { places[key.hash, default: []].append(i) }
    call.block(on: keys, for: .stream, deadline: deadline) {
      [places]
      (call: Call, ready: KeyView) throws(CommandError) -> Bool in
      guard let place = places[ready.hash]?.first(where: { call.key(first + $0).hasSameBytes(as: ready) }) else {
        return false
      }
      var found: [(key: KeyView, stream: StreamView, start: StreamID)] = []
      // A transaction may have added to several streams.
      for i in call.engine.hasSeveralReadyKeys ? 0..<keyCount : place..<place + 1 {
        let key = i == place ? ready : call.key(first + i)
        guard let stream = try call.database.stream(key), stream.hasEntries(behind: ids[i]), let start = ids[i].next
        else { continue }
        found.append((key, stream, start))
      }
      guard !found.isEmpty else { return false }
      replyCount(call.reply, found.count)
      for (key, stream, start) in found {
        replyKey(call.reply, key)
        call.reply.streamEntries(stream, from: start, most: most)
      }
      return true
    }
  }

  // MARK: XREADGROUP

  static func readGroup(_ call: Call) throws(CommandError) {
    // Another attempt of a wait with CLAIM. During CLIENT PAUSE, nothing may change.
    if call.engine.gates.contains(.paused), call.keepsWaiting() { return }
    let options = try readOptions(call, isGroup: true)
    let database = call.database
    let group = call[options.group].buffer
    /// Where to continue in the pending entries; nil for `>`.
    var history: [StreamID?] = []
    var served: [Bool] = []
    /// With CLAIM: the entries that have been pending long enough.
    var idle: [[StreamGroupView.Pending]] = []
    for i in 0..<options.keyCount {
      let key = call.key(options.keys + i)
      let stream = try database.stream(key)
      guard let stream, let view = stream.group(group) else { throw .noGroupToRead(key, group) }
      let index = options.keys + options.keyCount + i
      idle.append([])
      if isWord(call, index, UInt8(ascii: "$")) {
        throw CommandError(
          "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer "
            + "by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty "
            + "result set.")
      }
      if isWord(call, index, UInt8(ascii: ">")) {
        history.append(nil)
        served.append(stream.hasEntries(behind: view.lastID))
      } else {
        // As in Redis, the greatest id means the same as `>`.
        let id = try id(call, index)
        history.append(id == .max ? nil : id)
        served.append(id == .max ? stream.hasEntries(behind: view.lastID) : true)
      }
      guard let time = options.minIdleTime, history[i] == nil else { continue }
      idle[i] = stream.idlePending(of: view, for: time, now: database.now, most: options.count)
      if !idle[i].isEmpty { served[i] = true }
    }
    database.hot.pointee.hits &+= Int64(options.keyCount)
    if options.keyCount > 1, options.minIdleTime == nil { leaveOutRepeated(call, options, history, &served) }
    let total = served.count { $0 }
    if total > 0 { replyCount(call.reply, total) }
    for i in served.indices {
      let key = call.key(options.keys + i)
      // The consumer is created even if it gets no entries.
      guard served[i] else {
        try database.noteConsumer(key, group, call[options.group + 1].buffer)
        continue
      }
      replyKey(call.reply, key)
      if let id = history[i] {
        try redeliver(call, key, options, behind: id)
      } else if options.minIdleTime != nil {
        try deliver(call, key, options, idle: idle[i], most: options.count)
      } else if try !deliver(call, key, options, most: options.count) {
        call.reply.array(0)
      }
    }
    if total > 0 { return }
    guard let deadline = options.deadline, call.mayBlock else { return call.reply.nullArray() }
    let most = options.count > 0 ? options.count : blockedCount
    call.block(
      on: (0..<options.keyCount).map { call.key(options.keys + $0) }, for: .stream, wakesOnRemoval: true,
      deadline: deadline,
      nextTry: options.minIdleTime.map { time in { nextIdleTime(of: $0, options, time) } }
    ) { (call: Call, ready: KeyView) throws(CommandError) -> Bool in
      let group = call[options.group].buffer
      let entry = call.database.peek(ready)
      if let entry, entry.type != .stream { throw .wrongType }
      guard let stream = entry?.streamView, let view = stream.group(group) else { throw .noGroupToRead(ready, group) }
      let idle = options.minIdleTime.map { stream.idlePending(of: view, for: $0, now: call.database.now, most: most) }
      guard stream.hasEntries(behind: view.lastID) || idle?.isEmpty == false else { return false }
      replyCount(call.reply, 1)
      replyKey(call.reply, ready)
      guard let idle else { return try deliver(call, ready, options, most: most) }
      try deliver(call, ready, options, idle: idle, most: most)
      return true
    }
  }

  /// Handles streams that occur several times in a command. Entries delivered for one occurrence are not available for
  /// the next, which is omitted if nothing is left.
  private static func leaveOutRepeated(
    _ call: Call, _ options: ReadOptions, _ history: [StreamID?], _ served: inout [Bool]
  ) {
    /// A stream, and how many entries are left for its next occurrence; nil after the first one.
    typealias Share = (key: KeyView, left: Int?)
    var shares: [UInt64: [Share]] = [:]
    for i in served.indices where served[i] && history[i] == nil {
      let key = call.key(options.keys + i)
      guard let at = shares[key.hash]?.firstIndex(where: { $0.key.hasSameBytes(as: key) }) else {
        shares[key.hash, default: []].append((key, nil))
        continue
      }
      var left = shares[key.hash]?[at].left ?? leftAfterOne(call, key, options)
      served[i] = left > 0
      left -= min(left, options.count)
      shares[key.hash]?[at].left = left
    }
  }

  /// Counts the entries that one occurrence of a stream leaves for the others, up to the number that they can use.
  private static func leftAfterOne(_ call: Call, _ key: KeyView, _ options: ReadOptions) -> Int {
    let (most, overflow) = options.count.multipliedReportingOverflow(by: options.keyCount)
    guard options.count > 0, let stream = call.database.peek(key)?.streamView,
      let start = stream.group(call[options.group].buffer)?.lastID.next
    else { return 0 }
    return max(0, stream.entryCount(from: start, most: overflow ? 0 : most) - options.count)
  }

  private static func deliver(_ call: Call, _ key: KeyView, _ options: ReadOptions, most: Int) throws(CommandError)
    -> Bool
  {
    try call.database.deliverFromStream(
      key, call[options.group].buffer, to: call[options.group + 1].buffer, count: most,
      isAcknowledged: options.isAcknowledged,
      total: { call.reply.array($0) }, { call.reply.streamEntry($0) })
  }

  /// With CLAIM: delivers idle pending entries first, the longest ones before others, then new entries. Each comes with
  /// its idle time and its number of deliveries.
  private static func deliver(
    _ call: Call, _ key: KeyView, _ options: ReadOptions, idle: [StreamGroupView.Pending], most: Int
  ) throws(CommandError) {
    let group = call[options.group].buffer
    let left = max(0, most - idle.count)
    var new = 0
    if most == 0 || left > 0, let stream = call.database.peek(key)?.streamView,
      let start = stream.group(group)?.lastID.next
    {
      new = stream.entryCount(from: start, most: left)
    }
    call.reply.array(idle.count + new)
    func reply(_ entry: StreamEntry, _ idleTime: Int64, _ deliveries: UInt64) {
      call.reply.array(4)
      call.reply.streamEntryParts(entry)
      call.reply.integer(idleTime)
      call.reply.integer(Int64(clamping: deliveries))
    }
    try call.database.claimIdleFromStream(key, group, by: call[options.group + 1].buffer, idle) { entry, item in
      reply(entry, max(0, call.database.now &- item.deliveryTime), item.deliveryCount)
    }
    guard new > 0 else { return }
    _ = try call.database.deliverFromStream(
      key, group, to: call[options.group + 1].buffer, count: left, isAcknowledged: options.isAcknowledged,
      total: { _ in },
      { reply($0, 0, 0) })
  }

  /// When an entry may have been pending long enough, in `Engine.steadyTime`. Entries that become pending later need
  /// `minIdleTime` from then on.
  private static func nextIdleTime(of call: Call, _ options: ReadOptions, _ minIdleTime: Int64) -> Int64 {
    let now = call.database.now
    var oldest = now
    for i in 0..<options.keyCount {
      guard let entry = call.database.peek(call.key(options.keys + i)), entry.type == .stream else { continue }
      let stream = entry.streamView
      stream.group(call[options.group].buffer)?.forEachPending { id, deliveryTime, _ in
        if deliveryTime < oldest, stream.entry(id) != nil { oldest = deliveryTime }
      }
    }
    let (time, overflow) = oldest.addingReportingOverflow(minIdleTime)
    guard !overflow else { return .max }
    // Limits the number of attempts without a result.
    let delay: Int64 = max(time, now + (oldest < now ? 1 : 100)) - now
    return call.engine.steadyTime + min(delay, .max / 2)
  }

  private static func redeliver(_ call: Call, _ key: KeyView, _ options: ReadOptions, behind id: StreamID)
    throws(CommandError)
  {
    try call.database.redeliverFromStream(
      key, call[options.group].buffer, to: call[options.group + 1].buffer, behind: id, count: options.count,
      total: { call.reply.array($0) },
      { id, entry in
        if let entry { return call.reply.streamEntry(entry) }
        call.reply.array(2)
        call.reply.streamID(id)
        call.reply.nullArray()
      })
  }
}
