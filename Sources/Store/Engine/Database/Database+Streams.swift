/// How an entry gets its id.
package enum StreamIDChoice: Sendable {
  /// From the clock.
  case automatic
  /// With this time. The sequence number follows from the last entry's id.
  case time(UInt64)
  case exact(StreamID)
}

/// Removes entries at the beginning of a stream.
package struct StreamTrim: Sendable {
  package enum Threshold: Sendable {
    /// The number of entries to keep.
    case count(UInt64)
    /// Removes entries with lower ids.
    case id(StreamID)
  }
  package var threshold: Threshold
  /// Removes only whole nodes.
  package var isApproximate: Bool
  /// The maximum number of entries that an approximate trim removes; 0 is no limit.
  package var limit: Int64

  package init(_ threshold: Threshold, isApproximate: Bool = false, limit: Int64 = 0) {
    self.threshold = threshold
    self.isApproximate = isApproximate
    self.limit = limit
  }
}

/// Operations on streams and their entries. `Database+StreamGroups.swift` has those on consumer groups.
extension Database {
  /// A stream that a command is about to change; nil if the key does not exist.
  func existingStream(_ key: KeyView) throws(CommandError) -> StreamView? {
    try collectionForWrite(key, .stream)?.entry.streamView
  }

  /// The stream for reading; nil if the key does not exist.
  @inline(__always)
  package func stream(_ key: KeyView) throws(CommandError) -> StreamView? { try collection(key, .stream)?.streamView }

  /// The stream at `position` for writing. Afterwards, the position is invalid.
  @inline(__always)
  func writableStream(_ key: KeyView, at position: KeyTable.Position) -> Stream {
    // Groups and consumers change without a signal.
    if hot.pointee.recordsChanges { engine.derived.changes.note(key) }
    let stream = Stream(table.heap, position.entry.valueBlock).writable()
    table.setCollection(key, at: position, .tree, stream.root, access: hot.pointee.accessClock)
    return stream
  }

  /// Like `changed`, but does not invalidate a WATCH. Redis does the same for changes that leave the entries as they
  /// are.
  func streamChanged(_ key: KeyView, _ event: StaticString, dirty: Int64 = 1) {
    hot.pointee.dirty &+= dirty
    if hot.pointee.notifies { engine.notify(.stream, event, key, in: index) }
  }

  // MARK: XADD

  /// Adds an entry with `pairs` fields and values, which `argument` returns in turn, then trims the stream. Returns the
  /// entry's id, or nil if the key does not exist and `makesStream` is false.
  @inline(__always)
  package func addToStream(
    _ key: KeyView, _ choice: StreamIDChoice, makesStream: Bool = true, trim: StreamTrim? = nil, pairs: Int,
    _ argument: (Int) -> UnsafeRawBufferPointer
  ) throws(CommandError) -> StreamID? {
    let position = try collectionForWrite(key, .stream)
    let last = position.map { $0.entry.streamView.lastID } ?? .zero
    if position == nil, !makesStream { return nil }
    let id = try nextID(choice, behind: last)
    var bytes = 0
    for i in 0..<pairs &* 2 { bytes &+= argument(i).count }
    guard bytes <= Stream.entryBytesMax else { throw CommandError("ERR Elements are too large to be stored") }
    let stream: Stream
    if let position {
      stream = writableStream(key, at: position)
    } else {
      stream = Stream.create(table.heap)
      table.insertCollection(key, CollectionValue(.stream, .tree, stream.root), access: accessClock)
    }
    stream.append(id, pairs: pairs, bytes: bytes, hot.pointee.limits, argument)
    let trimmed = trim.map { self.trim(stream, $0) } ?? 0
    if effects.isRecording { recordAddition(key, id, stream, trim, pairs, argument) }
    if position == nil { added(key) }
    changed(key, .stream, "xadd")
    if trimmed > 0 { signal(key, .stream, "xtrim") }
    return id
  }

  @inline(__always)
  private func nextID(_ choice: StreamIDChoice, behind last: StreamID) throws(CommandError) -> StreamID {
    guard last < .max else {
      throw CommandError("ERR The stream has exhausted the last possible ID, unable to add more items")
    }
    switch choice {
    case .automatic:
      let time = UInt64(clamping: now)
      return time > last.milliseconds ? StreamID(time, 0) : last.next ?? .max
    case .time(let time):
      if time > last.milliseconds { return StreamID(time, 0) }
      guard time == last.milliseconds, last.sequence < .max else { throw .streamIDTooSmall }
      return StreamID(time, last.sequence + 1)
    case .exact(let id):
      guard id > last else { throw .streamIDTooSmall }
      return id
    }
  }

  @inline(never)
  private func recordAddition(
    _ key: KeyView, _ id: StreamID, _ stream: Stream, _ trim: StreamTrim?, _ pairs: Int,
    _ argument: (Int) -> UnsafeRawBufferPointer
  ) {
    effects.begin(index, 3 + (trim == nil ? 0 : 3) + 2 * pairs, "XADD")
    effects.argument(key)
    if let trim { recordThreshold(of: trim, stream) }
    effects.argument(id)
    for i in 0..<pairs * 2 { effects.argument(argument(i)) }
  }

  /// Logs a trim in its exact form, as the result of an approximate one depends on the nodes.
  private func recordThreshold(of trim: StreamTrim, _ stream: Stream) {
    switch trim.threshold {
    case .count(let most):
      effects.argument("MAXLEN")
      effects.argument("=")
      effects.argument(Int64(clamping: trim.isApproximate ? stream.view.count : most))
    case .id(let least):
      effects.argument("MINID")
      effects.argument("=")
      effects.argument(trim.isApproximate ? stream.view.firstEntry?.id ?? .max : least)
    }
  }

  // MARK: XTRIM, XDEL, XSETID

  private func trim(_ stream: Stream, _ trim: StreamTrim) -> UInt64 {
    let threshold: Stream.Threshold =
      switch trim.threshold {
      case .count(let most): .count(most)
      case .id(let least): .id(least)
      }
    return stream.trim(to: threshold, isApproximate: trim.isApproximate, limit: trim.limit)
  }

  /// Removes entries at the beginning, and returns their number. An empty stream stays.
  package func trimStream(_ key: KeyView, _ trim: StreamTrim) throws(CommandError) -> UInt64 {
    guard let position = try collectionForWrite(key, .stream) else { return 0 }
    let stream = writableStream(key, at: position)
    let removed = self.trim(stream, trim)
    guard removed > 0 else { return 0 }
    if effects.isRecording {
      effects.begin(index, 5, "XTRIM")
      effects.argument(key)
      recordThreshold(of: trim, stream)
    }
    hot.pointee.dirty &+= Int64(clamping: removed)
    signal(key, .stream, "xtrim")
    return removed
  }

  /// Removes the entries with `count` ids, and returns how many existed.
  package func removeFromStream(_ key: KeyView, _ count: Int, _ id: (Int) -> StreamID) throws(CommandError) -> Int {
    guard let position = try collectionForWrite(key, .stream) else { return 0 }
    let stream = writableStream(key, at: position)
    var removed: [StreamID] = []
    var lostFirst = false
    for i in 0..<count {
      let id = id(i)
      guard stream.delete(id) else { continue }
      removed.append(id)
      if id == stream.view.firstID { lostFirst = true }
      if id > stream.view.maxDeletedID { stream.view.maxDeletedID = id }
    }
    guard !removed.isEmpty else { return 0 }
    if lostFirst || stream.view.count == 0 { stream.noteRemoval() }
    if effects.isRecording {
      effects.begin(index, 2 + removed.count, "XDEL")
      effects.argument(key)
      for id in removed { effects.argument(id) }
    }
    hot.pointee.dirty &+= Int64(removed.count)
    signal(key, .stream, "xdel")
    return removed.count
  }

  /// Sets the counters of a stream. nil leaves a counter unchanged.
  package func setStreamID(
    _ key: KeyView, _ id: StreamID, entriesAdded: Int64? = nil, maxDeletedID: StreamID? = nil
  ) throws(CommandError) {
    guard let position = try collectionForWrite(key, .stream) else { throw .noSuchKey }
    // Redis 7.0 allows it, so a primary of that version may send it.
    guard id >= position.entry.streamView.maxDeletedID || hot.pointee.sparesExpired else {
      throw CommandError("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id")
    }
    if let last = position.entry.streamView.lastEntry {
      guard id >= last.id else {
        throw CommandError("ERR The ID specified in XSETID is smaller than the target stream top item")
      }
      if let entriesAdded, position.entry.streamView.count > UInt64(clamping: entriesAdded) {
        throw CommandError("ERR The entries_added specified in XSETID is smaller than the target stream length")
      }
    }
    let stream = writableStream(key, at: position)
    stream.view.lastID = id
    if let entriesAdded { stream.view.entriesAdded = UInt64(clamping: entriesAdded) }
    if let maxDeletedID, maxDeletedID != .zero { stream.view.maxDeletedID = maxDeletedID }
    if effects.isRecording {
      effects.begin(index, 3 + (entriesAdded == nil ? 0 : 2) + (maxDeletedID == nil ? 0 : 2), "XSETID")
      effects.argument(key)
      effects.argument(id)
      if let entriesAdded {
        effects.argument("ENTRIESADDED")
        effects.argument(entriesAdded)
      }
      if let maxDeletedID {
        effects.argument("MAXDELETEDID")
        effects.argument(maxDeletedID)
      }
    }
    streamChanged(key, "xsetid")
  }
}

extension Effects {
  func argument(_ id: StreamID) { id.withText { argument($0) } }
}

extension CommandError {
  static let streamID = CommandError("ERR Invalid stream ID specified as stream command argument")
  static let streamIDTooSmall = CommandError(
    "ERR The ID specified in XADD is equal or smaller than the target stream top item")

  /// An error with two names from the client.
  private static func line(
    _ start: StaticString, _ first: UnsafeRawBufferPointer, _ middle: StaticString, _ second: UnsafeRawBufferPointer,
    _ end: StaticString
  ) -> CommandError {
    // As in Redis, which formats C strings, a name ends before a zero byte.
    let bytes =
      Array("\(start)".utf8) + first.prefix { $0 != 0 } + Array("\(middle)".utf8) + second.prefix { $0 != 0 }
      + Array("\(end)".utf8)
    var error = CommandError(String(decoding: bytes, as: UTF8.self))
    error.bytes = bytes
    return error
  }

  static func noGroup(_ key: KeyView, _ group: UnsafeRawBufferPointer) -> CommandError {
    line("NOGROUP No such key '", key.buffer, "' or consumer group '", group, "'")
  }
  static func noGroupToRead(_ key: KeyView, _ group: UnsafeRawBufferPointer) -> CommandError {
    line("NOGROUP No such key '", key.buffer, "' or consumer group '", group, "' in XREADGROUP with GROUP option")
  }
  static func noGroup(_ group: UnsafeRawBufferPointer, of key: KeyView) -> CommandError {
    line("NOGROUP No such consumer group '", group, "' for key name '", key.buffer, "'")
  }
}
