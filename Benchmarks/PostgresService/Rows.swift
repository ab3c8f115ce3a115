import CLibPQ
import Foundation

/// The result of a statement, in PostgreSQL's binary format.
final class Rows {
  fileprivate let handle: OpaquePointer

  init(owning handle: OpaquePointer) { self.handle = handle }
  deinit { PQclear(handle) }

  var isSuccess: Bool { PQresultStatus(handle) == PGRES_TUPLES_OK || PQresultStatus(handle) == PGRES_COMMAND_OK }
  var first: Row? { PQntuples(handle) > 0 ? Row(rows: self, number: 0) : nil }

  func map<Value>(_ transform: (Row) throws -> Value) rethrows -> [Value] {
    try (0..<PQntuples(handle)).map { try transform(Row(rows: self, number: $0)) }
  }
}

/// Decodes columns by position. A NULL is an error.
struct Row {
  fileprivate let rows: Rows, number: Int32

  /// A `bigint`.
  func integer(_ column: Int32) throws -> Int { try read(column) { try $0.integer(Int64.self) } }
  /// A `text` or an enum.
  func text(_ column: Int32) throws -> String { try read(column) { String(decoding: $0.bytes, as: UTF8.self) } }
  /// A `timestamptz`, which counts microseconds from 1 January 2000.
  func date(_ column: Int32) throws -> Date {
    Date(timeIntervalSince1970: 946_684_800 + Double(try integer(column)) / 1e6)
  }

  /// A `text[]` of one dimension. Its header has the number of dimensions, flags, the element type, the length and the
  /// lower bound.
  func texts(_ column: Int32) throws -> [String] {
    try read(column) { field in
      guard try field.integer(Int32.self) > 0 else { return [] }
      _ = try field.take(8)
      let count: Int = try field.integer(UInt32.self)
      _ = try field.take(4)
      return try (0..<count).map { _ in String(decoding: try field.take(field.integer(UInt32.self)), as: UTF8.self) }
    }
  }

  private func read<Value>(_ column: Int32, _ decode: (inout Field) throws -> Value) throws -> Value {
    defer { withExtendedLifetime(rows) {} }
    guard PQgetisnull(rows.handle, number, column) == 0 else { throw Failure(reason: "column \(column) has no value") }
    let count: Int = Int(PQgetlength(rows.handle, number, column))
    var field = Field(bytes: UnsafeRawBufferPointer(start: PQgetvalue(rows.handle, number, column), count: count))
    return try decode(&field)
  }
}

/// The unread bytes of a value.
private struct Field {
  var bytes: UnsafeRawBufferPointer

  mutating func take(_ count: Int) throws -> UnsafeRawBufferPointer {
    guard count <= bytes.count else { throw Failure(reason: "a value is too short for its type") }
    defer { bytes = UnsafeRawBufferPointer(rebasing: bytes[count...]) }
    return UnsafeRawBufferPointer(rebasing: bytes[..<count])
  }

  mutating func integer<Value: FixedWidthInteger & BitwiseCopyable>(_ type: Value.Type) throws -> Int {
    Int(Value(bigEndian: try take(MemoryLayout<Value>.size).loadUnaligned(as: type)))
  }
}
