/// What a member's data are worth when the members compare their data (rule 23). The member stores this together with
/// its promise, so that neither a restart nor a change of the leader turns a copy into a second opinion.
package struct DataStanding: Hashable, Sendable {
  /// The data come from a full sync, and no majority has confirmed them since. They have every fault of their source.
  package var isCopy: Bool
  /// A comparison has found a difference without a majority, and no later comparison has had a majority.
  package var isDisputed: Bool

  package init(isCopy: Bool = false, isDisputed: Bool = false) {
    self.isCopy = isCopy
    self.isDisputed = isDisputed
  }
}
