internal import CTernSystem

/// Calls on paths. A node's data are reached through `FileSystem` instead, which tests can replace.
package enum SystemFile {
  package enum Opening: Sendable {
    case read
    /// Does not wait if it is a pipe.
    case readAtOnce
    /// Like all that follow, it creates a missing file.
    case append
    case replace
    /// Fails if the file exists.
    case create
    case readAndWrite

    fileprivate var number: Int {
      switch self {
      case .read: TERN_READ
      case .readAtOnce: TERN_READ_AT_ONCE
      case .append: TERN_APPEND
      case .replace: TERN_REPLACE
      case .create: TERN_CREATE
      case .readAndWrite: TERN_UPDATE
      }
    }
  }

  package struct Identity: Hashable, Sendable {
    let device: UInt64
    let inode: UInt64
  }

  package struct Status: Hashable, Sendable {
    package enum Kind: Sendable { case file, directory, socket, other }

    package let kind: Kind
    package let identity: Identity
    package let byteCount: Int
    package let owner: UInt32
    package let permissions: UInt32
    /// Seconds and nanoseconds since 1970, of the last change of anything but the time of access.
    package let changeMark: String
    /// When the contents last changed, since 1970.
    package let modifiedAt: Duration

    init(_ status: tern_status) {
      kind = status.is_file ? .file : status.is_directory ? .directory : status.is_socket ? .socket : .other
      identity = Identity(device: status.device, inode: status.inode)
      byteCount = Int(status.bytes)
      owner = status.owner
      permissions = status.permissions
      changeMark = "\(status.changed_seconds).\(status.changed_nanoseconds)"
      modifiedAt = .seconds(status.modified_seconds) + .nanoseconds(status.modified_nanoseconds)
    }
  }

  /// The permissions of every file that Tern creates, unless the user states others.
  package static let ownerOnly: UInt32 = 0o600

  /// Returns a descriptor, which other programs do not inherit.
  ///
  /// - Parameter permissions: of a new file. The process's umask can only narrow them.
  package static func open(
    _ path: String, _ opening: Opening, permissions: UInt32 = ownerOnly
  ) throws(SystemError) -> Int32 {
    try checked(tern_open(path, Int32(opening.number), permissions))
  }

  /// The first 4 KB of a file; nil if it cannot be read.
  package static func beginning(of path: String) -> String? {
    guard let descriptor: Int32 = try? open(path, .readAtOnce) else { return nil }
    defer { Descriptor.close(descriptor) }
    return (try? Descriptor.read(descriptor, atMost: 4096)).map { String(decoding: $0, as: UTF8.self) }
  }

  package static func status(of path: String, followsLink: Bool = true) throws(SystemError) -> Status {
    var status: tern_status = tern_status()
    try checked(tern_path_status(path, followsLink, &status))
    return Status(status)
  }

  /// In the system's order, without `.` and `..`.
  package static func entries(of directory: String) throws(SystemError) -> [String] {
    try texts { tern_list(directory, $0, $1) }.filter { $0 != "." && $0 != ".." }
  }

  package static func paths(matching pattern: String) -> [String] { (try? texts { tern_glob(pattern, $0, $1) }) ?? [] }

  /// Absolute, and without links.
  package static func realPath(_ path: String) throws(SystemError) -> String {
    try texts { tern_real_path(path, $0, $1) }.joined()
  }

  /// Whoever may read the files may also enter their directory.
  package static func directoryPermissions(forFiles permissions: UInt32) -> UInt32 {
    permissions | (permissions & 0o444) >> 2
  }

  package static func createDirectory(_ path: String, filePermissions: UInt32 = ownerOnly) throws(SystemError) {
    try checked(tern_make_directory(path, directoryPermissions(forFiles: filePermissions)))
  }

  package static func syncDirectory(_ path: String) throws(SystemError) { try checked(tern_sync_directory(path)) }
  package static func rename(_ path: String, to target: String) throws(SystemError) {
    try checked(tern_rename(path, target))
  }
  package static func link(_ path: String, to target: String) throws(SystemError) {
    try checked(tern_hard_link(path, target))
  }

  /// A file, or an empty directory.
  package static func remove(_ path: String) throws(SystemError) { try checked(tern_remove(path)) }

  package static func isWritable(_ path: String) -> Bool { tern_access(path, false) == 0 }

  /// The bytes that this process can put into a new file in the directory; nil if that is unknown.
  package static func room(in directory: String) -> Int64? { try? checked(tern_room(directory)) }

  /// Throws unless the process may run the file, or enter the directory.
  package static func checkExecutable(_ path: String) throws(SystemError) { try checked(tern_access(path, true)) }

  package static func setPermissions(of path: String, to permissions: UInt32) throws(SystemError) {
    try checked(tern_set_permissions(path, permissions))
  }

  /// `name` may be a number.
  package static func setGroup(of path: String, to name: String) throws(SystemError) {
    guard let id: UInt32 = UInt32(name) ?? UInt32(exactly: tern_group_id(name)) else {
      throw SystemError("there is no group '\(name)'")
    }
    try checked(tern_set_group(path, id))
  }

  /// New whenever the file system of the path is mounted again; 0 if it is unknown.
  package static func mountID(of path: String) -> UInt64 { tern_mount_id(path) }
}
