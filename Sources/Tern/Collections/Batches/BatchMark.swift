/// How far a change has come. A migration stores it in the transaction of each batch, so the two never disagree.
struct BatchMark: Codable, Sendable {
  /// `update ticket`. A name belongs to one operation.
  let operation: String
  /// The number of records that were written or removed.
  var completed: Int = 0
  var total: Int?
  /// The `BatchItem.position` of the last item that is done; empty before the first.
  var position: [UInt8] = []
  /// The collection's greatest id when a query's change began. Without this bound, steady inserts could keep it from
  /// ending.
  var lastID: [UInt8]?
  var isFinished: Bool = false

  var progress: RecordProgress { RecordProgress(completed: completed, total: total) }
  var finished: BatchMark { BatchMark(operation: operation, completed: completed, total: completed, isFinished: true) }
}

/// The key with the `BatchMark` of a named migration.
struct MigrationKey: Sendable {
  let name: String
  let operation: String

  /// No release evicts keys with the prefix of `OnceRecord`.
  var key: Bytes { Bytes("__tern:once:migration:" + name) }

  func read(in db: borrowing Reader) throws -> Bytes? { try db.get(key, as: Bytes.self) }

  /// Returns the stored bytes.
  @discardableResult
  func write(_ mark: BatchMark, in db: borrowing Writer) throws -> Bytes {
    let json = Bytes(try RecordJSON.encode(mark))
    try db.set(key, json)
    return json
  }

  func decode(_ json: Bytes) throws(TernError) -> BatchMark {
    guard let mark: BatchMark = json.array.withUnsafeBytes({ try? RecordJSON.decode(BatchMark.self, from: $0) }),
      (0..<Int.max / 2).contains(mark.completed)
    else { throw TernError(.notConvertible, "'\(key)' does not hold the progress of a migration") }
    guard mark.operation == operation else {
      throw TernError(
        .configuration,
        "the migration '\(name)' was used for '\(mark.operation)': give '\(operation)' a name of its own")
    }
    return mark
  }
}
