/// State of Redis 8.6 and 8.8 that a stream keeps in a reserved consumer and a reserved group. So snapshots, rollbacks,
/// DUMP and the log need no new format, and Redis 7.0 and earlier versions of Tern can still follow and load it.
/// Replies leave both out.
package enum StreamRecords {
  /// Has the entries that XNACK has given back, with a delivery time of 0.
  package static let releasedConsumer: [UInt8] = Array("__tern:released".utf8)
  /// Its last id is the greatest one, so it never receives an entry. The names of its consumers are the records of
  /// `XADD … IDMP`:
  ///
  /// ```
  /// "m" │ length of the producer UInt32 │ producer │ length of the message's id UInt32 │ that id │
  ///       entry's id, 16 bytes
  /// "s" │ seconds UInt32 │ messages UInt32
  /// ```
  ///
  /// Numbers are big-endian. Consumers are sorted by name, so the messages of a producer are next to each other.
  package static let producersGroup: [UInt8] = Array("__tern:producers".utf8)

  static let settingsMark: UInt8 = UInt8(ascii: "s")
  private static let idBytes: Int = 16

  /// The beginning of all records of a producer.
  static func prefix(producer: some Collection<UInt8>) -> [UInt8] { [UInt8(ascii: "m")] + counted(producer) }
  static func prefix(producer: some Collection<UInt8>, message: some Collection<UInt8>) -> [UInt8] {
    prefix(producer: producer) + counted(message)
  }

  package static func record(producer: some Collection<UInt8>, message: some Collection<UInt8>, id: StreamID) -> [UInt8]
  {
    prefix(producer: producer, message: message) + bytes(id.milliseconds) + bytes(id.sequence)
  }

  package static func record(_ settings: StreamIdempotence) -> [UInt8] {
    [settingsMark] + bytes(UInt32(clamping: settings.seconds)) + bytes(UInt32(clamping: settings.messagesMax))
  }

  /// The producer's prefix and the entry's id. Clients can write any name, so the result is nil for one that is not a
  /// message's record.
  static func parse(_ record: UnsafeRawBufferPointer) -> (producerBytes: Int, id: StreamID)? {
    guard record.count >= 9 + idBytes, record[0] == UInt8(ascii: "m") else { return nil }
    let producerBytes: Int = 5 + Int(number(UInt32.self, record, 1))
    guard producerBytes <= record.count - idBytes else { return nil }
    return (
      producerBytes,
      StreamID(number(UInt64.self, record, record.count - idBytes), number(UInt64.self, record, record.count - 8))
    )
  }

  static func settings(in record: UnsafeRawBufferPointer) -> StreamIdempotence? {
    guard record.count == 9, record[0] == settingsMark else { return nil }
    return StreamIdempotence(
      seconds: Int(number(UInt32.self, record, 1)), messagesMax: Int(number(UInt32.self, record, 5)))
  }

  private static func counted(_ text: some Collection<UInt8>) -> [UInt8] {
    bytes(UInt32(truncatingIfNeeded: text.count)) + text
  }
  private static func bytes(_ value: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: value.bigEndian) { Array($0) }
  }
  private static func number<T: FixedWidthInteger & BitwiseCopyable>(
    _: T.Type, _ bytes: UnsafeRawBufferPointer, _ offset: Int
  ) -> T {
    T(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: T.self))
  }
}

/// How long a stream remembers the messages of a producer, and how many of them.
package struct StreamIdempotence: Sendable, Equatable {
  package var seconds: Int
  package var messagesMax: Int

  package init(seconds: Int = 100, messagesMax: Int = 100) {
    self.seconds = seconds
    self.messagesMax = messagesMax
  }
}

extension StreamView {
  var producers: StreamGroupView? { StreamRecords.producersGroup.withUnsafeBytes { group($0) } }

  /// Without the reserved group.
  var shownGroupCount: Int { groupCount - (producers == nil ? 0 : 1) }
  func forEachShownGroup(_ body: (StreamGroupView) -> Void) {
    forEachGroup { if !$0.name.elementsEqual(StreamRecords.producersGroup) { body($0) } }
  }

  /// Those of XCFGSET.
  var idempotence: StreamIdempotence? {
    var found: StreamIdempotence?
    forEachRecord(withPrefix: [StreamRecords.settingsMark]) { found = StreamRecords.settings(in: $0) ?? found }
    return found
  }

  func forEachRecord(withPrefix prefix: [UInt8], _ body: (UnsafeRawBufferPointer) -> Void) {
    guard let names: NameTable = producers?.consumers else { return }
    for index in prefix.withUnsafeBytes({ names.find($0).index })..<names.count {
      let name: UnsafeRawBufferPointer = StreamConsumerView(names.block(at: names.slot(at: index))).name
      guard name.starts(with: prefix) else { return }
      body(name)
    }
  }
}

extension StreamGroupView {
  /// The slot of the reserved consumer.
  var releasedSlot: UInt32? {
    StreamRecords.releasedConsumer.withUnsafeBytes { consumer($0) }.map { UInt32(truncatingIfNeeded: $0.slot) }
  }

  /// Without the reserved consumer.
  var shownConsumerCount: Int { consumerCount - (releasedSlot == nil ? 0 : 1) }
  func forEachShownConsumer(_ body: (StreamConsumerView) -> Void) {
    forEachConsumer { if !$0.name.elementsEqual(StreamRecords.releasedConsumer) { body($0) } }
  }

  /// The consumer of a pending entry; nil if the entry was given back.
  func ownerName(of item: Pending) -> UnsafeRawBufferPointer? {
    guard let name = consumer(at: item.owner)?.name, !name.elementsEqual(StreamRecords.releasedConsumer) else {
      return nil
    }
    return name
  }
}
