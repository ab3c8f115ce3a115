internal import TernEngine

/// The remedies for a data directory that a node cannot use.
package struct DirectoryAdvice {
  /// The name by which the user sets the directory.
  private let setting: String

  package init(setting: String) { self.setting = setting }

  /// For a directory that another node holds.
  var whenInUse: String { "Stop that process, or give each instance its own directory with \(setting)" }

  /// For a directory that does not exist, or cannot be created.
  package var whenMissing: String {
    "This process runs as user \(CurrentProcess.user). Create the directory for that user, or change \(setting)"
  }

  /// For a directory in which this process may not write.
  ///
  /// - Parameter file: the file that was refused, which may have another owner than the directory
  package func whenForbidden(_ directory: String, file: String? = nil) -> String {
    let user: UInt32 = CurrentProcess.user
    let change: String = "set \(setting) to a directory that this user can write"
    let owner: UInt32? = try? SystemFile.status(of: file ?? directory).owner
    guard let owner, owner != user else {
      return "This process runs as user \(user). Check the permissions and the mount, or \(change)"
    }
    return "\(file == nil ? "The directory" : "The file") belongs to user \(owner), and this process runs as user "
      + "\(user). If the directory is only for these data, and is not mounted read-only, run "
      + "`chown -R \(user) \(ShellWord.quoted(directory))`. Otherwise \(change)"
  }
}
