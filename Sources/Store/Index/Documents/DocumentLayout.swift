package import TernEngine

/// Reads the indexed fields of documents, which are the keys with one prefix.
package protocol DocumentSchema: AnyObject, Sendable {
  var layout: DocumentLayout { get }
  /// Appends the values of all of `layout.fields`, in their order, to empty `values`. Called under the node's lock,
  /// with any bytes.
  func readFields(of value: RawBytes, id: RawBytes, into values: inout FieldValues) throws(DocumentError)
  /// Why a client must not store this entry, even if this node can read it.
  func objection(toStoring entry: Entry, at access: DerivedAccess) -> String?
}

extension DocumentSchema {
  package func objection(toStoring entry: Entry, at access: DerivedAccess) -> String? { nil }

  package func fields(of value: RawBytes, id: RawBytes) throws(DocumentError) -> FieldValues {
    var values = FieldValues(capacity: layout.fields.count + 2)
    try readFields(of: value, id: id, into: &values)
    return values
  }
}

/// Why a value cannot be indexed. The text continues a sentence about the key: `is not JSON`.
package struct DocumentError: Error {
  package let reason: String
  package let cause: (any Error)?
  /// The value is not a document at all, so queries can safely leave it out.
  package let isForeign: Bool

  package init(_ reason: String, cause: (any Error)? = nil, isForeign: Bool = false) {
    self.reason = reason
    self.cause = cause
    self.isForeign = isForeign
  }
}

/// The keys of a set of documents, and their indexes.
package struct DocumentLayout: Sendable {
  package struct Field: Sendable {
    package let name: String
    /// It has any number of values. Each gets an index entry.
    package let isArray: Bool
    /// nil for a type of the program, which may have any encoding.
    let format: ValueFormat?

    package init(_ name: String, isArray: Bool, format: ValueFormat? = nil) {
      self.format = format
      self.name = name
      self.isArray = isArray
    }
  }

  package struct Index: Sendable {
    /// Positions in `fields`.
    package let fields: [Int]
    package let isUnique: Bool

    package init(_ fields: [Int], isUnique: Bool) {
      self.fields = fields
      self.isUnique = isUnique
    }
  }

  package static let indexesMax: Int = 64
  /// Longer values would be decoded for too long under the lock.
  package static let documentBytesMax: Int = 1 << 20
  /// An entry has this much of its values: see `Postings`.
  package static let entryBytesMax: Int = 1024
  /// For all entries of one document together.
  static let entriesBytesMax: Int = 16 << 10

  package let name: String
  package let prefix: [UInt8]
  package let ids: IDFormat
  package let fields: [Field]
  package let indexes: [Index]
  package let isEvictable: Bool

  package init(_ name: String, prefix: [UInt8], ids: IDFormat, fields: [Field], indexes: [Index], isEvictable: Bool) {
    (self.name, self.prefix, self.ids, self.fields, self.indexes) = (name, prefix, ids, fields, indexes)
    self.isEvictable = isEvictable
  }

  /// The number of the tree that has an index's entries. The ids are in tree 0.
  package static func tree(ofIndex number: Int) -> Int { IndexRoot.firstIndex + number }

  /// Whatever begins like a JSON object or array may be a document of another version, or a damaged one.
  package static func isForeign(_ value: RawBytes) -> Bool {
    let first: UInt8? = value.prefix(1024).first { $0 > UInt8(ascii: " ") }
    return first != UInt8(ascii: "{") && first != UInt8(ascii: "[")
  }

  package var hasUniqueIndex: Bool { indexes.contains(where: \.isUnique) }

  @inline(__always)
  func isUnique(_ posting: Postings.Posting) -> Bool {
    posting.tree >= IndexRoot.firstIndex && indexes[posting.tree - IndexRoot.firstIndex].isUnique && !posting.hasNull
  }

  /// `(owner, opened)`
  package func name(of index: Index) -> String {
    "(" + index.fields.map { fields[$0].name }.joined(separator: ", ") + ")"
  }

  package func key(of id: RawBytes) -> [UInt8] {
    ByteWriter.with(capacity: prefix.count + IDFormat.nameBytesMax(of: id)) { key in
      appendKey(of: id, to: &key)
      return Array(key.bytes)
    }
  }

  @inline(__always)
  func appendKey(of id: RawBytes, to key: inout ByteWriter) {
    prefix.withUnsafeBytes { key.append($0) }
    ids.appendName(of: id, to: &key)
  }

  /// nil if the key is not that of a document.
  package func id(of key: RawBytes) -> [UInt8]? {
    ByteWriter.with(capacity: IDFormat.roomBytes) { appendID(of: key, to: &$0) ? Array($0.bytes) : nil }
  }

  /// Returns false if the key is not that of a document.
  @inline(__always)
  func appendID(of key: RawBytes, to id: inout ByteWriter) -> Bool {
    hasPrefix(of: key) && ids.appendID(named: key.after(prefix.count), to: &id)
  }

  @inline(__always)
  func hasPrefix(of key: RawBytes) -> Bool { key.count >= prefix.count && key.first(prefix.count).compare(prefix) == 0 }
}
