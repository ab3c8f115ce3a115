internal import TernEngine
internal import TernFormats

/// The file `tern-quorum.boot`: how the member's volume was mounted at its last start. A volume that is mounted again
/// after a crash may be an older snapshot. The record can only take trust away, so it is never synced.
package struct BootRecord: Hashable, Sendable {
  /// Identifies the boot of the system.
  private let boot: String
  /// Identifies the mounting of the volume within that boot; 0 if that is unknown.
  private let mount: UInt64

  package init(boot: String, mount: UInt64) { (self.boot, self.mount) = (boot, mount) }

  private static func path(_ configuration: Configuration) -> String {
    FilePaths.join(configuration.dataDirectory, "tern-quorum.boot")
  }

  init?(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    guard let bytes = try? fileSystem.contents(of: Self.path(configuration), byteCountMax: 256), bytes.last == 10 else {
      return nil
    }
    let words: [String] = bytes.dropLast().split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
    guard words.count >= 2, let mount = UInt64(words[1]) else { return nil }
    self.init(boot: words[0], mount: mount)
  }

  func showsNewMount(since earlier: BootRecord) -> Bool {
    boot == earlier.boot && mount != earlier.mount && min(mount, earlier.mount) > 0
  }

  /// Never add a third word: with it, release 929bcfcd trusts a log that was not synced.
  func write(_ fileSystem: any FileSystem, _ configuration: Configuration) {
    guard let file = try? fileSystem.open(Self.path(configuration), for: .replace) else { return }
    try? file.writeAll(Array("\(boot) \(mount)\n".utf8))
    try? file.close()
  }
}
