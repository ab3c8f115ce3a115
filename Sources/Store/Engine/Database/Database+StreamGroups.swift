/// Operations on the consumer groups of a stream.
extension Database {
  typealias Name = UnsafeRawBufferPointer

  // MARK: groups

  /// Creates a group that starts after `id`; nil: after the last entry.
  package func createStreamGroup(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, from id: StreamID?, entriesRead: Int64 = -1,
    makesStream: Bool = false
  ) throws(CommandError) {
    let position = try collectionForWrite(key, .stream)
    if position == nil, !makesStream { throw .streamMustExist }
    let id = id ?? position?.entry.streamView.lastID ?? .zero
    guard position?.entry.streamView.group(name) == nil else {
      throw CommandError("BUSYGROUP Consumer Group name already exists")
    }
    let stream: Stream
    if let position {
      stream = writableStream(key, at: position)
    } else {
      stream = Stream.create(table.heap)
      table.insertCollection(key, CollectionValue(.stream, .tree, stream.root), access: accessClock)
      added(key)
      engine.derived.changes.note(key)
      if hot.pointee.watchers > 0 { engine.watches.breakAll(of: key, in: index) }
    }
    stream.addGroup(name, lastID: id, entriesRead: entriesRead)
    if effects.isRecording {
      effects.begin(index, 5 + (position == nil ? 1 : 0) + (entriesRead == -1 ? 0 : 2), "XGROUP")
      effects.argument("CREATE")
      effects.argument(key)
      effects.argument(name)
      effects.argument(id)
      if position == nil { effects.argument("MKSTREAM") }
      if entriesRead != -1 {
        effects.argument("ENTRIESREAD")
        effects.argument(entriesRead)
      }
    }
    if position == nil, index == 0 { engine.derived.follow(key) }
    streamChanged(key, "xgroup-create")
  }

  /// The group, for writing. Throws if the stream or the group does not exist.
  func groupForWrite(_ key: KeyView, _ name: Name) throws(CommandError) -> (group: StreamGroup, stream: Stream) {
    guard let position = try collectionForWrite(key, .stream) else { throw .streamMustExist }
    guard position.entry.streamView.group(name) != nil else { throw .noGroup(name, of: key) }
    let stream = writableStream(key, at: position)
    guard let group = stream.writableGroup(name) else { throw .noGroup(name, of: key) }
    return (group, stream)
  }

  /// Sets the id after which the group continues; nil: that of the last entry.
  package func setStreamGroup(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, to id: StreamID?, entriesRead: Int64 = -1
  ) throws(CommandError) {
    let (group, stream) = try groupForWrite(key, name)
    group.view.lastID = id ?? stream.view.lastID
    group.view.entriesRead = entriesRead
    if effects.isRecording { recordGroup(key, group.view, event: nil) }
    streamChanged(key, "xgroup-setid")
  }

  /// Logs the position of the group with XGROUP SETID. Reads and claims move it without an event.
  func recordGroup(_ key: KeyView, _ group: StreamGroupView, event: StaticString? = "") {
    effects.begin(index, 7, "XGROUP", event: event)
    effects.argument("SETID")
    effects.argument(key)
    effects.argument(group.name)
    effects.argument(group.lastID)
    effects.argument("ENTRIESREAD")
    effects.argument(group.entriesRead)
  }

  /// Removes a group. Returns false if it does not exist.
  package func destroyStreamGroup(_ key: KeyView, _ name: UnsafeRawBufferPointer) throws(CommandError) -> Bool {
    guard let position = try collectionForWrite(key, .stream) else { throw .streamMustExist }
    guard position.entry.streamView.group(name) != nil else { return false }
    _ = writableStream(key, at: position).removeGroup(name)
    if effects.isRecording {
      effects.begin(index, 4, "XGROUP")
      effects.argument("DESTROY")
      effects.argument(key)
      effects.argument(name)
    }
    streamChanged(key, "xgroup-destroy")
    // Notifies clients that wait for entries of this group.
    if hot.pointee.keyWaits > 0 { engine.noteChange(key, .stream, in: index) }
    return true
  }

  // MARK: consumers

  /// Adds a consumer. Returns false if it exists.
  package func createStreamConsumer(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, _ consumer: UnsafeRawBufferPointer
  ) throws(CommandError) -> Bool {
    let (group, _) = try groupForWrite(key, name)
    guard group.view.consumer(consumer) == nil else { return false }
    addConsumer(key, group, consumer)
    recordConsumer(key, group.view, consumer)
    return true
  }

  /// Creates the consumer if necessary, and resets its idle time.
  func noteConsumer(_ key: KeyView, _ name: Name, _ consumer: Name) throws(CommandError) {
    let (group, _) = try groupForWrite(key, name)
    if let slot = group.view.consumer(consumer)?.slot {
      group.writableConsumer(slot)?.seenTime = now
    } else {
      addConsumer(key, group, consumer)
      recordConsumer(key, group.view, consumer)
    }
  }

  func recordConsumer(_ key: KeyView, _ group: StreamGroupView, _ consumer: Name) {
    guard effects.isRecording else { return }
    effects.begin(index, 5, "XGROUP")
    effects.argument("CREATECONSUMER")
    effects.argument(key)
    effects.argument(group.name)
    effects.argument(consumer)
  }

  /// Adds a consumer. The caller logs it.
  @discardableResult
  func addConsumer(_ key: KeyView, _ group: StreamGroup, _ consumer: Name) -> Int {
    let slot = group.addConsumer(consumer, seenTime: now)
    streamChanged(key, "xgroup-createconsumer")
    return slot
  }

  /// Removes a consumer, and returns the number of its pending entries.
  package func deleteStreamConsumer(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, _ consumer: UnsafeRawBufferPointer
  ) throws(CommandError) -> Int {
    let (group, _) = try groupForWrite(key, name)
    guard group.view.consumer(consumer) != nil, let pending = group.removeConsumer(consumer) else { return 0 }
    if effects.isRecording {
      effects.begin(index, 5, "XGROUP")
      effects.argument("DELCONSUMER")
      effects.argument(key)
      effects.argument(name)
      effects.argument(consumer)
    }
    streamChanged(key, "xgroup-delconsumer")
    return pending
  }
}

extension CommandError {
  static let streamMustExist = CommandError(
    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM "
      + "option to create an empty stream automatically.")
}
