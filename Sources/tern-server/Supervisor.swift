import TernDrivers
import TernEngine
import TernNode

/// `supervised`: notifies the service manager when the server is ready. systemd (`Type=notify`) ends a service that
/// does not do so.
struct Supervisor {
  enum Kind: String { case none = "no", upstart, systemd }

  private(set) var kind = Kind.none
  /// For the log.
  private(set) var remark: (level: LogLevel, text: String)?
  /// The path of systemd's socket.
  private var socketPath = ""

  init(_ asked: Supervision) {
    switch asked {
    case .no: break
    case .auto:
      if CurrentProcess.variable("UPSTART_JOB") != nil {
        kind = .upstart
      } else if CurrentProcess.variable("NOTIFY_SOCKET") != nil {
        meetSystemd()
      }
    case .upstart:
      guard CurrentProcess.variable("UPSTART_JOB") != nil else {
        remark = (.warning, "upstart supervision requested, but UPSTART_JOB not found!")
        return
      }
      kind = .upstart
    case .systemd: meetSystemd()
    }
  }

  private mutating func meetSystemd() {
    guard let path = CurrentProcess.variable("NOTIFY_SOCKET") else {
      remark = (.warning, "systemd supervision error: NOTIFY_SOCKET not found!")
      return
    }
    socketPath = path
    if let problem = Self.send("STATUS=Tern is loading...\n", to: socketPath) {
      remark = (.warning, "systemd supervision error: \(socketPath): \(problem)")
      return
    }
    kind = .systemd
    remark = (
      .notice,
      """
      Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec and TimeoutStopSec in \
      your service unit.
      """
    )
  }

  /// Call this when the server accepts commands.
  func ready() {
    switch kind {
    case .none: break
    case .upstart:
      CurrentProcess.setVariable("UPSTART_JOB", to: nil)
      // `expect stop` waits for this. upstart then lets the process continue.
      ServerSignals.suspend()
    case .systemd: tell("STATUS=Ready to accept connections\nREADY=1\n")
    }
  }

  func stopping() { if kind == .systemd { tell("STOPPING=1\n") } }

  private func tell(_ state: String) { _ = Self.send(state, to: socketPath) }

  /// Returns the reason of a failure. Source: https://www.freedesktop.org/software/systemd/man/latest/sd_notify.html
  private static func send(_ state: String, to path: String) -> String? {
    do throws(SystemError) { try Sockets.sendDatagram(state, to: path) } catch { return error.description }
    return nil
  }
}
