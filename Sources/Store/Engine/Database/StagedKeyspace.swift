/// Databases that are loaded separately, and then replace those in use in one step. For full syncs, DEBUG RELOAD and
/// the start.
package final class StagedKeyspace {
  private let tables: UnsafeMutableBufferPointer<KeyTable>
  package unowned let engine: Engine
  private var isOver = false
  /// Builds a value that arrives in parts.
  package var builder: CollectionBuilder?
  /// The stored followers that belong to these keys.
  package var followers: [any KeyFollower] = []
  private var longString: LongStringBuilder?
  /// Some parts of a value have arrived, and others will follow.
  package var isWithinValue: Bool { builder != nil || longString != nil }

  init(_ engine: Engine) {
    self.engine = engine
    tables = .allocate(capacity: engine.databaseCount)
    for i in tables.indices { tables.initializeElement(at: i, to: KeyTable(heap: engine.heap, hash: engine.byteHash)) }
  }

  package enum Value {
    case bytes([UInt8])
    case integer(Int64)
  }

  /// A later entry with the same key replaces the earlier one. `access` is the state for LRU or LFU; nil means just
  /// used.
  package func insert(_ name: [UInt8], _ value: Value, expiry: Int64?, access: UInt32? = nil, into database: Int) {
    guard tables.indices.contains(database) else { return }
    let table = tables[database]
    name.withUnsafeBytes { bytes in
      let base = bytes.baseAddress ?? emptyBytes
      let key = KeyView(bytes: base, count: bytes.count, hash: table.hash(base, bytes.count))
      let position = table.locate(key.hash, key.bytes, key.count)
      let access = access ?? engine.hot.pointee.newAccess
      switch value {
      case .integer(let integer): table.setInteger(key, at: position, integer, expiry: expiry, access: access)
      case .bytes(let bytes):
        bytes.withUnsafeBytes { table.setString(key, at: position, $0, expiry: expiry, access: access) }
      }
    }
  }

  /// Inserts a built collection.
  package func insert(
    _ name: [UInt8], _ value: CollectionValue, expiry: Int64?, access: UInt32? = nil, into database: Int
  ) {
    guard tables.indices.contains(database) else {
      return engine.heap.discardCollection(value.type, value.layout, value.block)
    }
    let table = tables[database]
    name.withUnsafeBytes { bytes in
      let base = bytes.baseAddress ?? emptyBytes
      let key = KeyView(bytes: base, count: bytes.count, hash: table.hash(base, bytes.count))
      let position = table.locate(key.hash, key.bytes, key.count)
      table.putCollection(key, at: position, value, expiry: expiry, access: access ?? engine.hot.pointee.newAccess)
    }
  }

  /// Adds a part of a string of `total` bytes. After the last part, call `insertLongString`.
  package func appendLongString(_ part: UnsafeRawBufferPointer, total: Int) {
    if longString == nil { longString = LongStringBuilder(engine.heap, total: total) }
    longString?.append(part)
  }

  package func insertLongString(_ name: [UInt8], expiry: Int64?, access: UInt32? = nil, into database: Int) {
    guard let string = longString else { return }
    longString = nil
    guard let table = table(database) else { return string.discard() }
    name.withUnsafeBytes { bytes in
      let base = bytes.baseAddress ?? emptyBytes
      let key = KeyView(bytes: base, count: bytes.count, hash: table.hash(base, bytes.count))
      table.putLongString(
        key, at: table.locate(key.hash, key.bytes, key.count), string, expiry: expiry,
        access: access ?? engine.hot.pointee.newAccess)
    }
  }

  /// Ends the staging, and hands the tables over. Returns nil the second time.
  func takeTables() -> [KeyTable]? {
    guard !isOver else { return nil }
    isOver = true
    builder?.discard()
    builder = nil
    longString?.discard()
    longString = nil
    defer { tables.deallocate() }
    return Array(tables)
  }

  /// Reserves space in `database` for this number of keys, none of which exists yet, in steps. `position` starts at 0.
  /// Returns false after the last step.
  package func reserve(_ count: Int, in database: Int, _ position: inout UInt64) -> Bool {
    guard let table = table(database) else { return false }
    let depth = KeyTable.depth(for: count)
    // A small table grows fast enough.
    guard depth > 3 else { return false }
    let step = UInt64(1) << UInt64(64 - depth)
    for _ in 0..<64 {
      table.deepen(position, to: depth)
      let (next, overflow) = position.addingReportingOverflow(step)
      if overflow { return false }
      position = next
    }
    return true
  }

  package var count: Int { tables.reduce(0) { $0 + $1.count } }

  /// nil if there is no database with this number.
  @inline(__always)
  func table(_ database: Int) -> KeyTable? { tables.indices.contains(database) ? tables[database] : nil }
}

extension Session {
  package func discardPartialRequest() {
    partial = nil
    neededBytes = 0
  }
}
