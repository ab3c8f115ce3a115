internal import TernEngine
internal import TernFormats
package import TernNode

/// Reads the files and directories that the configuration names.
package enum ConfigurationFiles {
  /// Larger than any sensible file. A device or a pipe that is named by mistake must not fill the memory.
  static let bytesMax = 16 << 20

  package static func environment(product: String, modules: NodeModules = NodeModules()) -> ConfigurationEnvironment {
    var environment = ConfigurationEnvironment()
    environment.product = product
    environment.currentDirectory = currentDirectory()
    environment.enterDirectory = { path, current throws(ConfigurationReason) in try enter(FilePaths.join(current, path))
    }
    environment.load = { pattern, directory throws(ConfigurationReason) in try load(pattern, in: directory) }
    environment.readStandardInput = { _ throws(ConfigurationReason) in try read("stdin", Descriptor.standardInput) }
    let commandNames: Set<String> = Set(modules.nodeCommands.map { "\($0.name)" })
    environment.hasCommand = { commandNames.contains(String(decoding: $0, as: UTF8.self).uppercased()) }
    environment.checkLogFile = { configuration throws(ConfigurationReason) in
      let path: String = FilePaths.join(configuration.dir.path, configuration.logfile)
      do throws(SystemError) {
        Descriptor.close(try SystemFile.open(path, .append, permissions: UInt32(configuration.filePermissions)))
      } catch {
        throw ConfigurationReason(error.description)
      }
    }
    return environment
  }

  package static func currentDirectory() -> String { CurrentProcess.directory }

  /// The real path of the directory if the process may enter it. The working directory of the process does not change.
  private static func enter(_ path: String) throws(ConfigurationReason) -> String {
    do throws(SystemError) {
      guard try SystemFile.status(of: path).kind == .directory else { throw SystemError(Errno.notDirectory) }
      try SystemFile.checkExecutable(path)
      return try SystemFile.realPath(path)
    } catch {
      throw ConfigurationReason(error.description)
    }
  }

  private static func load(_ pattern: String, in directory: String) throws(ConfigurationReason)
    -> [ConfigurationEnvironment.Source]
  {
    guard
      pattern.utf8.contains(where: { $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "?") || $0 == UInt8(ascii: "[") })
    else {
      return [(pattern, try readFile(pattern, FilePaths.join(directory, pattern)))]
    }
    var sources: [ConfigurationEnvironment.Source] = []
    for path in SystemFile.paths(matching: FilePaths.join(directory, pattern)) {
      sources.append((path, try readFile(path, path)))
    }
    return sources
  }

  private static func readFile(_ name: String, _ path: String) throws(ConfigurationReason) -> [UInt8] {
    let descriptor: Int32
    do throws(SystemError) { descriptor = try SystemFile.open(path, .read) } catch {
      throw .cannotOpen(name, error.description + FileOwner.remark(on: path, after: error.code))
    }
    defer { Descriptor.close(descriptor) }
    return try read(name, descriptor)
  }

  private static func read(_ name: String, _ descriptor: Int32) throws(ConfigurationReason) -> [UInt8] {
    var text: [UInt8] = []
    while true {
      let chunk: [UInt8]
      do throws(SystemError) { chunk = try Descriptor.read(descriptor, atMost: 16 << 10) } catch {
        throw .cannotOpen(name, error.description)
      }
      if chunk.isEmpty { break }
      text += chunk
      guard text.count <= bytesMax else { throw .cannotOpen(name, "more than \(bytesMax) bytes") }
    }
    do throws(TextFileError) {
      return try TextFile.normalized(text)
    } catch {
      throw .cannotOpen(name, error.description)
    }
  }

  /// CONFIG REWRITE. Returns the reason of a failure. Blocks.
  package static func rewrite(
    _ path: String, for configuration: Configuration, environment: ConfigurationEnvironment, modules: NodeModules
  )
    -> String?
  {
    let file: ConfigurationFile = ConfigurationFile(
      environment: environment, commands: modules.nodeCommands, isSentinel: false)
    return rewrite(path: path) { old throws(ConfigurationReason) in try file.text(of: configuration, old: old) }
  }

  /// Replaces the whole file, or leaves it as it was. Returns the reason of a failure. Blocks.
  ///
  /// - Parameters:
  ///   - files: tests pass one that fails
  ///   - permissions: for a new file; nil: those of the old one
  ///   - text: makes the new text from the old one, which it gets as the server would read it
  static func rewrite(
    path: String, files: any FileSystem = PosixFileSystem(), permissions given: UInt32? = nil,
    text: ([UInt8]) throws(ConfigurationReason) -> [UInt8]
  ) -> String? {
    // If the path is a link, the file that it names is replaced.
    let target: String = (try? SystemFile.realPath(path)) ?? path
    let temporary = "\(target).\(CurrentProcess.id)-\(HostClock.system.monotonicNanoseconds()).tmp"
    do throws(FileSystemError) {
      var old = try files.contents(of: target, byteCountMax: bytesMax) ?? []
      if given == nil {
        do throws(TextFileError) { old = try TextFile.normalized(old) } catch { return "\(path): \(error)" }
      }
      let new: [UInt8]
      do throws(ConfigurationReason) { new = try text(old) } catch { return "\(path): \(error)" }
      // The file may hold passwords, so the new one must not be more readable than the old one. With a password
      // that its owner has not put there, other users cannot read it at all.
      var mode: UInt32 = given ?? (try? SystemFile.status(of: target))?.permissions ?? SystemFile.ownerOnly
      if !passwordLines(in: new).isSubset(of: passwordLines(in: old)) { mode &= ~0o007 }
      let descriptor = try PosixFileSystem.check(.open, temporary) { () throws(SystemError) in
        try SystemFile.open(temporary, .create, permissions: mode)
      }
      let file = PosixFile(path: temporary, descriptor: descriptor)
      do throws(FileSystemError) {
        try file.writeAll(new)
        try file.sync()
        try file.close()
        try files.rename(temporary, to: target)
      } catch {
        try? files.remove(temporary)
        throw error
      }
      try files.syncDirectory(FilePaths.parent(of: target))
      return nil
    } catch {
      return error.description + remedy(for: error)
    }
  }

  /// The words of each line that has a password.
  private static func passwordLines(in text: [UInt8]) -> Set<[[UInt8]]> {
    let lines: [[UInt8]] = text.split(separator: UInt8(ascii: "\n")).map(Array.init)
    return Set(lines.filter { ConfigurationError.Line.withoutPassword($0) != $0 }.compactMap(QuotedArguments.split))
  }

  private static func remedy(for error: FileSystemError) -> String {
    switch error.code {
    case let code where Errno.forbidsWriting(code): " (the file is replaced, so its directory must be writable)"
    case Errno.busy: " (a file that is a mount point can't be replaced; mount its directory instead)"
    default: ""
    }
  }

  /// Creates a directory and its missing parents. Returns the reason of a failure.
  package static func createDirectory(_ path: String) -> String? {
    let parent = FilePaths.parent(of: path)
    if parent != ".", parent != "/", parent != path, (try? SystemFile.status(of: parent)) == nil,
      let reason = createDirectory(parent)
    {
      return reason
    }
    do throws(FileSystemError) {
      try PosixFileSystem().createDirectory(path)
      // A power failure could otherwise remove the new directory with all its synced files. The parent of an existing
      // one may be unreadable.
      try? PosixFileSystem().syncDirectory(FilePaths.join(path, ".."))
      return nil
    } catch {
      return error.reason
    }
  }

  /// Whether the file is a program that may be run.
  static func isExecutable(_ path: String) -> Bool {
    (try? SystemFile.status(of: path))?.kind == .file && (try? SystemFile.checkExecutable(path)) != nil
  }
}

extension NodeHost {
  func rewriteConfiguration(for session: TernEngine.Session) {
    let (configuration, path) = withCore { ($0.rewritableConfiguration, $0.process.identity.configurationFile) }
    let reference = UncheckedTransfer(session)
    // Now, so that a shutdown that overtakes the work below still saves the role.
    effects.roleFile.requestSave()
    inBackground { [self] in
      let error: String? = path.isEmpty ? ConfigurationFile.missingText : rewrite(path, for: configuration)
      effects.roleFile.saveIfDue(self)
      let now = clock.wallMilliseconds()
      withCore { $0.completeHostWait(reference.value, failure: error, now: now) }
    }
  }

  /// Returns the error for the client. Blocks.
  private func rewrite(_ path: String, for configuration: Configuration) -> String? {
    let environment: ConfigurationEnvironment = options.environment
    if let failure = ConfigurationFiles.rewrite(path, for: configuration, environment: environment, modules: modules) {
      log(.warning, "CONFIG REWRITE failed: \(failure)")
      return "ERR Rewriting config file: \(failure)"
    }
    log(.notice, "CONFIG REWRITE executed with success.")
    effects.roleFile.noteConfigured(configuration.replicaof.address)
    return nil
  }
}
