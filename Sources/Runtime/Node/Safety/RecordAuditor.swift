package import TernEngine

/// Looks for records that break the rules of their types. The findings reach the doctor through `CollectionStatus`.
///
/// Each instance checks its own copy, at about 2500 records a second. After a change, a check begins when somebody asks
/// the doctor, or else after a pause of at least a minute.
package protocol RecordAuditor: AnyObject {
  /// Takes one bounded step, if any is due.
  ///
  /// - Parameter isAsked: somebody wants the doctor's verdict now
  func advance(in engine: Engine, now: Int64, isAsked: Bool)
}
