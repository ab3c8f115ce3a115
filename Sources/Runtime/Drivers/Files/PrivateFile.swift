internal import TernFormats

/// A temporary file that only this user can read, also in a shared folder. It is removed with its last reference.
final class PrivateFile {
  private let file: PosixFile
  var path: String { file.path }

  /// - Parameter stem: the beginning of the path
  init(stem: String, contents: [UInt8] = []) throws(FileSystemError) {
    let path: String = stem + String(UInt64.random(in: 0 ... .max), radix: 16)
    do throws(FileSystemError) {
      try Self.opened(path, .create).writeAll(contents)
      file = try Self.opened(path, .read)
    } catch {
      try? SystemFile.remove(path)
      throw error
    }
  }

  deinit { removeName() }

  /// Processes that have opened the file can go on using it, and a crash leaves nothing behind.
  func removeName() { try? SystemFile.remove(path) }

  func contents() throws(FileSystemError) -> [UInt8] { try file.bytes(at: 0, count: try file.byteCount()) }

  private static func opened(_ path: String, _ opening: SystemFile.Opening) throws(FileSystemError) -> PosixFile {
    try PosixFileSystem.check(.open, path) { () throws(SystemError) in
      PosixFile(path: path, descriptor: try SystemFile.open(path, opening, permissions: 0o600))
    }
  }
}
