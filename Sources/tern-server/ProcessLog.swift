import TernDrivers
import TernEngine
import TernNode

/// The log of a server process, in redis-server's format: to standard output, or appended to a file.
///
/// The file is opened for each line, as redis-server does. A rotated file is released at once, and no descriptor stays
/// open.
final class ProcessLog: LogSink {
  /// Empty for standard output.
  let path: String
  private let processID: Int32
  /// The progress bar below the log's lines on the terminal.
  private let progress: TerminalProgress?
  private let isInSystemLog: Bool
  private let permissions: UInt32

  /// - Parameter path: empty for standard output
  convenience init(path: String, processID: Int32 = CurrentProcess.id) {
    self.init(path: path, processID: processID, progress: nil)
  }

  /// - Parameter permissions: of the file, which is created again after it was rotated
  init(
    path: String, processID: Int32 = CurrentProcess.id, progress: TerminalProgress?, isInSystemLog: Bool = false,
    permissions: UInt32 = SystemFile.ownerOnly
  ) {
    self.permissions = permissions
    self.path = path
    self.processID = processID
    self.progress = progress
    self.isInSystemLog = isInSystemLog
  }

  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    let now = HostClock.system.wallMilliseconds()
    let line = LogLine.format(
      pid: processID, role: role, milliseconds: now, utcOffsetSeconds: SystemClock.utcOffsetSeconds(at: now),
      level: level, text)
    write(line + "\n")
    if isInSystemLog { SystemLog.write(Self.severity(level), text) }
  }

  private static func severity(_ level: LogLevel) -> SystemLog.Severity {
    switch level {
    case .debug: .debug
    case .verbose: .information
    case .notice: .notice
    case .warning, .nothing: .warning
    }
  }

  /// Writes text without a prefix, such as the banner.
  func write(_ text: String) {
    if path.isEmpty {
      guard let progress else { return Self.write(text, to: Descriptor.standardOutput) }
      return progress.aside { Self.write(text, to: Descriptor.standardOutput) }
    }
    guard let descriptor: Int32 = try? SystemFile.open(path, .append, permissions: permissions) else { return }
    Self.write(text, to: descriptor)
    Descriptor.close(descriptor)
  }

  /// One write for each line where possible, so that lines of several threads do not mix.
  static func write(_ text: String, to descriptor: Int32) {
    // The reader may be gone, or the disk full. Logging must not end the server.
    try? Descriptor.writeAll(descriptor, Array(text.utf8))
  }
}
