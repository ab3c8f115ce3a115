package import TernBackup

extension ObjectStore {
  /// Ignores the error for an object that is gone already. A member that leads again still knows its own objects, which
  /// the leader in between may have merged and removed.
  package func removeIfPresent(_ name: String, by attempt: () throws(BackupError) -> Void) throws(BackupError) {
    do { try attempt() } catch {
      guard lacks(name) || (try? list())?.keys.contains(name) == false else { throw error }
    }
  }
}
