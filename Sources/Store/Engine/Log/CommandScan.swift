internal import CTern

/// Splits encoded commands into their arguments without copying them, so a long value costs no more than a short one.
package struct CommandScan {
  /// Those of the last command. They point into the scanned bytes.
  package private(set) var arguments: [ArgumentView] = []

  package init() { arguments.reserveCapacity(8) }

  /// Reads the command at `start`, and returns its end; nil if it is incomplete or malformed.
  package mutating func read(_ bytes: UnsafeRawBufferPointer, at start: Int) -> Int? {
    arguments.removeAll(keepingCapacity: true)
    var next: Int = start
    guard let base: UnsafeRawPointer = bytes.baseAddress, let count: Int = Self.header("*", in: bytes, &next), count > 0
    else { return nil }
    for _ in 0..<count {
      guard let length: Int = Self.header("$", in: bytes, &next), length + 2 <= bytes.count - next else { return nil }
      arguments.append(ArgumentView(base + next, length))
      next += length + 2
    }
    return next
  }

  @inline(__always)
  private static func header(_ kind: Unicode.Scalar, in bytes: UnsafeRawBufferPointer, _ next: inout Int) -> Int? {
    guard next < bytes.count, UInt32(bytes[next]) == kind.value else { return nil }
    var number: Int = 0
    next += 1
    while next < bytes.count, case let digit = bytes[next] &- UInt8(ascii: "0"), digit < 10, number < 1 << 40 {
      number = number * 10 + Int(digit)
      next += 1
    }
    guard next + 2 <= bytes.count, bytes[next] == UInt8(ascii: "\r") else { return nil }
    next += 2
    return number
  }

  /// Visits the keys that the last command changes. Returns false if it writes without naming any, as FLUSHDB does.
  package func visitChangedKeys(_ table: CommandTable, _ visit: (UnsafeRawBufferPointer) -> Void) -> Bool {
    guard let name: ArgumentView = arguments.first, var record = table.find(declared: name.buffer) else { return false }
    if record.pointee.hasSubcommands, arguments.count > 1 {
      record = table.find(subcommand: arguments[1].bytes, arguments[1].count, of: record.pointee.id) ?? record
    }
    guard record.pointee.flags.contains(.write) else { return true }
    guard arguments.count >= abs(record.pointee.arity) else { return false }
    if let index: Int = record.pointee.onlyKey?.index ?? record.pointee.changedKey?.index(arguments.count) {
      visit(arguments[index].buffer)
      return true
    }
    let keys: [KeyReference] = KeyReference.find(record.pointee.spec, arguments, arguments.count)
    for key in keys where !key.flags.contains(.readOnly) { visit(arguments[key.index].buffer) }
    return !keys.isEmpty
  }
}

extension CommandScan {
  /// The offset after the next EXEC, or the end of the bytes. It does not parse them, so it may also stop within a
  /// value.
  package static func likelyTransactionEnd(in bytes: UnsafeRawBufferPointer, from start: Int) -> Int {
    var at: Int = start
    while let base: UnsafeRawPointer = bytes.baseAddress, at < bytes.count {
      at += tern_index_of_byte(base + at, UInt8(ascii: "X"), bytes.count - at) + 1
      if at + 4 <= bytes.count, bytes[at...].starts(with: "EC\r\n".utf8) { return at + 4 }
    }
    return bytes.count
  }
}
