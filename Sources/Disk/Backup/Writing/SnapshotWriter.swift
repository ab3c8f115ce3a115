/// Uploads one snapshot of the node's data as a series of objects.
///
/// The data parts are uploaded first. A restore ignores them until a last piece marks the snapshot as complete. That
/// piece is uploaded only after every write in the snapshot is committed, and after a fresh listing has shown that this
/// node still owns the backup. Only the thread that steps the `BackupMachine` uses this class.
final class SnapshotWriter {
  private let store: KnownBackupStore
  private let session: BackupSession
  /// The data that are being uploaded. The reference is cleared as early as possible, because the node has to retain
  /// overwritten values for as long as the snapshot exists.
  private var snapshot: (any BackupSnapshot)?
  /// The piece that is uploaded next.
  private var object: BackupObject
  private let completion: BackupCalls.Completion<BackupObject?>

  /// Starts the upload immediately. `completion` receives the snapshot's last piece, or nil if the node stopped writing
  /// the backup before the snapshot was complete.
  init(
    _ snapshot: any BackupSnapshot, store: KnownBackupStore, session: BackupSession,
    then completion: @escaping BackupCalls.Completion<BackupObject?>
  ) {
    self.snapshot = snapshot
    self.store = store
    self.session = session
    self.completion = completion
    let mark: LogMark = snapshot.mark
    object = BackupObject(session.run, kind: .part, offsets: (mark.offset, mark.offset), times: (mark.time, mark.time))
    writePart()
  }

  /// Drops the snapshot immediately, so that the node can free the values that it retains for the snapshot. This aborts
  /// an unfinished snapshot, but the completion handler only runs after the upload in flight has ended.
  func releaseSnapshot() { snapshot = nil }

  private func writePart() {
    guard session.isActive else { return completion(.success(nil)) }
    guard let snapshot else {
      return completion(
        .failure(BackupError("there is too little memory to keep a snapshot while it is uploaded: add memory")))
    }
    store.calls.compute { [object] () throws(BackupError) -> [UInt8] in
      snapshot.nextPiece().map(object.pack) ?? []
    } then: { [self] answer in
      guard case .success(let packed) = answer, session.isActive else { return completion(answer.map { _ in nil }) }
      guard !packed.isEmpty else {
        self.snapshot = nil
        return writeLastPiece()
      }
      store.write(object, packed: packed) { [self] error in
        if let error { return completion(.failure(error)) }
        object.part += 1
        writePart()
      }
    }
  }

  private func writeLastPiece() {
    guard session.isActive else { return completion(.success(nil)) }
    guard session.leadership.committed >= object.start else {
      return store.calls.after(10) { [self] in writeLastPiece() }
    }
    store.survey { [self] answer in
      guard case .success(let catalog) = answer else { return completion(answer.map { _ in nil }) }
      session.confirmOwnership(in: catalog, at: store.calls.steady)
      guard session.isActive else { return completion(.success(nil)) }
      object.kind = .snapshot
      guard object.pieces.dropLast().allSatisfy({ catalog.objects[$0] != nil }) else {
        return completion(.failure(BackupError("a part of its new snapshot has disappeared", kind: .gap)))
      }
      let contents: LogSegment = LogSegment(origin: session.leadership.origin, marks: [], bytes: [])
      store.write(object, segment: contents) { [self] error in
        completion(error.map { .failure($0) } ?? .success(object))
      }
    }
  }
}
