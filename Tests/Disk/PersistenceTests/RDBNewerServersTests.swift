import TernEngine
import TestSupport
import Testing

@testable import TernFiles
@testable import TernFormats

/// Files of Redis after 7.4 and Valkey 9, given as bytes. The formats come from files of redis-server 8.2.3 and
/// valkey-server 9.1.2, and for later versions from descriptions.
@Suite struct RDBNewerServersTests {
  static func keys(_ records: [UInt8], version: String) throws -> [RDBKey] {
    try ReadRDB(RDBReaderTests.file([0xFE, 0] + records, version: version)).events.compactMap {
      if case .key(let key) = $0 { key } else { nil }
    }
  }

  @Test func `Valkey's hashes have the expiries of fields after their values`() throws {
    let never = [UInt8](repeating: 0xFF, count: 8)
    let time: [UInt8] = [0xFF, 0x9F, 0x72, 0x4E, 0x18, 0x09, 0, 0]
    var record: [UInt8] = [22, 2, 104, 120, 2, 1, 97, 0xC0, 1]
    record += time
    record += [1, 98, 0xC0, 2]
    record += never
    let key = try #require(try Self.keys(record, version: "VALKEY080").first)
    guard case .hash(let elements) = key.value else { throw TestFailure("\(key)") }
    var fields: [String: Int64?] = [:]
    elements.forEachField { field, value, expiry in
      fields[String(decoding: Array(field) + Array(value), as: UTF8.self)] = expiry
    }
    #expect(fields == ["a1": 9_999_999_999_999, "b2": Int64?.none])
    let refusal = RDBReaderTests.error(RDBReaderTests.file(record, version: "REDIS0012"))
    #expect(refusal?.code == .unsupportedType)
  }

  /// A stream of one entry and one group, as Redis 7.2 has it; the id of the entry is 9-1.
  private static let entry: [UInt8] = {
    // 1 entry, none deleted, 1 field "f", end; flags, milliseconds, sequence, "v", 4 elements.
    let elements: [[UInt8]] = [
      [1, 1], [0, 1], [1, 1], [0x81, 102, 2], [0, 1], [2, 1], [0, 1], [0, 1], [0x81, 118, 2], [4, 1],
    ]
    var body: [UInt8] = []
    for element in elements { body += element }
    body.append(0xFF)
    return [UInt8(6 + body.count), 0, 0, 0, UInt8(elements.count), 0] + body
  }()
  private static let id: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 1]
  private static let time: [UInt8] = [1, 0, 0, 0, 0, 0, 0, 0]

  private static func stream(type: UInt8, group tail: [UInt8], end: [UInt8]) -> [UInt8] {
    var record: [UInt8] = [type, 1, 115, 1, 16]
    record += id
    record.append(UInt8(entry.count))
    record += entry
    record += [1, 9, 1, 9, 1, 0, 0, 1]
    record += [1, 1, 103, 9, 1, 1, 1]
    record += id + time
    record += [3, 1, 1, 99]
    record += time + time
    record.append(1)
    record += id
    return record + tail + end
  }

  @Test func `streams of Redis after 8 4 keep their producers and their released entries`() throws {
    let plain = try Self.keys(Self.stream(type: 21, group: [], end: []), version: "REDIS0012")
    // 100 s and 100 messages are remembered; one producer with one message; two counters.
    let producers: [UInt8] = [0x40, 100, 0x40, 100, 1, 2, 112, 49, 1, 2, 105, 49, 9, 1, 1, 0]
    let messages = try Self.keys(Self.stream(type: 26, group: [], end: producers), version: "REDIS0013")
    let defaults: [UInt8] = [0x40, 100, 0x40, 100, 0, 0, 0]
    let same = try Self.keys(Self.stream(type: 27, group: [0], end: defaults), version: "REDIS0014")
    guard case .stream(let items) = plain.first?.value else { throw TestFailure("\(plain)") }
    #expect(items.count == 6)
    #expect(same.map(\.value) == [.stream(items)])
    let record: [UInt8] = StreamRecords.record(producer: "p1".utf8, message: "i1".utf8, id: StreamID(9, 1))
    let group: RDBStreamItem = .group(
      name: StreamRecords.producersGroup, lastID: RDBStreamID(.max, .max), entriesRead: -1)
    #expect(messages.map(\.value) == [.stream(items + [group, .consumer(name: record, seenAt: 0, activeAt: nil)])])
    // The pending entry has no consumer, and is in the list of released ones.
    var released: [UInt8] = Self.stream(type: 27, group: [], end: [])
    released.removeLast(Self.id.count + 1)
    released += [0, 1] + Self.id + defaults
    let holder: RDBStreamItem = .consumer(name: StreamRecords.releasedConsumer, seenAt: 0, activeAt: nil)
    #expect(
      try Self.keys(released, version: "REDIS0014").map(\.value) == [
        .stream(items.dropLast() + [holder] + items.suffix(1))
      ])
  }

  @Test(
    arguments: [
      ("REDIS0014", [28, 1, 107, 0], "an array"), ("REDIS0015", [30, 1, 107, 0], "a compact hash"),
      ("REDIS0015", [242, 1, 1, 1, 102], "compact hashes"),
      ("REDIS0013", [243, 1, 1, 1, 1, 1, 0], "a module's data"), ("VALKEY080", [243, 1, 1], "slot import"),
      ("VALKEY081", [23, 1, 107, 0], "path hash"),
      ("VALKEY082", [24, 1, 107, 0], "a set with member TTLs"),
      ("REDIS0017", [40, 1, 107, 0], "type 40 in a file of version 17"),
    ] as [(String, [UInt8], String)]) func `unsupported types are refused by name`(
      version: String, record: [UInt8], name: String
    )
    throws
  {
    let error = try #require(RDBReaderTests.error(RDBReaderTests.file([0, 1, 65, 1, 66] + record, version: version)))
    #expect(error.message.contains(name), "\(error)")
    #expect(error.offset == version.utf8.count + 5)
  }
}
