internal import TernEngine
package import TernFormats

/// Finds out whether a node could create a file, such as a member's vote, and would find its files after a restart.
/// Appending to the log proves neither: an open file outlives its directory. The check only reads metadata, so an idle
/// disk stays idle.
package struct DirectoryCheck: Sendable {
  package enum Problem: Hashable, Sendable {
    case lostFile(name: String)
    case unusable(reason: String)
    case readOnly
    case full
    /// The check itself hangs.
    case silent

    /// A predicate for the doctor, which follows the name of the node.
    func text(isMember: Bool) -> String {
      switch self {
      case .lostFile(let name) where isMember:
        "has lost \(name) from its directory. Restart it, so that it gets its data from the others. "
          + "If it cannot save, stop it with SHUTDOWN NOSAVE"
      case .lostFile(let name):
        "has lost \(name) from its directory. Do not stop it. Make sure that the directory exists, and then write "
          + "the data again with CONFIG SET appendonly no, followed by CONFIG SET appendonly yes"
      case .unusable(let reason): "cannot use its directory: \(reason)"
      case .readOnly:
        "may not write to its directory\(isMember ? ", so it could not vote" : ""). Check the permissions and the mount"
      case .full: isMember ? "has a full disk, so it could not vote" : "has a full disk. Free some space"
      case .silent: "has a disk that does not answer"
      }
    }
  }

  /// Enough for a new file of promises.
  private static let roomBytesMin: Int64 = Int64(QuorumState.bytesMax)

  package let directory: String
  private let files: [String]

  init(_ node: NodeCore) {
    let log: AOFStore.Configuration = node.configuration.logFiles(tag: "")
    let promises: [String] = node.quorum == nil ? [] : [node.quorumStatePath]
    directory = node.configuration.dataDirectory
    files = promises + (node.aof.isCurrent ? [log.path(log.manifestName)] : [])
  }

  /// Blocks.
  ///
  /// - Parameters:
  ///   - isWritable: the process may create files in the directory
  ///   - room: the bytes that it can add there; nil if that is unknown
  package func run(on fileSystem: any FileSystem, isWritable: Bool, room: Int64?) -> Problem? {
    do throws(FileSystemError) {
      for path in files where try fileSystem.status(of: path) == nil {
        return .lostFile(name: FilePaths.name(of: path))
      }
    } catch {
      return .unusable(reason: error.reason)
    }
    guard isWritable else { return .readOnly }
    return room ?? .max < Self.roomBytesMin ? .full : nil
  }

  /// Called under the node's lock with the result of `run`.
  package func finish(problem: Problem?, _ node: NodeCore) {
    let wasLost: Bool = node.lostLogText != nil
    node.checks.directory.checked(problem: problem)
    guard wasLost != (node.lostLogText != nil) else { return }
    if let text: String = node.lostLogText { node.log(.warning, "Writes are refused, because this node \(text).") }
    node.updateGates()
  }
}

extension NodeCore {
  /// Why writes are refused after the log was deleted, worded to follow "This node"; nil if it was not deleted.
  var lostLogText: String? {
    guard case .lostFile? = checks.directory.problem, quorum == nil, !isReplica, aof.isOn else { return nil }
    return checks.directory.problem?.text(isMember: false)
  }
}
