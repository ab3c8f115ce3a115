/// The unique indexes and references of the record types that the program has declared. All keys are those of
/// database 0.
package protocol RecordRules {
  /// Returns an error if a write has broken a rule.
  typealias Check = () -> CommandError?

  /// Notes the state of a key that is about to change. Returns the check to run afterwards; nil if no rule concerns the
  /// write.
  func prepareCheck(of key: [UInt8], for write: PlainWrite, in engine: Engine) -> Check?
  /// Throws if a record refers to the key, which is about to be removed or to get a lifetime.
  func checkRemoval(of key: [UInt8], for write: PlainWrite, in engine: Engine) throws(CommandError)

  /// Checks a value against a rule that only the catalog has. Returns false if that needs the type.
  ///
  /// - Parameter old: the record that the value replaces
  func check(_ gap: RuleGap, storing json: [UInt8], at key: [UInt8], replacing old: [UInt8]?, in engine: Engine)
    throws(CommandError) -> Bool
  /// Checks a removal against a reference that only the catalog has. Returns false if that needs the type.
  ///
  /// - Parameter isRemovedToo: whether the record at a key is removed by the same write
  func check(_ gap: RuleGap, removing key: [UInt8], isRemovedToo: ([UInt8]) -> Bool, in engine: Engine)
    throws(CommandError) -> Bool
}

/// A write that names keys instead of records: a command, or a method of the program such as `set`.
package struct PlainWrite {
  /// It may leave a value at its keys. Otherwise it only removes keys, or changes their lifetimes.
  package var stores: Bool = true
  /// A removal also deletes or changes the records that refer to the key, as their rules say. That is so for the
  /// program. A client's command, and a script, must change only the keys that they name.
  package var cascades: Bool = false
  /// The user may not read all keys, so errors must not name other records.
  package var hidesOtherKeys: Bool = false

  package init() {}
}
