package import TernEngine

/// Looks for records that break the rules of their types. The findings reach the doctor through `CollectionStatus`.
package protocol RecordAuditor: AnyObject {
  /// Takes one bounded step, if any is due.
  ///
  /// - Parameter isAsked: somebody wants the doctor's verdict now
  func advance(in engine: Engine, now: Int64, isAsked: Bool)
}
