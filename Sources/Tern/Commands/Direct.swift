internal import TernEngine

/// A value in the keyspace, valid only while it is being read.
@usableFromInline
enum StoredValue {
  case bytes(UnsafeRawBufferPointer)
  case integer(Int64)

  init(_ element: ListpackElement) {
    switch element {
    case .bytes(let bytes): self = .bytes(bytes)
    case .integer(let integer): self = .integer(integer)
    }
  }

  /// Nil if the bytes cannot be read as `Value`.
  @inlinable
  func converted<Value: KeyspaceValue>(to type: Value.Type) -> Value? {
    switch self {
    case .bytes(let bytes): return Value(keyspaceBytes: bytes)
    case .integer(let integer):
      // Reading a number as a number creates no text.
      if Value.self == Int.self { return unsafeBitCast(Int(integer), to: Value.self) }
      if Value.self == Int64.self { return unsafeBitCast(integer, to: Value.self) }
      var value: Value?
      StoredValue.withDecimal(integer) { value = Value(keyspaceBytes: $0) }
      return value
    }
  }

  @inlinable
  func withBytes(_ body: (UnsafeRawBufferPointer) -> Void) {
    switch self {
    case .bytes(let bytes): body(bytes)
    case .integer(let integer): StoredValue.withDecimal(integer, body)
    }
  }

  @usableFromInline
  static func withDecimal(_ integer: Int64, _ body: (UnsafeRawBufferPointer) -> Void) {
    ListpackElement.integer(integer).withBytes(body)
  }
}

/// The outcome of looking up a value.
@usableFromInline
enum Search {
  case nothing
  case found
  case notConvertible

  init(_ isConverted: Bool) { self = isConverted ? .found : .notConvertible }

  /// Passes a string, if there is one, to `take`, which returns whether it could convert it.
  @inline(__always)
  init(_ string: StringView?, _ take: (StoredValue) -> Bool) {
    switch string {
    case .bytes(let bytes): self.init(take(.bytes(bytes)))
    case .integer(let integer): self.init(take(.integer(integer)))
    case nil: self = .nothing
    }
  }

  @inline(__always)
  init(_ element: ListpackElement?, _ take: (StoredValue) -> Bool) {
    self = element.map { Search(take(StoredValue($0))) } ?? .nothing
  }

  /// The value that `search` finds at `key`; nil if there is none.
  ///
  /// - Parameter search: gets the key and a function that takes the value. The function returns whether it could
  ///   convert the value.
  /// - Throws: ``TernError/Code/notConvertible``, and errors of `search`.
  @inlinable @inline(__always)
  static func value<Value: KeyspaceValue>(
    at key: some KeyspaceBytes, _ search: (UnsafeRawBufferPointer, (StoredValue) -> Bool) throws(TernError) -> Search
  ) throws(TernError) -> Value? {
    var value: Value?
    let found = try key.withKeyspaceBytes { (name) throws(TernError) in
      try search(name) {
        value = $0.converted(to: Value.self)
        return value != nil
      }
    }
    if case .notConvertible = found { throw notConvertible(Bytes(key), "\(Value.self)") }
    return value
  }

  @usableFromInline
  static func notConvertible(_ key: Bytes, _ type: String) -> TernError {
    TernError(.notConvertible, "the value at '\(key)' cannot be read as \(type)")
  }
}

/// Elements side by side in one array of bytes, for operations on several.
@usableFromInline
struct PackedElements {
  @usableFromInline var bytes: [UInt8] = []
  @usableFromInline var ends: [Int] = []

  @inlinable
  init(_ elements: [some KeyspaceBytes]) {
    ends.reserveCapacity(elements.count)
    for element in elements {
      element.withKeyspaceBytes { bytes.append(contentsOf: $0) }
      ends.append(bytes.count)
    }
  }

  /// - Parameter name: the command whose error to throw if there are no elements.
  func use<R>(
    _ name: String, _ body: (_ count: Int, _ element: (Int) -> UnsafeRawBufferPointer) throws(CommandError) -> R
  ) throws(CommandError) -> R {
    guard !ends.isEmpty else { throw .wrongArity(name) }
    let result = bytes.withUnsafeBytes { all -> Result<R, CommandError> in
      do throws(CommandError) {
        return .success(
          try body(ends.count) { i in UnsafeRawBufferPointer(rebasing: all[(i == 0 ? 0 : ends[i - 1])..<ends[i]]) })
      } catch {
        return .failure(error)
      }
    }
    return try result.get()
  }
}

/// The most used operations, on plain bytes and without encoding a command. ``Reader``, ``Writer`` and ``Node`` share
/// them. None is generic: their generic callers are compiled in the user's program (`@inlinable`), and call these.
@usableFromInline
struct DirectAccess {
  let database: TernEngine.Database
  /// Notes all keys; nil if the program does not check their slots. Counting references would cost more than a small
  /// value.
  private let unmanagedTracker: Unmanaged<KeyTracker>?
  var tracker: KeyTracker? { unmanagedTracker?.takeUnretainedValue() }

  init(_ database: TernEngine.Database, tracker: KeyTracker? = nil) {
    self.database = database
    unmanagedTracker = tracker.map { .passUnretained($0) }
  }

  @inline(__always)
  private func note(_ key: UnsafeRawBufferPointer) { if unmanagedTracker != nil { tellTracker(key) } }

  @inline(never)
  private func tellTracker(_ key: UnsafeRawBufferPointer) {
    unmanagedTracker?._withUnsafeGuaranteedRef { $0.note(key) }
  }

  /// For a key whose value decides about the result: see `KeyTracker.require`.
  @inline(__always)
  private func require(_ key: UnsafeRawBufferPointer) throws(TernError) {
    if unmanagedTracker != nil { try askTracker(key) }
  }

  @inline(never)
  private func askTracker(_ key: UnsafeRawBufferPointer) throws(TernError) { try tracker?.require(key) }

  /// For a key whose former value no longer shows.
  @inline(__always)
  private func noteOverwritten(_ key: UnsafeRawBufferPointer) {
    if unmanagedTracker != nil { tellTracker(overwritten: key) }
  }

  @inline(never)
  private func tellTracker(overwritten key: UnsafeRawBufferPointer) {
    tracker?.note(key)
    tracker?.noteOverwritten(key)
  }

  @inline(__always)
  private func run<Value>(_ body: () throws(CommandError) -> Value) throws(TernError) -> Value {
    do throws(CommandError) { return try body() } catch { throw TernError(error) }
  }

  // MARK: reading

  /// - Parameter take: returns whether it could convert the value.
  @usableFromInline
  func get(_ key: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search {
    try require(key)
    return try run { () throws(CommandError) in Search(try database.string(at: key), take) }
  }

  @usableFromInline
  func hget(_ key: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool)
    throws(TernError) -> Search
  {
    try require(key)
    return try run { () throws(CommandError) in Search(try database.hashField(key, field), take) }
  }

  @usableFromInline
  func zscore(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Double? {
    try require(key)
    return try run { () throws(CommandError) in try database.score(key, member) }
  }

  @usableFromInline
  func contains(_ key: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(TernError) -> Bool {
    try require(key)
    return try run { () throws(CommandError) in try database.isMember(key, member) }
  }

  @usableFromInline
  func exists(_ key: UnsafeRawBufferPointer) -> Bool {
    note(key)
    return database.examine(database.key(key)) != nil
  }

  @usableFromInline
  func lifetime(_ key: UnsafeRawBufferPointer) -> Lifetime? {
    note(key)
    return switch database.expiry(database.key(key)) {
    case .noKey: nil
    case .never: .unlimited
    case .at(let time): .limited(.milliseconds(max(0, time - database.now)))
    }
  }

  // MARK: writing

  @usableFromInline
  func set(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ lifetime: Duration?) throws(TernError) {
    guard let lifetime else {
      noteOverwritten(key)
      return try run { () throws(CommandError) in try database.set(key, value, expiry: nil) }
    }
    let milliseconds = lifetime.wholeMilliseconds
    let (time, overflow) = database.now.addingReportingOverflow(milliseconds)
    guard milliseconds > 0, !overflow else { throw TernError(.other, "a lifetime of \(lifetime) is out of range") }
    noteOverwritten(key)
    try run { () throws(CommandError) in try database.set(key, value, expiry: time) }
  }

  /// As `set`, but the key keeps its lifetime.
  func replace(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(TernError) {
    try require(key)
    return try run { () throws(CommandError) in try database.setKeepingExpiry(key, value) }
  }

  @usableFromInline
  func increment(_ key: UnsafeRawBufferPointer, _ amount: Int) throws(TernError) -> Int {
    try require(key)
    return try run { () throws(CommandError) in Int(try database.increment(key, by: Int64(amount))) }
  }

  @usableFromInline
  func append(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(TernError) -> Int {
    try require(key)
    return try run { () throws(CommandError) in
      try database.checkSize(key, value)
      return try database.append(database.key(key), value)
    }
  }

  @usableFromInline
  func hset(
    _ key: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
  ) throws(TernError) -> Bool {
    try require(key)
    return try run { () throws(CommandError) in try database.setHashField(key, field, value) > 0 }
  }

  @usableFromInline
  func zadd(_ key: UnsafeRawBufferPointer, _ score: Double, _ member: UnsafeRawBufferPointer) throws(TernError) -> Bool
  {
    try require(key)
    return try run { () throws(CommandError) in try database.setScore(key, member, score).added > 0 }
  }

  @usableFromInline
  func sadd(_ key: UnsafeRawBufferPointer, _ members: PackedElements) throws(TernError) -> Int {
    try require(key)
    return try run { () throws(CommandError) in
      try members.use("sadd") { (count, member) throws(CommandError) in
        for index in 0..<count { try database.checkSize(key, member(index)) }
        return try database.addToSet(database.key(key), count, member)
      }
    }
  }

  @usableFromInline
  func lpush(_ key: UnsafeRawBufferPointer, _ elements: PackedElements) throws(TernError) -> Int {
    try push("lpush", key, .left, elements)
  }

  @usableFromInline
  func rpush(_ key: UnsafeRawBufferPointer, _ elements: PackedElements) throws(TernError) -> Int {
    try push("rpush", key, .right, elements)
  }

  private func push(
    _ name: String, _ key: UnsafeRawBufferPointer, _ end: ListEnd, _ elements: PackedElements
  ) throws(TernError) -> Int {
    try require(key)
    return try run { () throws(CommandError) in
      try elements.use(name) { (count, element) throws(CommandError) in
        for index in 0..<count { try database.checkSize(key, element(index)) }
        return try database.push(database.key(key), at: end, count: count, element)
      }
    }
  }

  @usableFromInline
  func popFirst(_ key: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search {
    try pop(key, .left, take)
  }

  @usableFromInline
  func popLast(_ key: UnsafeRawBufferPointer, _ take: (StoredValue) -> Bool) throws(TernError) -> Search {
    try pop(key, .right, take)
  }

  private func pop(_ key: UnsafeRawBufferPointer, _ end: ListEnd, _ take: (StoredValue) -> Bool) throws(TernError)
    -> Search
  {
    try require(key)
    return try run { () throws(CommandError) in
      // An element that cannot be converted must stay in the list, so it is checked before it is removed.
      let view = database.key(key)
      guard let list = try database.list(view), let element = list.element(at: end == .left ? 0 : list.count - 1) else {
        return .nothing
      }
      guard take(StoredValue(element)) else { return .notConvertible }
      _ = try database.pop(view, from: end, count: 1, isPlain: true, { _ in }, { _ in })
      return .found
    }
  }

  @usableFromInline
  func delete(_ key: UnsafeRawBufferPointer) -> Bool {
    noteOverwritten(key)
    return database.remove(database.key(key))
  }

  @usableFromInline
  func expire(_ key: UnsafeRawBufferPointer, _ lifetime: Duration) -> Bool {
    note(key)
    let (time, overflow) = database.now.addingReportingOverflow(lifetime.wholeMilliseconds)
    return database.setExpiry(database.key(key), at: overflow ? .max >> 1 : time)
  }

  @usableFromInline
  func persist(_ key: UnsafeRawBufferPointer) -> Bool {
    note(key)
    return database.removeExpiry(database.key(key))
  }
}

extension Duration {
  /// Rounded down, and clamped to what fits.
  var wholeMilliseconds: Int64 {
    let (seconds, attoseconds) = components
    let (milliseconds, overflow) = seconds.multipliedReportingOverflow(by: 1000)
    let (sum, isOver) = milliseconds.addingReportingOverflow(attoseconds / 1_000_000_000_000_000)
    if overflow || isOver { return seconds > 0 ? .max : .min }
    return sum
  }
}
