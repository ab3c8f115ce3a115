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

/// `supervised`: notifies the service manager when the server is ready. systemd (`Type=notify`) ends a service that does not do so.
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
      if getenv("UPSTART_JOB") != nil { kind = .upstart } else if getenv("NOTIFY_SOCKET") != nil { meetSystemd() }
    case .upstart:
      guard getenv("UPSTART_JOB") != nil else {
        remark = (.warning, "upstart supervision requested, but UPSTART_JOB not found!")
        return
      }
      kind = .upstart
    case .systemd: meetSystemd()
    }
  }

  private mutating func meetSystemd() {
    guard let path = getenv("NOTIFY_SOCKET") else {
      remark = (.warning, "systemd supervision error: NOTIFY_SOCKET not found!")
      return
    }
    socketPath = String(cString: path)
    if let problem = Self.send("STATUS=Tern is loading...\n", to: socketPath) {
      remark = (.warning, "systemd supervision error: \(socketPath): \(problem)")
      return
    }
    kind = .systemd
    remark = (
      .notice,
      "Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec and TimeoutStopSec in your service unit."
    )
  }

  /// Call this when the server accepts commands.
  func ready() {
    switch kind {
    case .none: break
    case .upstart:
      unsetenv("UPSTART_JOB")
      // `expect stop` waits for this. upstart then lets the process continue.
      raise(SIGSTOP)
    case .systemd: tell("STATUS=Ready to accept connections\nREADY=1\n")
    }
  }

  func stopping() { if kind == .systemd { tell("STOPPING=1\n") } }

  private func tell(_ state: String) { _ = Self.send(state, to: socketPath) }

  /// Returns the reason of a failure. Source: https://www.freedesktop.org/software/systemd/man/latest/sd_notify.html
  private static func send(_ state: String, to path: String) -> String? {
    #if canImport(Glibc)
      let type = Int32(SOCK_DGRAM.rawValue)
    #else
      let type = SOCK_DGRAM
    #endif
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let name = Array(path.utf8)
    guard !name.isEmpty, name.count < MemoryLayout.size(ofValue: address.sun_path) else { return SystemError(ENAMETOOLONG).description }
    withUnsafeMutableBytes(of: &address.sun_path) { field in
      field.copyBytes(from: name)
      // An abstract socket, which has no file.
      if name[0] == UInt8(ascii: "@") { field[0] = 0 }
    }
    let descriptor = socket(AF_UNIX, type, 0)
    guard descriptor >= 0 else { return SystemError(errno).description }
    defer { _ = close(descriptor) }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    let addressBytes = (MemoryLayout<sockaddr_un>.offset(of: \.sun_path) ?? 2) + name.count
    var state = state
    let count = state.withUTF8 { text in
      withUnsafePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          sendto(descriptor, text.baseAddress, text.count, 0, $0, socklen_t(addressBytes))
        }
      }
    }
    return count < 0 ? SystemError(errno).description : nil
  }
}
