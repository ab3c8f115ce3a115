/// A store, and what this process has learnt about it. A listing alone is not enough: it may be late, and it shows cut
/// uploads.
package final class KnownBackupStore {
  /// What an intact object other than a part says about its writer.
  struct Proof {
    let origin: BackupOrigin
    /// The last bytes of its log, if it has been read.
    var tail: [UInt8] = []
  }

  package let calls: BackupCalls
  /// This process's writes, with their sizes, and its removals.
  private var recent: [String: (size: Int?, at: Int64)] = [:]
  /// How often a write has found the place replaced.
  private var moves: Int = 0
  private(set) var proofs: [BackupObject: Proof] = [:]
  private var damaged: [BackupObject: Int] = [:]
  /// An object that must still be there when the next one is written.
  var anchor: String?
  /// This process has written or listed a snapshot here, and has not missed it since.
  var hasHadSnapshot: Bool = false
  private var serial: Int64 = 0

  /// How late a listing may be.
  private static let listingDelay: Int64 = 20_000

  package init(_ calls: BackupCalls) { self.calls = calls }

  /// Lists the store, and reads the `ends` of its timelines.
  ///
  /// - Parameter listsPeriods: also reads the `unprovenMerges`, so that no period rests on a cut upload
  package func survey(listsPeriods: Bool = false, then completion: @escaping BackupCalls.Completion<BackupCatalog>) {
    let askedAt: Int64 = calls.steady
    let movesBefore: Int = moves
    calls.ask(.list, bytes: 1_500_000) { [self] (answer: Result<[String: Int], BackupError>) in
      switch answer {
      case .failure(let error): completion(.failure(error))
      case .success(var listing):
        recent = recent.filter { $0.value.at > askedAt - 6 * Self.listingDelay }
        for (name, change) in recent where change.at > askedAt - Self.listingDelay {
          listing[name] = change.size.map { listing[name] ?? $0 }
        }
        proofs = proofs.filter { listing[$0.key.name] != nil }
        // If the place has been replaced meanwhile, the listing has objects of the former one.
        examine(listing, listsPeriods) { [self] in
          if moves == movesBefore { completion($0) } else { survey(listsPeriods: listsPeriods, then: completion) }
        }
      }
    }
  }

  private func examine(
    _ listing: [String: Int], _ listsPeriods: Bool, then completion: @escaping BackupCalls.Completion<BackupCatalog>
  ) {
    let catalog: BackupCatalog = BackupCatalog(listing, damaged: damaged)
    let suspects: [BackupObject] = catalog.timelines.flatMap(\.ends) + (listsPeriods ? catalog.unprovenMerges : [])
    let doubtful: Set<BackupObject> = Set(suspects.filter { proofs[$0] == nil })
    guard !doubtful.isEmpty else { return completion(.success(catalog)) }
    calls.forEach(doubtful.sorted { $0.name < $1.name }) { [self] object, done in
      prove(object, in: catalog) { done($0.failure?.kind == .damage ? nil : $0.failure) }
    } then: { [self] error in
      if let error { completion(.failure(error)) } else { examine(listing, listsPeriods, then: completion) }
    }
  }

  func read(
    _ object: BackupObject, in catalog: BackupCatalog, then completion: @escaping BackupCalls.Completion<[UInt8]>
  ) {
    let size: Int = catalog.objects[object] ?? 0
    calls.ask(.read(object.name), bytes: size) { (answer: Result<[UInt8], BackupError>) in
      // rclone takes an S3 object that it may not get for an empty folder, and succeeds.
      guard size > 0, (try? answer.get())?.isEmpty == true else { return completion(answer) }
      completion(
        .failure(
          BackupError("the store lists \(object.name), but does not return it: check the right to get objects", .store))
      )
    }
  }

  /// Reads a segment, and remembers whether it is intact.
  func prove(
    _ object: BackupObject, in catalog: BackupCatalog, then completion: @escaping BackupCalls.Completion<LogSegment>
  ) {
    read(object, in: catalog) { [self] answer in
      do throws(BackupError) {
        let segment: LogSegment = try LogSegment(object, stored: try answer.get())
        proofs[object] = Proof(origin: segment.origin, tail: object.isLog ? Array(segment.bytes.suffix(256)) : [])
        completion(.success(segment))
      } catch {
        if error.kind == .damage { noteDamage(object, in: catalog) }
        completion(.failure(error))
      }
    }
  }

  /// Reads the parts of a snapshot, and remembers those that are damaged.
  func proveParts(
    of snapshot: BackupObject, in catalog: BackupCatalog, then completion: @escaping (BackupError?) -> Void
  ) {
    calls.forEach(
      snapshot.pieces.dropLast(), width: 2,
      { [self] part, done in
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
    damaged[object] = catalog.objects[object]
    proofs[object] = nil
  }

  /// A `part` for a segment that no other upload has had.
  func newPart(_ form: BackupObject.Form) -> Int64 {
    serial += 1
    return 4 * serial + form.rawValue
  }

  func write(_ object: BackupObject, _ segment: LogSegment, then completion: @escaping (BackupError?) -> Void) {
    write(object, packed: object.pack(segment.contents)) { [self, origin = segment.origin] error in
      if error == nil { proofs[object] = Proof(origin: origin) }
      completion(error)
    }
  }

  func write(_ object: BackupObject, packed: [UInt8], then completion: @escaping (BackupError?) -> Void) {
    calls.ask(.write(object.name, packed, beside: anchor), bytes: packed.count) {
      [self, size = packed.count] (answer: Result<Void, BackupError>) in
      if answer.failure == nil { recent[object.name] = (size, calls.steady) }
      if answer.failure?.kind == .moved {
        recent = [:]
        moves += 1
      }
      completion(answer.failure)
    }
  }

  func remove(_ names: [String], then completion: @escaping (BackupError?) -> Void) {
    calls.forEach(
      names,
      { [self] name, done in
        if anchor == name { anchor = nil }
        calls.ask(.remove(name)) { [self] (answer: Result<Void, BackupError>) in
          if answer.failure == nil { recent[name] = (nil, calls.steady) }
          done(answer.failure)
        }
      }, then: completion)
  }
}
