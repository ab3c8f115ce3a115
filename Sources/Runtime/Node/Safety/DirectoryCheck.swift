internal import TernEngine
package import TernFormats

/// Finds out whether a member could store a vote, and would find its files after a restart. Appending to the log proves
/// neither: an open file outlives its directory. The check only reads metadata, so an idle disk stays idle.
package struct DirectoryCheck: Sendable {
  /// Enough for a new file of promises.
  private static let roomBytesMin: Int64 = Int64(QuorumState.bytesMax)

  package let directory: String
  private let files: [String]

  init(_ node: NodeCore) {
    let log: AOFStore.Configuration = node.configuration.logFiles(tag: "")
    directory = node.configuration.dataDirectory
    files = [node.configuration.quorumStatePath] + (node.aof.isCurrent ? [log.path(log.manifestName)] : [])
  }

  /// Returns the problem as a predicate. Blocks.
  ///
  /// - Parameters:
  ///   - isWritable: the process may create files in the directory
  ///   - room: the bytes that it can add there; nil if that is unknown
  package func run(on fileSystem: any FileSystem, isWritable: Bool, room: Int64?) -> String? {
    do throws(FileSystemError) {
      for path in files where try fileSystem.status(of: path) == nil {
        let name: Substring = path.split(separator: "/").last ?? ""
        return "has lost \(name) from its directory. Restart it, so that it gets its data from the others. "
          + "If it cannot save, stop it with SHUTDOWN NOSAVE"
      }
    } catch {
      return "cannot use its directory: \(error.reason)"
    }
    guard isWritable else {
      return "may not write to its directory, so it could not vote. Check the permissions and the mount"
    }
    return room ?? .max < Self.roomBytesMin ? "has a full disk, so it could not vote" : nil
  }

  /// Called under the node's lock with the result of `run`.
  package func finish(problem: String?, _ node: NodeCore) {
    node.coordination?.preflight.directoryChecked(problem: problem)
  }
}
