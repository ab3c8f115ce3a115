import TernDrivers
import TernEngine
import TernNode

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The log of a server process, in redis-server's format: to standard output, or appended to a file.
///
/// The file is opened for each line, as redis-server does. A rotated file is released at once, and no descriptor stays open.
final class ProcessLog: LogSink {
  /// Empty for standard output.
  let path: String
  private let processID: Int32
  /// The progress bar below the log's lines on the terminal.
  private let progress: TerminalProgress?
  private let isInSystemLog: Bool

  /// - Parameter path: empty for standard output
  convenience init(path: String, processID: Int32 = getpid()) {
    self.init(path: path, processID: processID, progress: nil)
  }

  init(path: String, processID: Int32 = getpid(), progress: TerminalProgress?, isInSystemLog: Bool = false) {
    self.path = path
    self.processID = processID
    self.progress = progress
    self.isInSystemLog = isInSystemLog
  }

  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    let now = HostClock.system.wallMilliseconds()
    let line = LogLine.format(
      pid: processID, role: role, milliseconds: now, utcOffsetSeconds: HostClock.utcOffsetSeconds(at: now), level: level, text)
    write(line + "\n")
    if isInSystemLog { SystemLog.write(level, text) }
  }

  /// Writes text without a prefix, such as the banner.
  func write(_ text: String) {
    if path.isEmpty {
      guard let progress else { return Self.write(text, to: STDOUT_FILENO) }
      return progress.aside { Self.write(text, to: STDOUT_FILENO) }
    }
    let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { return }
    Self.write(text, to: descriptor)
    _ = close(descriptor)
  }

  /// One write for each line where possible, so that lines of several threads do not mix.
  static func write(_ text: String, to descriptor: Int32) {
    var text = text
    text.withUTF8 { bytes in
      var rest = UnsafeRawBufferPointer(bytes)
      while !rest.isEmpty {
        let count = posixWriteSome(descriptor, rest)
        if count < 0, errno == EINTR { continue }
        // The reader is gone, or the disk is full. Logging must not end the server.
        guard count > 0 else { return }
        rest = UnsafeRawBufferPointer(rebasing: rest[count...])
      }
    }
  }
}

private func posixWriteSome(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Int {
  write(descriptor, bytes.baseAddress, bytes.count)
}
