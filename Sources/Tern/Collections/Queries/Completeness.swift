internal import TernEngine
internal import TernIndex
internal import TernNode

/// An answer about records is complete, or it is an error.
extension IndexView {
  /// Throws while the indexes are being built. The calls of a closure use `complete(for:)` instead.
  func complete() throws(TernError) -> IndexView {
    guard let progress else { return self }
    throw TernError(
      line: "\(NotLeading.indexing) the indexes of '\(set.layout.name)' are being built: \(progress) % are done")
  }

  /// Throws while the indexes are being built, and then discards the run of the closure that has `db`.
  func complete(for db: borrowing Reader) throws(TernError) -> IndexView {
    do throws(TernError) { return try complete() } catch { throw db.discardRun(for: error) }
  }

  /// Throws if a record is in no index.
  func checkReadable() throws(TernError) {
    guard let missed: Missed = missed(), !TransactionPlants.has(.skipsUnreadable) else { return }
    throw TernError(
      missed.error.code, "a query of '\(set.layout.name)' may lack '\(missed.key)', which \(missed.error.reason)")
  }

  /// Throws if a unique index has the values for another record, or may have.
  func checkUnique(_ json: Bytes, id: [UInt8]) throws {
    let view: IndexView = try complete()
    try id.withUnsafeBytes { id in
      let fields: FieldValues = try json.withKeyspaceBytes { try set.schema.fields(of: $0, id: id) }
      try require(view.uniqueness(of: try Postings(fields, id: id, expiry: nil, set.layout), id: id))
    }
  }

  func require(_ uniqueness: Uniqueness) throws {
    switch uniqueness {
    case .holds: return
    case .clash(let text): throw TernError(line: "DUPLICATE " + text)
    case .unknown(let missed):
      throw TernError(
        missed.error.code,
        "the unique indexes of '\(set.layout.name)' lack '\(missed.key)', which \(missed.error.reason)")
    }
  }
}

extension Engine {
  fileprivate var awaitsFirstSync: Bool { (delegate as? NodeCore)?.status.awaitsFirstSync == true }

  /// For a read that has found nothing: throws if that is because the node has no data yet.
  func checkFirstSync() throws(TernError) {
    if awaitsFirstSync { throw .awaitsFirstSync }
  }
}

extension Reader {
  borrowing func checkFirstSync() throws(TernError) {
    let awaitsFirstSync: Bool =
      if let trace { trace.snapshot?.published.pause?.awaitsFirstSync == true } else { database.engine.awaitsFirstSync }
    if awaitsFirstSync { throw discardRun(for: .awaitsFirstSync) }
  }
}

extension TernError {
  fileprivate static let awaitsFirstSync: TernError = TernError(
    line: "LOADING this instance has not received its cluster's records yet")
}
