internal import TernEngine
internal import TernFormats
internal import TernNode

/// Saves the data as a mirror's switch has left them, on the saver's thread.
extension PersistenceDriver {
  /// Returns the path of the file, or nil if the node was told to keep no files. The file of an earlier switch goes to
  /// `tern-aside`.
  func saveSwitch() throws(FileSystemError) -> String? {
    let configuration: Configuration = core.get(Configuration()) { $0.configuration }
    guard configuration.keepsData || configuration.givenDirectives.contains("dir"),
      var job: RDBJob = core.get(nil, { $0.makeJob(isAOFBase: false, isForked: false) })
    else { return nil }
    defer { core { $0.engine.release(job.snapshot) } }
    // With these, a node that restores the file would send its clients away.
    job.omittedKeys = [NodeCore.relocationKey, Relocation.recordKey]
    let path: String = FilePaths.join(configuration.dataDirectory, "switch-\(configuration.dbfilename)")
    try RDBFileSaver.removeLeftovers(fileSystem, of: path)
    let saver: RDBFileSaver = try RDBFileSaver(fileSystem, path: path, number: FileClock.processID)
    var encoder: RDBEncoder = RDBEncoder(job, version: core.get("") { $0.process.identity.compatibleVersion })
    while !encoder.isFinished {
      guard !isCancelled.isUp else {
        throw FileSystemError(.write, path: path, code: 0, reason: "the server is shutting down")
      }
      try encoder.next(atLeast: 256 << 10) { bytes throws(FileSystemError) in try saver.write(bytes) }
    }
    printNotices(
      try configuration.aside(fileSystem).keep([path], because: "the mirror has switched again", now: core.now()))
    try saver.finish()
    return path
  }
}
