/// Writes one snapshot. It counts from its last piece on, which therefore waits until everything in it is committed,
/// and until the place is known to be still this run's.
final class SnapshotWriter {
  private let place: KnownBackupStore
  private let session: BackupSession
  /// Released as early as possible, since the node keeps old values for it.
  private var snapshot: (any BackupSnapshot)?
  private var object: BackupObject
  private let completion: BackupCalls.Completion<BackupObject?>

  /// Begins at once. The result is nil if the run has ended meanwhile.
  init(
    _ snapshot: any BackupSnapshot, _ place: KnownBackupStore, _ session: BackupSession,
    then completion: @escaping BackupCalls.Completion<BackupObject?>
  ) {
    self.snapshot = snapshot
    self.place = place
    self.session = session
    self.completion = completion
    let mark: LogMark = snapshot.mark
    object = BackupObject(session.run, .part, offsets: (mark.offset, mark.offset), times: (mark.time, mark.time))
    writePart()
  }

  /// Frees the old values at once. The completion follows when the present upload has ended.
  func releaseSnapshot() { snapshot = nil }

  private func writePart() {
    guard session.isActive else { return completion(.success(nil)) }
    guard let snapshot else {
      return completion(
        .failure(BackupError("there is too little memory to keep a snapshot while it is uploaded: add memory")))
    }
    place.calls.compute { [object] () throws(BackupError) -> [UInt8] in
      snapshot.nextPiece().map(object.pack) ?? []
    } then: { [self] answer in
      guard case .success(let packed) = answer, session.isActive else { return completion(answer.map { _ in nil }) }
      guard !packed.isEmpty else {
        self.snapshot = nil
        return confirm()
      }
      place.write(object, packed: packed) { [self] error in
        if let error { return completion(.failure(error)) }
        object.part += 1
        writePart()
      }
    }
  }

  private func confirm() {
    guard session.isActive else { return completion(.success(nil)) }
    guard session.turn.committed >= object.start else { return place.calls.after(10) { [self] in confirm() } }
    place.survey { [self] answer in
      guard case .success(let catalog) = answer else { return completion(answer.map { _ in nil }) }
      session.confirm(catalog, at: place.calls.steady)
      guard session.isActive else { return completion(.success(nil)) }
      object.kind = .snapshot
      guard object.pieces.dropLast().allSatisfy({ catalog.objects[$0] != nil }) else {
        return completion(.failure(BackupError("a part of its new snapshot has disappeared", .gap)))
      }
      place.write(object, LogSegment(origin: session.turn.origin, marks: [], bytes: [])) { [self] error in
        completion(error.map { .failure($0) } ?? .success(object))
      }
    }
  }
}
