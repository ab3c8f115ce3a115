/// A tree of blocks from a `ValueHeap` that is freed in steps.
package protocol HeapValue: Sendable {
  /// Discards about `steps` blocks, and the root last. It must not change any: a snapshot may still read them.
  ///
  /// - Parameter cursor: 0 at first. Set it to nil at the end
  /// - Returns: the number of steps taken
  static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int
}

/// A type of value that the engine does not know. With these functions, snapshots, rollback, expiry, eviction, COPY,
/// DUMP, files, replication, the mirror and the console work for it.
///
/// A value is a tree of blocks from a `ValueHeap`, with one root. Blocks refer only to blocks of the same value, and
/// contain no Swift references. A command copies a shared block before it changes it (`ValueHeap.editable`), so the
/// functions that only read are called on any thread, while a snapshot holds the value.
package protocol DataType: HeapValue {
  /// The reply of TYPE, and the name in files: nine of the characters `A-Z a-z 0-9 - _`.
  static var name: StaticString { get }
  /// The version of `items`, below 1024. Files with another one are refused.
  static var version: Int { get }
  /// A command that takes a key, and replies with names and values. The console shows them.
  static var summaryCommand: String { get }

  /// A copy that shares no block with the original.
  static func copy(_ root: ValueBlock, in heap: ValueHeap) -> ValueBlock
  /// The size of all blocks. It may be an estimate, and must not visit all of them.
  static func byteCount(_ root: ValueBlock) -> Int
  /// Returns the fields with which the value is saved in files. Digests are made of these fields, too, so equal values
  /// must give equal fields.
  static func items(_ root: ValueBlock) -> any IteratorProtocol<ValueItem>
  static func loader(in heap: ValueHeap) -> any ValueLoader
  /// The commands that create the value at a key that does not exist, each without the key, which follows the command's
  /// name.
  static func commands(_ root: ValueBlock, _ body: (_ name: StaticString, _ arguments: [[UInt8]]) -> Void)
}

extension DataType {
  package static var id: UInt64 { ModuleID.of("\(name)", version: version) }
}

/// A name and a version, as RDB files have them: nine characters of six bits each, then ten bits.
package enum ModuleID {
  private static let alphabet: [UInt8] = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)

  package static func of(_ name: String, version: Int) -> UInt64 {
    name.utf8.reduce(0) { $0 << 6 | UInt64(alphabet.firstIndex(of: $1) ?? 0) } << 10 | UInt64(version)
  }

  package static func name(_ id: UInt64) -> String {
    String(decoding: (0..<9).map { alphabet[Int(id >> UInt64(58 - 6 * $0) & 63)] }, as: UTF8.self)
  }
}

/// One field of a saved value. These are the kinds that Redis's modules write.
package enum ValueItem: Hashable, Sendable {
  case signed(Int64)
  case unsigned(UInt64)
  case float(Float)
  case double(Double)
  /// Pieces with this many bytes in all follow. They are short, so that a long string needs no buffer.
  case string(count: Int)
  case piece([UInt8])
}

/// Builds a value from items that may come from anywhere, and so are checked.
package protocol ValueLoader {
  /// Returns false if the item does not belong here.
  mutating func append(_ item: ValueItem) -> Bool
  /// The root; nil if items are missing, or contradict each other. Then nothing remains allocated.
  mutating func finish() -> ValueBlock?
  /// Frees everything. Call this instead of `finish`.
  mutating func discard()
}

extension Entry {
  /// nil for the types that are built in.
  package var moduleValue: (type: any DataType.Type, root: ValueBlock)? {
    type == .module ? (ValueHeap.type(of: valueBlock), valueBlock) : nil
  }

  /// The reply of TYPE.
  package var typeName: StaticString { moduleValue?.type.name ?? type.name }
}
