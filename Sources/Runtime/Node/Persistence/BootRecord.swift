internal import TernEngine
package import TernFormats

/// The file `tern-quorum.boot`: until this boot of the system ends, the member's files have everything that it has acknowledged. See
/// `QuorumMachine+Boot.swift`. It is never synced, as a power failure makes it void anyway.
package struct BootRecord: Hashable, Sendable {
  /// Identifies the boot of the system.
  let boot: String
  /// Identifies the mounting of the volume; 0 if that is unknown. A volume that was mounted again may be an older snapshot.
  let mount: UInt64

  package init(boot: String, mount: UInt64) { (self.boot, self.mount) = (boot, mount) }

  private static func path(_ configuration: Configuration) -> String { FilePaths.join(configuration.dataDirectory, "tern-quorum.boot") }

  /// nil unless the record is of the member's start number `boots`, or of a later one that has not been stored with its promise.
  init?(_ fileSystem: any FileSystem, _ configuration: Configuration, boots: UInt64) {
    guard let bytes = try? fileSystem.contents(of: Self.path(configuration), byteCountMax: 256), bytes.last == 10 else { return nil }
    let words: [String] = bytes.dropLast().split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
    guard words.count == 3, let mount = UInt64(words[1]), let recorded = UInt64(words[2]), recorded >= boots else { return nil }
    self.init(boot: words[0], mount: mount)
  }

  /// A failure costs only the trust after a crash.
  package func write(boots: UInt64, _ fileSystem: any FileSystem, _ configuration: Configuration) {
    guard let file = try? fileSystem.open(Self.path(configuration), for: .replace) else { return }
    try? file.writeAll(Array("\(boot) \(mount) \(boots)\n".utf8))
    try? file.close()
  }

  package static func remove(_ fileSystem: any FileSystem, _ configuration: Configuration) throws(FileSystemError) {
    if try fileSystem.status(of: path(configuration)) != nil { try fileSystem.remove(path(configuration)) }
  }
}
