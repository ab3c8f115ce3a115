internal import TernEngine

/// A change of one string key, such as a record. It becomes an entry without a rehearsal.
struct KeyChange {
  enum Action {
    /// Only the condition is checked.
    case nothing
    case delete
    /// With the condition `equal`, the key keeps its lifetime.
    case set(Bytes)
  }

  enum Condition {
    case any
    /// If the key exists, the call returns false.
    case new
    /// Otherwise the call makes another attempt.
    case equal(Bytes?)
  }

  let key: Bytes
  var action: Action
  var condition: Condition = .any
  /// The lifetime; 0 for none.
  var milliseconds: Int64 = 0
  /// Keys that must exist.
  var references: [Bytes] = []
  /// Another key that must have this value.
  var dependency: (key: Bytes, value: Bytes?)?
  var uniqueIndexes: String = ""
  var ids: [IDUse] = []
  /// Makes the same checks on this instance's data, for a leader that cannot, and to explain a missing reference.
  var check: ((borrowing Writer) throws -> Void)?
  /// `check` knows rules that the leader does not.
  var needsRehearsal: Bool = false

  /// Empty if there is none.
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
    // Appending to an array would take as long as encoding a short record.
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
      count += Decimal.write(3 + (option.utf8CodeUnitCount > 0 ? 1 : 0) + (milliseconds > 0 ? 2 : 0), to: start + count)
      add("\r\n$3\r\nSET\r\n")
      add(bulk: key.array)
      add(bulk: value.array)
      add(option)
      guard milliseconds > 0 else { return }
      add("$2\r\nPX\r\n")
      add(bulk: Bytes(milliseconds).array)
    }
  }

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

  /// The same as a closure. Returns false if the key of a new value exists.
  func apply(in db: borrowing Writer) throws -> Bool {
    switch condition {
    case .any: break
    case .new: if db.exists(key) { return false }
    case .equal(let old):
      // With this code, the call pauses and begins again.
      guard try db.get(key, as: Bytes.self) == old else { throw TernError(.loading, "others wrote '\(key)'") }
    }
    try check?(db)
    switch (action, condition) {
    case (.nothing, _): break
    case (.delete, _): db.delete(key)
    case (.set(let value), .equal): try db.replace(key, value)
    case (.set(let value), _): try db.set(key, value, expiresIn: milliseconds > 0 ? .milliseconds(milliseconds) : nil)
    }
    for use in ids { db.markUsed(use) }
    return true
  }
}
