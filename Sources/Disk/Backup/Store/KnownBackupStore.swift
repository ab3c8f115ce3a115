/// A backup store, together with everything that this process has learned about the store's objects.
///
/// A listing of the store is not reliable on its own. It may lack recent changes, and it includes truncated objects
/// from interrupted uploads. This class corrects listings with the process's own recent changes, and remembers which
/// objects were found intact or damaged. It has no lock, and is used only on the thread that drives `calls`.
package final class KnownBackupStore {
  /// What is known about a segment, a heartbeat or the last piece of a snapshot, after this process has read or written
  /// that object successfully.
  struct IntactObject {
    let origin: BackupOrigin
    /// Up to 256 bytes from the end of the log in the object. Empty unless the object is a segment that was read back.
    var lastLogBytes: [UInt8] = []
  }

  /// A write or a removal that this process has completed.
  private struct Change {
    /// The size of the written object in bytes, or nil if the object was removed.
    let size: Int?
    /// The steady time at which the store confirmed the change.
    let completedAt: Int64
  }

  package let calls: BackupCalls
  /// This process's recent writes and removals by object name, which a listing may not show yet.
  private var recentChanges: [String: Change] = [:]
  /// How many writes have failed because the store had been replaced, for example by mounting another volume.
  private var replacementCount: Int = 0
  private(set) var intactObjects: [BackupObject: IntactObject] = [:]
  /// The objects that were found damaged, each with the size that the listing showed at that time.
  private var damagedSizes: [BackupObject: Int] = [:]
  /// The name of an earlier upload that must still exist when the next object is written. If that object is gone, the
  /// store has been replaced or emptied, and the write fails.
  var anchor: String?
  /// While this reports a loss, every survey fails with its error.
  var lossDetector: LossDetector = LossDetector()
  /// Whether the latest removal has succeeded. It is false before the first removal.
  private(set) var acceptsRemovals: Bool = false
  /// The number of segment names that `newPart` has handed out.
  private var segmentSerial: Int64 = 0

  /// How many milliseconds a write or a removal may take to show up in the store's listings.
  private static let listingDelay: Int64 = 20_000

  package init(_ calls: BackupCalls) { self.calls = calls }

  /// Lists the store, and builds a catalog of its objects. The snapshots' last pieces and the objects at the end of
  /// each timeline may be truncated uploads, so they are read as well, and the catalog marks those that are damaged.
  ///
  /// - Parameter listsPeriods: Pass true if the catalog will be used to list the restorable periods. The catalog's
  ///   `unverifiedMerges` are then read too, so that no listed period depends on a truncated upload.
  package func survey(listsPeriods: Bool = false, then completion: @escaping BackupCalls.Completion<BackupCatalog>) {
    let askedAt: Int64 = calls.steady
    let replacementCountBefore: Int = replacementCount
    calls.ask(.list, bytes: 1_500_000) { [self] (answer: Result<[String: Int], BackupError>) in
      switch answer {
      case .failure(let error): completion(.failure(error))
      case .success(var listing):
        recentChanges = recentChanges.filter { $0.value.completedAt > askedAt - 6 * Self.listingDelay }
        let unlisted: [String: Change] = recentChanges.filter { $0.value.completedAt > askedAt - Self.listingDelay }
        lossDetector.review(listing, recentUploads: unlisted.filter { $0.value.size != nil }.map(\.key))
        if let loss: BackupError = lossDetector.error { return completion(.failure(loss)) }
        for (name, change) in unlisted {
          listing[name] = change.size.map { listing[name] ?? $0 }
        }
        intactObjects = intactObjects.filter { listing[$0.key.name] != nil }
        examine(listing, listsPeriods: listsPeriods) { [self] result in
          if replacementCount == replacementCountBefore {
            completion(result)
          } else {
            // The store was replaced during the survey, so the listing may contain objects of the previous store.
            survey(listsPeriods: listsPeriods, then: completion)
          }
        }
      }
    }
  }

  /// Reads the listed objects that may be truncated and have not been checked yet. When an object turns out to be
  /// damaged, its timeline ends with an earlier object, so the check repeats until no unchecked object remains.
  private func examine(
    _ listing: [String: Int], listsPeriods: Bool, then completion: @escaping BackupCalls.Completion<BackupCatalog>
  ) {
    let catalog: BackupCatalog = BackupCatalog(listing, damaged: damagedSizes)
    let candidates: [BackupObject] =
      catalog.timelines.flatMap(\.possiblyTruncated) + (listsPeriods ? catalog.unverifiedMerges : [])
    let unchecked: Set<BackupObject> = Set(candidates.filter { intactObjects[$0] == nil })
    guard !unchecked.isEmpty else { return completion(.success(catalog)) }
    calls.forEach(unchecked.sorted { $0.name < $1.name }) { [self] object, done in
      readSegment(object, in: catalog) { done($0.failure?.kind == .damage ? nil : $0.failure) }
    } then: { [self] error in
      if let error { return completion(.failure(error)) }
      examine(listing, listsPeriods: listsPeriods, then: completion)
    }
  }

  /// Reads the stored bytes of an object, without checking or decompressing them.
  func read(
    _ object: BackupObject, in catalog: BackupCatalog, then completion: @escaping BackupCalls.Completion<[UInt8]>
  ) {
    let size: Int = catalog.objects[object] ?? 0
    calls.ask(.read(object.name), bytes: size) { (answer: Result<[UInt8], BackupError>) in
      // If rclone lacks the permission to get an S3 object, it treats the name as an empty folder and succeeds with no
      // bytes. That must be reported as a store error, or an intact object would count as damaged.
      guard size > 0, (try? answer.get())?.isEmpty == true else { return completion(answer) }
      let problem: String = "the store lists \(object.name), but does not return it: check the right to get objects"
      completion(.failure(BackupError(problem, kind: .store)))
    }
  }

  /// Reads and decodes an object that has the format of a `LogSegment`, and records whether it is intact or damaged.
  func readSegment(
    _ object: BackupObject, in catalog: BackupCatalog, then completion: @escaping BackupCalls.Completion<LogSegment>
  ) {
    read(object, in: catalog) { [self] answer in
      do throws(BackupError) {
        let segment: LogSegment = try LogSegment(object, stored: try answer.get())
        let lastLogBytes: [UInt8] = object.isLog ? Array(segment.bytes.suffix(256)) : []
        intactObjects[object] = IntactObject(origin: segment.origin, lastLogBytes: lastLogBytes)
        completion(.success(segment))
      } catch {
        if error.kind == .damage { noteDamage(object, in: catalog) }
        completion(.failure(error))
      }
    }
  }

  /// Reads the data parts of a snapshot and checks their checksums. A part that fails the check is recorded as damaged.
  func verifyParts(
    of snapshot: BackupObject, in catalog: BackupCatalog, then completion: @escaping (BackupError?) -> Void
  ) {
    calls.forEach(
      snapshot.pieces.dropLast(), width: 2,
      body: { [self] part, done in
        read(part, in: catalog) { [self] answer in
          calls.compute { () throws(BackupError) -> Int in
            try part.unpack(try answer.get()).count
          } then: { [self] result in
            if result.failure?.kind == .damage { noteDamage(part, in: catalog) }
            done(result.failure)
          }
        }
      }, then: completion)
  }

  func noteDamage(_ object: BackupObject, in catalog: BackupCatalog) {
    damagedSizes[object] = catalog.objects[object]
    intactObjects[object] = nil
  }

  /// Returns the `BackupObject.part` number for a new segment. The number encodes `form`, and differs from that of
  /// every earlier segment of this process, so that a retried upload never overwrites an existing object.
  func newPart(_ form: BackupObject.Form) -> Int64 {
    segmentSerial += 1
    return 4 * segmentSerial + form.rawValue
  }

  func write(_ object: BackupObject, segment: LogSegment, then completion: @escaping (BackupError?) -> Void) {
    write(object, packed: object.pack(segment.contents)) { [self, origin = segment.origin] error in
      if error == nil {
        intactObjects[object] = IntactObject(origin: origin)
        lossDetector.noteUpload(of: object)
      }
      completion(error)
    }
  }

  func write(_ object: BackupObject, packed: [UInt8], then completion: @escaping (BackupError?) -> Void) {
    calls.ask(.write(object.name, packed, beside: anchor), bytes: packed.count) {
      [self, size = packed.count] (answer: Result<Void, BackupError>) in
      if answer.failure == nil { recentChanges[object.name] = Change(size: size, completedAt: calls.steady) }
      if answer.failure?.kind == .moved {
        recentChanges = [:]
        replacementCount += 1
      }
      completion(answer.failure)
    }
  }

  func remove(_ names: [String], then completion: @escaping (BackupError?) -> Void) {
    calls.forEach(
      names,
      body: { [self] name, done in
        if anchor == name { anchor = nil }
        calls.ask(.remove(name)) { [self] (answer: Result<Void, BackupError>) in
          acceptsRemovals = answer.failure == nil
          if answer.failure == nil { recentChanges[name] = Change(size: nil, completedAt: calls.steady) }
          done(answer.failure)
        }
      }, then: completion)
  }
}
