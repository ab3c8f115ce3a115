/// The messages that producers have sent to a stream, by which `XADD … IDMP` recognizes a repetition. See
/// `StreamRecords`.
extension Database {
  /// Records of other producers that are checked with each message, so that those of a producer that has stopped do not
  /// stay for ever.
  private static let recordsSampled: Int = 2

  func idempotence(of stream: StreamView) -> StreamIdempotence { stream.idempotence ?? engine.settings.idempotence }

  private func isOverdue(_ id: StreamID, _ settings: StreamIdempotence) -> Bool {
    id.milliseconds < UInt64(clamping: now - Int64(settings.seconds) * 1000)
  }

  /// The entry that this message has become, if the stream still remembers it.
  func sentEntry(_ key: KeyView, producer: Name, message: [UInt8]) throws(CommandError) -> StreamID? {
    guard let stream: StreamView = try collectionForWrite(key, .stream)?.entry.streamView else { return nil }
    var found: StreamID?
    stream.forEachRecord(withPrefix: StreamRecords.prefix(producer: producer, message: message)) {
      found = StreamRecords.parse($0)?.id
    }
    return found.flatMap { isOverdue($0, idempotence(of: stream)) ? nil : $0 }
  }

  /// Remembers a message, and forgets those that are too old or too many.
  func noteSent(_ key: KeyView, producer: Name, message: [UInt8], id: StreamID) throws(CommandError) {
    guard let stream: StreamView = try collectionForWrite(key, .stream)?.entry.streamView else { return }
    let settings: StreamIdempotence = idempotence(of: stream)
    let (ownPrefix, samePrefix) = (
      StreamRecords.prefix(producer: producer), StreamRecords.prefix(producer: producer, message: message)
    )
    var obsolete: [[UInt8]] = []
    var kept: [(record: UnsafeRawBufferPointer, id: StreamID)] = []
    stream.forEachRecord(withPrefix: ownPrefix) { record in
      guard let (_, old) = StreamRecords.parse(record) else { return }
      if isOverdue(old, settings) || record.starts(with: samePrefix) {
        obsolete.append(Array(record))
      } else {
        kept.append((record, old))
      }
    }
    while kept.count >= settings.messagesMax, let oldest: Int = kept.indices.min(by: { kept[$0].id < kept[$1].id }) {
      obsolete.append(Array(kept.remove(at: oldest).record))
    }
    if let names: NameTable = stream.producers?.consumers, names.count > 0 {
      for _ in 0..<Self.recordsSampled {
        let record = StreamConsumerView(
          names.block(at: names.slot(at: Int.random(in: 0..<names.count, using: &engine.random)))
        ).name
        if let (_, old) = StreamRecords.parse(record), isOverdue(old, settings) { obsolete.append(Array(record)) }
      }
    }
    try changeRecords(
      key, removing: obsolete, adding: StreamRecords.record(producer: producer, message: message, id: id))
  }

  /// XCFGSET. Other settings than the present ones also forget all messages.
  func setIdempotence(_ key: KeyView, _ settings: StreamIdempotence) throws(CommandError) {
    guard let stream: StreamView = try collectionForWrite(key, .stream)?.entry.streamView,
      settings != idempotence(of: stream)
    else {
      return
    }
    if stream.producers != nil {
      try withProducers { name throws(CommandError) in _ = try destroyStreamGroup(key, name) }
    }
    try changeRecords(key, removing: [], adding: StreamRecords.record(settings))
  }

  /// The number of producers and of messages that the stream remembers.
  func rememberedCounts(of stream: StreamView) -> (producers: Int, messages: Int) {
    let settings: StreamIdempotence = idempotence(of: stream)
    var (producers, messages): (Int, Int) = (0, 0)
    var last: Slice<UnsafeRawBufferPointer>?
    stream.forEachRecord(withPrefix: []) { record in
      guard let (producerBytes, id) = StreamRecords.parse(record), !isOverdue(id, settings) else { return }
      if last?.elementsEqual(record.prefix(producerBytes)) != true { producers += 1 }
      last = record.prefix(producerBytes)
      messages += 1
    }
    return (producers, messages)
  }

  private func changeRecords(_ key: KeyView, removing obsolete: [[UInt8]], adding new: [UInt8]) throws(CommandError) {
    try withProducers { name throws(CommandError) in
      if peek(key)?.streamView.producers == nil { try createStreamGroup(key, name, from: .max) }
      for record in obsolete {
        try record.withName { consumer throws(CommandError) in _ = try deleteStreamConsumer(key, name, consumer) }
      }
      try new.withName { consumer throws(CommandError) in _ = try createStreamConsumer(key, name, consumer) }
    }
  }

  /// Subscribers to keyspace events are not told about the reserved group.
  private func withProducers(_ body: (Name) throws(CommandError) -> Void) throws(CommandError) {
    let notifies: Bool = hot.pointee.notifies
    hot.pointee.notifies = false
    defer { hot.pointee.notifies = notifies }
    try StreamRecords.producersGroup.withName(body)
  }
}

extension [UInt8] {
  /// `withUnsafeBytes` with a typed error.
  func withName(_ body: (UnsafeRawBufferPointer) throws(CommandError) -> Void) throws(CommandError) {
    try withUnsafeBytes { bytes in Result { () throws(CommandError) in try body(bytes) } }.get()
  }
}
