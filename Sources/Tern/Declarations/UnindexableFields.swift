/// If a type in a parameter pack lacks a conformance, the compiler says "failed to produce diagnostic". It falls back
/// on these overloads instead, and prints their message.
extension Record {
  /// An unavailable overload that makes the compiler explain why a field cannot be indexed.
  @available(
    *, unavailable,
    message: "each field's type must conform to Indexable, as in 'enum State: String, Codable, Indexable'"
  )
  @_documentation(visibility: internal)
  public static func index<each Field>(_ fields: repeat KeyPath<Self, each Field>) -> RecordIndex<Self> {
    RecordIndex(fields: [], isUnique: false)
  }

  /// An unavailable overload that makes the compiler explain why a field cannot be indexed.
  @available(
    *, unavailable,
    message: "each field's type must conform to Indexable, as in 'enum State: String, Codable, Indexable'"
  )
  @_documentation(visibility: internal)
  public static func unique<each Field>(_ fields: repeat KeyPath<Self, each Field>) -> RecordIndex<Self> {
    RecordIndex(fields: [], isUnique: true)
  }

  /// An unavailable overload that makes the compiler explain why a field cannot be indexed.
  @available(
    *, unavailable,
    message: "the key's type must conform to RecordID, and each other field's type must conform to Indexable"
  )
  @_documentation(visibility: internal)
  public static func partition<Key, each Field>(_ key: KeyPath<Self, Key>, _ fields: repeat KeyPath<Self, each Field>)
    -> RecordIndex<Self>
  {
    RecordIndex(fields: [], isUnique: false)
  }
}
