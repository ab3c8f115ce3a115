internal import TernFormats

/// The file of a Unix socket. Unlike a port, it remains when its server is killed, and another process can replace it
/// while it is in use. So a server checks it before it binds, and removes only its own file.
struct SocketFile: Equatable, Sendable {
  let path: String
  /// The inode is not reused as long as the socket is open.
  private let identity: SystemFile.Identity

  /// The socket at this path; nil if there is none.
  init?(_ path: String) {
    guard let status: SystemFile.Status = try? SystemFile.status(of: path, followsLink: false), status.kind == .socket
    else { return nil }
    self.path = path
    identity = status.identity
  }

  /// Removes the file unless another one has replaced it. Call this before the socket is closed.
  func remove() { if SocketFile(path) == self { try? SystemFile.remove(path) } }

  /// Binds with `listen`, and replaces a file that a dead server has left at `path`.
  ///
  /// - Throws: `Errno.addressInUse` if a server uses the socket
  static func replacingDead(
    _ path: String, _ address: SocketAddress, _ listen: () throws(SystemError) -> ListeningSocket
  ) throws(SystemError) -> ListeningSocket {
    // If two servers start at once, the later one would consider the earlier one's socket dead before it listens.
    let directory: Int32? = lockDirectory(of: path)
    defer { if let directory { Descriptor.close(directory) } }
    if SocketFile(path) != nil {
      guard try isDead(address) else { throw SystemError(Errno.addressInUse) }
      try? SystemFile.remove(path)
    }
    let socket = try listen()
    socket.file = SocketFile(path)
    return socket
  }

  private static func isDead(_ address: SocketAddress) throws(SystemError) -> Bool {
    let descriptor: Int32 = try Sockets.open(for: address)
    defer { Descriptor.close(descriptor) }
    do throws(SystemError) {
      try Sockets.connect(descriptor, to: address)
      return false
    } catch {
      switch error.code {
      case Errno.refused, Errno.notFound: return true
      // The server's queue is full, or the socket has another type.
      case Errno.again, Errno.wrongSocketType: return false
      // Without permission to connect, this cannot be determined.
      default: throw error
      }
    }
  }

  /// nil if this is not possible. The check then runs without a lock.
  private static func lockDirectory(of path: String) -> Int32? {
    guard let descriptor: Int32 = try? SystemFile.open(FilePaths.parent(of: path), .read) else { return nil }
    for _ in 0..<100 where (try? Descriptor.lock(descriptor)) == nil { HostThread.sleep(microseconds: 10_000) }
    return descriptor
  }
}
