internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernQuorum

// How a record of a `Reversible` type is written. Such a record keeps its old stored form until the program declares
// the new version *final*, so that a deploy can be rolled back.
//
// 1. The write reads the collection's final version from a key (this file). The write depends on that key, so it
//    conflicts with a concurrent change of the final version.
// 2. If the type's version is not final yet, the record is converted back to the old form
//    (`RecordVersions+Encoding.swift`). The conversion checks that no data are lost (`Reversible.swift`).
//
// Members tell each other which versions they can read, in a `CollectionStatus`. From these statuses, `RecordReport`
// decides whether a version may become final.

/// The versions in which a record type can be stored.
///
/// The *final* version chooses among them. It is an ordinary key, so replicas, backups and mirrors get it in order with
/// the records. Each write of a ``Reversible`` type depends on that key, and the leader checks it like any other
/// condition. It also decides which version's rules in the `Catalog` bind the instances that lack the type.
final class RecordVersions: Sendable {
  /// The version of the type.
  let current: Int
  /// The versions to which the type can convert, the newest first.
  private let older: [Int]
  let isReversible: Bool
  /// The key that holds the final version, such as `tern:version:customer`.
  let key: Bytes

  init(_ type: (some Record).Type) {
    current = (type as? any Versioned.Type)?.version ?? 1
    older = (type as? any Reversible.Type)?.olderVersions ?? []
    isReversible = !older.isEmpty
    key = Bytes(OwnKey.versionPrefix + type.collectionName.utf8)
  }

  /// The version in which new records are stored.
  func stored(final: Int) -> Int { final >= current ? current : older.first { $0 <= final } ?? older.last ?? current }

  /// Anything but a number counts as 1. That can refuse a write, but never stores a record that an instance cannot
  /// read.
  static func final(in value: Bytes?) -> Int { max(1, value?.as(Int.self) ?? 1) }

  static func final(in entry: Entry?) -> Int {
    guard let entry, entry.type == .string else { return 1 }
    return final(in: entry.withStringBytes { $0.count <= 20 ? Bytes(keyspaceBytes: $0) : nil })
  }

  /// The final version in a node's data.
  func final(in engine: Engine) -> Int { Self.final(in: engine.database(0).peek(key)) }

  /// The final version for a closure that writes a record; `current` if it does not matter. The key does not count as
  /// one of the closure's own, which would put it into a second slot.
  @inline(__always)
  func final(for db: borrowing Writer) -> Int {
    guard isReversible else { return current }
    if let tracker: KeyTracker = db.reader.direct.tracker, !tracker.dependencies.contains(key) {
      tracker.dependencies.append(key)
    }
    return final(in: db.database.engine)
  }

  /// The final version on the leader, or on a Redis Cluster.
  func final(in store: TernKeyspace) async throws -> Int {
    Self.final(in: try await store.run(.command("MGET", key))[0].bytes)
  }

  /// Names unique indexes so that only a leader with the same version checks them for the sender. An older leader can
  /// read a record in the old form, but its indexes of the same names may have other values.
  func qualified(_ uniqueIndexes: String) -> String { "\(uniqueIndexes) of version \(current)" }
}

extension NamedSchema {
  /// Whether a leader with this schema can check the unique indexes that an entry names.
  func enforces(_ indexes: String) -> Bool { indexes == uniqueIndexes || indexes == versions.qualified(uniqueIndexes) }
}

extension RecordSchema {
  /// A record in the new form would stop the queries of old instances, now or after a rollback.
  func objection(toStoring entry: Entry, at access: DerivedAccess) -> String? {
    guard versions.isReversible, entry.type == .string, entry.stringCount <= DocumentLayout.documentBytesMax else {
      return nil
    }
    let stored: Int = versions.stored(final: RecordVersions.final(in: versions.key.array.withUnsafeBytes(access.entry)))
    guard stored < version, let written: Int = entry.withStringBytes({ try? JSONDocument($0).version(at: 0) }),
      written > stored
    else {
      return nil
    }
    return "has tern:version \(written), which is not final"
  }
}

extension CollectionStatus {
  /// The collections that are declared in an engine. It decodes at most one record of each.
  static func all(in engine: Engine) -> [CollectionStatus] {
    engine.derived.followers.compactMap { follower in
      guard let view = IndexView(engine, where: { $0 === follower }),
        let versions = (view.set.schema as? any NamedSchema)?.versions
      else {
        return nil
      }
      let final: Int = versions.final(in: engine)
      var status = CollectionStatus(
        name: view.set.layout.name, version: versions.current, storedVersion: versions.stored(final: final),
        finalVersion: final)
      status.hasReferences = (view.set.schema as? any NamedSchema)?.hasReferences == true
      guard view.progress == nil else { return status }
      status.unreadableCount = view.unreadableCount
      status.failsQueries = view.missed() != nil
      ((engine.delegate as? NodeCore)?.program.auditor as? RecordAudit)?.describe(view.set.schema, in: &status)
      return status
    }
  }
}
