/// The rules that record types declare, for `tern-record-rules`. All keys are those of database 0.
package protocol RecordRules {
  /// Returns an error if the command has broken a rule.
  typealias Check = () -> CommandError?

  /// Notes the state of the keys that a command may change. Returns the check to run after it; nil if no rule concerns
  /// them.
  func prepareCheck(of keys: [[UInt8]], for call: Call) -> Check?
  /// For a command that removes its keys after its handler has returned.
  func checkRemoval(of keys: [[UInt8]], for call: Call) throws(CommandError)
  /// Whether a record at this key could break a rule.
  func constrains(_ key: UnsafeRawBufferPointer, in engine: Engine) -> Bool
}
