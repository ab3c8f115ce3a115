internal import TernBackup
internal import TernFormats
internal import TernNode

/// Runs rclone, with the remotes of its configuration file or of the environment. Calls block.
///
/// This may be the user's process, so it needs no pipes and no signal handlers. rclone gets a session of its own:
/// Ctrl-C must not end the last upload.
struct Rclone {
  struct Outcome {
    /// As waitpid(2) reports it.
    let status: Int32
    let output: [UInt8]
    /// A verbose one contains the remote's keys.
    let log: String

    /// A folder that does not exist counts as empty.
    var hasListed: Bool { status == 0 || status == 3 << 8 }
    var lines: [Substring] { String(decoding: output, as: UTF8.self).split(separator: "\n") }
    var ending: String { status & 0x7f == 0 ? "status \(status >> 8)" : "signal \(status & 0x7f)" }
  }

  /// The beginning of the paths of temporary files.
  let scratch: String

  private static let millisecondsMax: Int64 = 1_800_000
  private static let limits: [String] = [
    "--retries", "1", "--low-level-retries", "2", "--contimeout", "10s", "--timeout", "60s",
  ]
  private static let lostStatus: BackupError = BackupError(
    "the result of rclone is unknown. Either rclone was killed, or this program handles SIGCHLD and rclone could not "
      + "run through /bin/sh. Check that /bin/sh exists, and that the names of rclone's variables have only letters, "
      + "digits and underscores")

  /// Throws with rclone's message unless it succeeds.
  @discardableResult
  func run(_ command: String, _ operands: String..., options: [String] = []) throws(BackupError) -> Outcome {
    let outcome: Outcome = try attempt(command, operands, options: options, isVerbose: false)
    if command == "lsf" ? outcome.hasListed : outcome.status == 0 { return outcome }
    guard outcome.status != 127 << 8 else {
      throw BackupError("rclone is not installed, or not in the PATH of this process")
    }
    throw BackupError("rclone \(command) failed: \(Self.lastMessage(in: outcome.log) ?? outcome.ending)")
  }

  func attempt(_ command: String, _ operands: [String], options: [String] = [], isVerbose: Bool) throws(BackupError)
    -> Outcome
  {
    let (output, log): (PrivateFile, PrivateFile) = (try temporaryFile(), try temporaryFile())
    let level: String = isVerbose ? "DEBUG" : "ERROR"
    let flags: [String] = Self.limits + options + ["--ask-password=false", "--log-level", level]
    let variables: [String] = RcloneEnvironment.variables(from: CurrentProcess.variables)
    let words: [String] = Self.arguments(running: ["rclone", command] + flags + ["--"] + operands, with: variables)
    let process: Int32
    do throws(SystemError) {
      process = try ChildProcess.spawn(
        words[0], arguments: words, variables: variables, outputs: (output.path, log.path), newSession: true)
    } catch {
      throw BackupError("rclone cannot be started: \(error)")
    }
    for file in [output, log] { file.removeName() }
    let awaited: Int32? = Self.awaitEnd(of: process)
    var errors: [UInt8] = try FolderStore.fs { () throws(FileSystemError) in try log.contents() }
    // Taken for a success, a failed listing would look like an empty backup.
    guard let status: Int32 = StatusReport.take(from: &errors) ?? awaited else { throw Self.lostStatus }
    let bytes: [UInt8] = try FolderStore.fs { () throws(FileSystemError) in try output.contents() }
    return Outcome(status: status, output: bytes, log: String(decoding: errors, as: UTF8.self))
  }

  func temporaryFile(_ contents: [UInt8] = []) throws(BackupError) -> PrivateFile {
    try FolderStore.fs { () throws(FileSystemError) in try PrivateFile(stem: scratch, contents: contents) }
  }

  /// The path and the arguments of the process to start.
  private static func arguments(running command: [String], with variables: [String]) -> [String] {
    let hasShell: Bool = (try? SystemFile.checkExecutable(StatusReport.shell)) != nil
    let isPreserved: Bool = variables.map(RcloneEnvironment.name).allSatisfy(StatusReport.preserves)
    return hasShell && isPreserved ? StatusReport.arguments(running: command) : ["/usr/bin/env"] + command
  }

  /// Returns nil if the program has taken the status, or has told the system to discard it.
  private static func awaitEnd(of process: Int32) -> Int32? {
    let began: Int64 = FileClock.monotonicMilliseconds
    let silence: Mailbox<Bool> = Mailbox()
    do throws(SystemError) {
      while true {
        if let status: Int32 = try ChildProcess.knownStatus(of: process) { return status }
        let elapsed: Int64 = FileClock.monotonicMilliseconds - began
        // rclone's own limits only cover the network.
        if elapsed > millisecondsMax { ChildProcess.killGroup(of: process) }
        _ = silence.wait(milliseconds: min(2 + elapsed / 16, 250))
      }
    } catch {
      return nil
    }
  }

  /// A message of rclone begins with the date and the time, and may have several lines. The cause is at either end of
  /// it.
  private static func lastMessage(in text: String) -> String? {
    var words: [Substring] = []
    for line in text.split(whereSeparator: \.isNewline) where !line.contains("DEBUG :") {
      let more: [Substring] = line.split(whereSeparator: \.isWhitespace)
      let hasDate: Bool = line.prefix(10).split(separator: "/").count { Int($0) != nil } == 3
      words = hasDate ? Array(more.dropFirst(2)) : words + more
    }
    let message: String = Credentials.hidden(in: words.joined(separator: " "))
    return message.isEmpty ? nil : message.count <= 800 ? message : "\(message.prefix(400)) ... \(message.suffix(400))"
  }
}
