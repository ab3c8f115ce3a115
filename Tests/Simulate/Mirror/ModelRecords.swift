import TernEngine
import TernIndex
import TernNode
import TernSharding

/// A collection without Swift types. A record is `{OWNER,MAIL}`, with an index on the first field and a unique one on
/// the second.
final class ModelRecords: PlacedSchema {
  /// One spread by its ids, and one by its owners.
  static let all: [ModelRecords] = [
    ModelRecords("plain", partitionField: nil), ModelRecords("owned", partitionField: 0),
  ]

  let layout: DocumentLayout
  let clusterLayout: ClusterLayout

  private init(_ name: String, partitionField: Int?) {
    layout = DocumentLayout(
      name, prefix: Array("\(name):".utf8), ids: .integer,
      fields: ["owner", "mail"].map { DocumentLayout.Field($0, isArray: false) },
      indexes: [DocumentLayout.Index([0], isUnique: false), DocumentLayout.Index([1], isUnique: true)],
      isEvictable: false)
    let fields: [ClusterLayout.Field] = layout.fields.map {
      .init(name: $0.name, entries: "\($0.name): String", claims: "\($0.name): String")
    }
    clusterLayout = ClusterLayout(layout, fields: fields, version: 1, partitionField: partitionField)
  }

  func readFields(of value: RawBytes, id: RawBytes, into values: inout FieldValues) throws(DocumentError) {
    let parts: [[UInt8]] = value.dropFirst().dropLast().split(separator: UInt8(ascii: ",")).map(Array.init)
    guard value.first == UInt8(ascii: "{"), parts.count == 2 else {
      throw DocumentError("is not a record", isForeign: true)
    }
    for part in parts {
      part.withUnsafeBytes { values.append(text: $0) }
      values.endValue()
      values.endField()
    }
  }
}

extension ModelCluster {
  private var placements: [RecordPlacement] {
    ModelRecords.all.map { RecordPlacement($0, isRedisCluster: isRedisCluster) }
  }

  /// The slots that the records of `MirrorWorkload` can be in, under either name.
  var recordSlots: [Int] {
    placements.flatMap { placement in
      (0...5).flatMap { number -> [Int] in
        let key: [UInt8] = placement.layout.prefix + "\(number)".utf8
        let record: PlacedRecord = Array("{\(number),0}".utf8).withUnsafeBytes { placement.place(key, $0) }
        return [key, record.storedKey, placement.tag(placement.home(of: key)) + key].map(HashSlot.of)
      }
    }
  }

  /// The name that a key has on a node; nil for one that only the target has.
  func nodeName(of key: [UInt8]) -> [UInt8]? {
    let name: [UInt8] = Bucket.split(key).map { Array($0.rest) } ?? key
    return name.starts(with: "tern:".utf8) ? nil : name
  }

  private func run(_ call: ServerScript.Call) -> RESPValue? {
    let words: [[UInt8]] = call.words(withSource: true)
    let shard: ModelShard = holder(of: call.keys[0])
    return redirection(of: [words], at: shard, isAsking: true) == nil ? shard.call([words]).first : nil
  }

  /// As a client's `upsert` or `delete`, without the check of unique values. An existing record keeps its owner.
  func writeRecord(_ key: [UInt8], _ value: [UInt8]?, milliseconds: Int64?) {
    guard let placement: RecordPlacement = placements.first(where: { $0.id(of: key) != nil }),
      shards.allSatisfy({ $0.core != nil })
    else {
      return
    }
    let bucket: Int? = placement.buckets.first { holder(of: placement.tag($0) + key).has(placement.tag($0) + key) }
    let record: PlacedRecord? = value?.withUnsafeBytes { placement.place(key, $0) }
    guard let record, record.error == nil, bucket ?? record.bucket == record.bucket else {
      _ = bucket.map {
        run(SlotCommit(records: [RecordWrite(PlacedRecord(key, in: $0, placement), .delete)]).call)
      }
      return
    }
    _ = run(
      SlotCommit(records: [
        RecordWrite(record, .copy, value ?? [], expiry: milliseconds.map { .after(milliseconds: $0) } ?? .never)
      ]).call)
  }

  /// What is wrong with the index entries and the claims of the node's records.
  func problem(withRecordsOf source: NodeCore) -> String? {
    func text(_ key: [UInt8], in core: NodeCore?) -> [UInt8]? {
      guard let database = core?.engine.database(0),
        let entry = key.withUnsafeBytes({ database.peek(database.key($0)) })
      else {
        return nil
      }
      return entry.type == .string && entry.expiry ?? .max > time.now + 1000 ? entry.withStringBytes { Array($0) } : nil
    }
    for placement in placements {
      let records: [PlacedRecord] = (0...5).map { placement.layout.prefix + "\($0)".utf8 }.compactMap { key in
        text(key, in: source)?.withUnsafeBytes { placement.place(key, $0) }
      }
      for record in records where record.error == nil {
        if let heads: [RESPValue] = run(placement.inspect(record))?.elements?.last?.elements,
          !record.matches(heads: heads.compactMap(\.bytes))
        {
          return "\(printable(record.key)) has other index entries"
        }
        for claim in record.claims {
          let token: [UInt8] = text(claim.key, in: holder(of: claim.key).core) ?? []
          // The workload does not keep values unique, so a claim may lead to another record.
          guard claim.index == nil ? ClaimToken(token).bucket != record.bucket : token.isEmpty else { continue }
          return "\(printable(record.key)) lacks the claim \(printable(claim.key))"
        }
      }
    }
    return nil
  }
}
