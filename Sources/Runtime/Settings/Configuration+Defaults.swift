/// Defaults that depend on other directives. A stated directive means what it means in Redis, and an omitted one gets
/// the safe value.
extension Configuration {
  /// Turns the log on, unless `appendonly` or `save` already says how the data are stored. Call it once, after parsing.
  package mutating func logUnlessPersistenceIsStated() {
    guard !states("appendonly"), !states("save"), !backup.restoresReadOnly else { return }
    appendonly = true
    isLogByDefault = true
  }

  /// Where a node without files gets its data: `tern-restore`, or else its own backup. Empty if it starts empty.
  package var restoreLocation: String {
    backup.restore.isEmpty && !states("tern-restore") ? backup.directory : backup.restore
  }

  /// The password that this node sends to other nodes. Members share one password, so they need no `masterauth`.
  package var linkPassword: [UInt8]? { masterauth ?? (isMember ? requirepass : nil) }
}
