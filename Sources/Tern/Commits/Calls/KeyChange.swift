internal import TernEngine

/// A conditional write of one string key, such as a record. Unlike a closure, it can usually be turned into a
/// `CommitEntry` directly, without first running on this instance's data (a rehearsal).
struct KeyChange {
  enum Action {
    /// Writes nothing, so the leader only checks the condition.
    case nothing
    case delete
    /// Stores the value. With the condition `equal`, the key keeps its expiry time.
    case set(Bytes)
  }

  enum Condition {
    case any
    /// The key must not exist. If it does, nothing is written and the call returns false.
    case new
    /// The key must hold this value, or be absent if the value is nil. Otherwise the call makes another attempt.
    case equal(Bytes?)
  }

  let key: Bytes
  var action: Action
  var condition: Condition = .any
  /// The key's time to live in milliseconds, or 0 if it does not expire.
  var milliseconds: Int64 = 0
  /// The keys of the records that the new value refers to. The write only applies if they all exist, and have no
  /// lifetime.
  var references: [Bytes] = []
  /// A further condition: another key that must hold the given value, or be absent if the value is nil.
  var dependency: (key: Bytes, value: Bytes?)?
  /// The unique indexes that the leader must enforce, in the format of `RecordSchema.uniqueIndexes`.
  var uniqueIndexes: String = ""
  /// The record ids that the write uses, which their counter must not hand out again.
  var ids: [IDUse] = []
  /// Checks the record's rules, such as unique indexes and references, on this instance's data. It only runs when the
  /// change is run as a closure: if the leader cannot make the checks, or to explain a missing reference.
  var check: ((borrowing Writer) throws -> Void)?
  /// Whether the value is a record that its type has encoded.
  var isRecord: Bool = false
  /// For an upsert: returns the new value with the fields of the old one that the type does not know. It only runs when
  /// the change is run as a closure, which the leader asks for if a field would be lost.
  var merge: ((_ old: Bytes, _ new: Bytes) throws -> Bytes)?
  /// Whether the change must run as a closure, because `check` enforces rules that the leader does not know.
  var needsRehearsal: Bool = false

  /// The action as a RESP-encoded SET or DEL. It is empty if the action writes nothing.
  private var command: [UInt8] {
    guard case .set(let value) = action else {
      return if case .delete = action { RESPCommand.encode([Array("DEL".utf8), key.array]) } else { [] }
    }
    let option: StaticString =
      switch condition {
      case .any: ""
      case .new: "$2\r\nNX\r\n"
      case .equal: "$7\r\nKEEPTTL\r\n"
      }
    // The buffer is filled directly, because appending to an array would cost as much as encoding a short record.
    return [UInt8](unsafeUninitializedCapacity: key.count + value.count + 128) { room, count in
      guard let start: UnsafeMutablePointer<UInt8> = room.baseAddress else { return }
      @inline(__always)
      func add(_ text: StaticString) {
        (start + count).initialize(from: text.utf8Start, count: text.utf8CodeUnitCount)
        count += text.utf8CodeUnitCount
      }
      func add(bulk word: [UInt8]) {
        add("$")
        count += Decimal.write(Int64(word.count), to: start + count)
        add("\r\n")
        (start + count).initialize(from: word, count: word.count)
        count += word.count
        add("\r\n")
      }
      add("*")
      let wordCount: Int64 = 3 + (option.utf8CodeUnitCount > 0 ? 1 : 0) + (milliseconds > 0 ? 2 : 0)
      count += Decimal.write(wordCount, to: start + count)
      add("\r\n$3\r\nSET\r\n")
      add(bulk: key.array)
      add(bulk: value.array)
      add(option)
      guard milliseconds > 0 else { return }
      add("$2\r\nPX\r\n")
      add(bulk: Bytes(milliseconds).array)
    }
  }

  /// A new entry that asks the leader to check the conditions and apply the change.
  var entry: CommitEntry {
    let entry = CommitEntry(.effects(command))
    if case .equal(let old) = condition, !TransactionPlants.has(.ignoresOldValues) {
      entry.footprint.keys = [(key, old.map { .string($0, expiry: nil) } ?? .absent)]
    }
    for reference in references { entry.footprint.keys.append((reference, .present)) }
    if let (key, value) = dependency {
      entry.footprint.keys.append((key, value.map { .string($0, expiry: nil) } ?? .absent))
    }
    entry.uniqueIndexes = uniqueIndexes
    entry.ids = ids
    guard case .equal = condition else { return entry }
    if case .set(let value) = action { entry.newValue = value }
    if case .delete = action { entry.newValue = .some(nil) }
    return entry
  }

  /// Applies the change inside a transaction closure, instead of sending `entry`. Returns false if the condition is
  /// `new` and the key already exists.
  func apply(in db: borrowing Writer) throws -> Bool {
    switch condition {
    case .any: break
    case .new: if db.exists(key) { return false }
    case .equal(let old):
      // The error code `loading` makes the call pause and then start a new attempt, instead of failing.
      guard try db.get(key, as: Bytes.self) == old else { throw TernError(.loading, "others wrote '\(key)'") }
    }
    try check?(db)
    switch (action, condition) {
    case (.nothing, _): break
    case (.delete, _): db.delete(key)
    case (.set(let value), .equal): try isRecord ? db.replaceRecord(value, at: key) : db.replace(key, value)
    case (.set(var value), _):
      let lifetime: Duration? = milliseconds > 0 ? .milliseconds(milliseconds) : nil
      if let merge, let old: Bytes = try? db.get(key, as: Bytes.self) { value = try merge(old, value) }
      try isRecord ? db.storeRecord(value, at: key, expiresIn: lifetime) : db.set(key, value, expiresIn: lifetime)
    }
    for use in ids { db.markUsed(use) }
    return true
  }
}
