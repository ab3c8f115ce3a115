/// XINFO.
extension StreamCommands {
  private static func infoSubject(_ call: Call) throws(CommandError) -> StreamView {
    guard let stream = try call.database.stream(call.key(2)) else { throw .noSuchKey }
    return stream
  }

  static func infoStream(_ call: Call) throws(CommandError) {
    let stream = try infoSubject(call)
    let reply = call.reply
    var most: Int?
    if call.count > 3 {
      guard call.count == 4 || call.count == 6, call.is(3, "FULL") else { throw .subcommandSyntax(call) }
      most = 10
      if call.count == 6 {
        guard call.is(4, "COUNT") else { throw .subcommandSyntax(call) }
        let count = try call.integer(5)
        most = count < 0 ? 10 : Int(clamping: count)
      }
    }
    reply.map((most == nil ? 10 : 9) + (stream.producers == nil ? 0 : 4))
    field(reply, "length", Int64(clamping: stream.count))
    field(reply, "radix-tree-keys", Int64(stream.nodeCount))
    field(reply, "radix-tree-nodes", Int64(stream.radixTreeNodeCount))
    field(reply, "last-generated-id", stream.lastID)
    field(reply, "max-deleted-entry-id", stream.maxDeletedID)
    field(reply, "entries-added", Int64(bitPattern: stream.entriesAdded))
    field(reply, "recorded-first-entry-id", stream.firstID)
    // Fields of Redis 8.6, only for a stream that has used the feature.
    if stream.producers != nil {
      let (settings, counts) = (call.database.idempotence(of: stream), call.database.rememberedCounts(of: stream))
      field(reply, "idmp-duration", Int64(settings.seconds))
      field(reply, "idmp-maxsize", Int64(settings.messagesMax))
      field(reply, "pids-tracked", Int64(counts.producers))
      field(reply, "iids-tracked", Int64(counts.messages))
    }
    if let most {
      reply.bulk("entries")
      reply.streamEntries(stream, from: .zero, most: most)
      reply.bulk("groups")
      reply.array(stream.shownGroupCount)
      stream.forEachShownGroup { fullGroup(reply, stream, $0, most: most > 0 ? most : .max) }
    } else {
      field(reply, "groups", Int64(stream.shownGroupCount))
      reply.bulk("first-entry")
      if let entry = stream.firstEntry { reply.streamEntry(entry) } else { reply.null() }
      reply.bulk("last-entry")
      if let entry = stream.lastEntry { reply.streamEntry(entry) } else { reply.null() }
    }
  }

  private static func fullGroup(_ reply: ReplyBuffer, _ stream: StreamView, _ group: StreamGroupView, most: Int) {
    reply.map(7)
    reply.bulk("name")
    reply.bulk(group.name)
    field(reply, "last-delivered-id", group.lastID)
    progress(reply, stream, group)
    field(reply, "pel-count", Int64(group.pendingCount))
    reply.bulk("pending")
    reply.array(min(most, group.pendingCount))
    var left = most
    group.walkPending { item in
      guard left > 0 else { return false }
      left -= 1
      reply.array(4)
      reply.streamID(item.id)
      reply.bulk(group.ownerName(of: item) ?? UnsafeRawBufferPointer(start: nil, count: 0))
      reply.integer(item.deliveryTime)
      reply.integer(Int64(bitPattern: item.deliveryCount))
      return true
    }
    reply.bulk("consumers")
    reply.array(group.shownConsumerCount)
    group.forEachShownConsumer { fullConsumer(reply, group, $0, most: most) }
  }

  private static func fullConsumer(
    _ reply: ReplyBuffer, _ group: StreamGroupView, _ consumer: StreamConsumerView, most: Int
  ) {
    reply.map(5)
    reply.bulk("name")
    reply.bulk(consumer.name)
    field(reply, "seen-time", consumer.seenTime)
    field(reply, "active-time", consumer.activeTime)
    field(reply, "pel-count", Int64(consumer.pendingCount))
    reply.bulk("pending")
    reply.array(min(most, consumer.pendingCount))
    var left = most
    group.walkPending(of: consumer) { item in
      guard left > 0 else { return false }
      left -= 1
      reply.array(3)
      reply.streamID(item.id)
      reply.integer(item.deliveryTime)
      reply.integer(Int64(bitPattern: item.deliveryCount))
      return true
    }
  }

  static func infoGroups(_ call: Call) throws(CommandError) {
    let stream = try infoSubject(call)
    let reply = call.reply
    reply.array(stream.shownGroupCount)
    stream.forEachShownGroup { group in
      reply.map(6)
      reply.bulk("name")
      reply.bulk(group.name)
      field(reply, "consumers", Int64(group.shownConsumerCount))
      field(reply, "pending", Int64(group.pendingCount))
      field(reply, "last-delivered-id", group.lastID)
      progress(reply, stream, group)
    }
  }

  static func infoConsumers(_ call: Call) throws(CommandError) {
    let stream = try infoSubject(call)
    guard let group = stream.group(call[3].buffer) else { throw .noGroup(call[3].buffer, of: call.key(2)) }
    let reply = call.reply
    let now = call.engine.dataTime
    reply.array(group.shownConsumerCount)
    group.forEachShownConsumer { consumer in
      reply.map(4)
      reply.bulk("name")
      reply.bulk(consumer.name)
      field(reply, "pending", Int64(consumer.pendingCount))
      field(reply, "idle", max(0, now &- consumer.seenTime))
      field(reply, "inactive", consumer.activeTime == -1 ? -1 : max(0, now &- consumer.activeTime))
    }
  }

  static func infoHelp(_ call: Call) throws(CommandError) {
    help(
      call,
      [
        "XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "CONSUMERS <key> <groupname>", "    Describe the consumers of a group.",
        "GROUPS <key>", "    Describe the consumer groups of a stream.",
        "STREAM <key> [FULL [COUNT <count>]", "    Describe a stream.",
        "HELP", "    Print these lines.",
      ])
  }

  // MARK: fields

  private static func field(_ reply: ReplyBuffer, _ name: StaticString, _ value: Int64) {
    reply.bulk(name)
    reply.integer(value)
  }

  private static func field(_ reply: ReplyBuffer, _ name: StaticString, _ id: StreamID) {
    reply.bulk(name)
    reply.streamID(id)
  }

  /// The number of entries that a group has read, and its lag. Null if the counters are not sufficient.
  private static func progress(_ reply: ReplyBuffer, _ stream: StreamView, _ group: StreamGroupView) {
    reply.bulk("entries-read")
    if group.entriesRead == -1 { reply.null() } else { reply.integer(group.entriesRead) }
    reply.bulk("lag")
    if let lag = stream.lag(of: group) { reply.integer(lag) } else { reply.null() }
  }
}
