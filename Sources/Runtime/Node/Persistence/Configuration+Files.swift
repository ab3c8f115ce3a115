package import TernFormats
package import TernSettings

/// Where a node's files are.
extension Configuration {
  package var dataDirectory: String { dir.path.isEmpty ? "." : dir.path }
  package var rdbPath: String { FilePaths.join(dataDirectory, dbfilename) }
  package var quorumStatePath: String { FilePaths.join(dataDirectory, QuorumState.fileName) }

  /// The file of the `SavedRole`; nil for a node that has no use for a directory, and was given none. Servers may
  /// share a directory if their data files have different names, or if they have no data files.
  package var savedRolePath: String? {
    if keepsData { return rdbPath + ".role" }
    return givenDirectives.contains("dir") ? FilePaths.join(dataDirectory, "tern-\(ports.main).role") : nil
  }

  /// The file of the promise in a group that sentinels watch. It stands beside that of the `SavedRole`.
  package var watchedStatePath: String? { savedRolePath.map { $0.dropLast(".role".count) + ".member" } }

  /// - Parameter tag: part of the names of temporary files
  package func logFiles(tag: String) -> AOFStore.Configuration {
    var files: AOFStore.Configuration = .init(
      directory: dataDirectory, directoryName: appenddirname, fileName: appendfilename, temporaryTag: tag,
      keepsHistory: aofDisableAutoGc)
    files.hasChecksums = ternAofChecksums
    files.sealsOutside = hasFellowMembers
    files.fillsAhead = hasFellowMembers && appendfsync == .always
    return files
  }

  package func aside(_ fileSystem: any FileSystem) -> AsideFolder {
    AsideFolder(fileSystem, in: dataDirectory, bytesMax: ternAsideSize)
  }

  /// For a node that refuses damaged files.
  package var restoreAdvice: String {
    let location: String = Credentials.hidden(in: restoreLocation)
    return location.isEmpty
      ? "move the data files away and start with '--restore FOLDER' from a backup or a copy"
      : "move the data files away and start again, which restores the backup in \(location)"
  }
}
