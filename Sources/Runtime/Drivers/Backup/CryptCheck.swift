internal import TernBackup

/// Distinguishes an empty backup location from a location that is encrypted with another key.
///
/// rclone's `crypt` skips the names that it cannot decrypt, and older versions only mention them in the verbose log.
/// With a wrong key, the backup's folder also has another name, so the evidence may be at the root of the remote.
struct CryptCheck {
  let rclone: Rclone

  private static let wrongKey: BackupError = BackupError(
    "the remote has files that rclone cannot decrypt: check its password, password2 and other settings of crypt. "
      + "A backup with a new key needs a crypt remote over an empty folder")

  /// - Parameter names: the files in `location`, none of which belongs to a backup
  func confirmEmpty(_ location: String, names: some Sequence<String>) throws(BackupError) {
    // The encrypted name of an object is longer than any hash.
    guard !names.contains(where: { $0.utf8.count > 128 && !$0.contains(".") }) else {
      throw BackupError("the files there seem to be encrypted: name the crypt remote, and not the one below it")
    }
    let features: [Substring] = try rclone.run("backend", "features", location).lines
    // The root of any other remote is not ours to list: that of S3 has all buckets.
    guard features.contains(where: { $0.contains("\"UnWrap\": true") }) else { return }
    let root: String = Self.root(of: location, features)
    if root != location { try examine(location) }
    try examine(root)
  }

  private func examine(_ folder: String) throws(BackupError) {
    let listing: Rclone.Outcome = try rclone.attempt(
      "lsf", [folder], options: ["--crypt-show-mapping"], isVerbose: true)
    let log: [Substring] = listing.log.split(separator: "\n")
    // One wrong key in 256 decrypts a name without an error, to random bytes.
    let hasNoise: Bool = listing.lines.contains { $0.unicodeScalars.contains("\u{FFFD}") }
    if hasNoise || log.contains(where: Self.reportsForeignName) || log.contains(where: Self.reportsWrongSum) {
      throw Self.wrongKey
    }
    guard listing.hasListed else {
      throw BackupError("rclone cannot list the remote to check its key: \(listing.ending)")
    }
  }

  /// Any key decrypts a name that is only obfuscated. But its stored form begins with the sum of the true characters:
  /// `97.f` for `a`.
  private static func reportsWrongSum(_ line: Substring) -> Bool {
    guard let middle: Range<String.Index> = line.firstRange(of: ": Encrypts to \"") else { return false }
    let name: Substring = line[..<middle.lowerBound].split(separator: " ").last ?? ""
    let stored: [Substring] = line[middle.upperBound...].dropLast().split(separator: ".", maxSplits: 1)
    guard stored.count == 2, stored[1].count == name.count, let sum = Int(stored[0]) else { return false }
    let actual: Int = name.unicodeScalars.reduce(0) { $0 + Int($1.value) }
    return actual % 256 != sum
  }

  /// Ignores what is plainly not encrypted, such as `lost+found`, unless it is a part of a backup.
  private static func reportsForeignName(_ line: Substring) -> Bool {
    guard let end: String.Index = line.firstRange(of: ": Skipping undecryptable")?.lowerBound else { return false }
    let name: Substring = line[..<end].split(separator: " ").last ?? ""
    return name.hasPrefix("tern1-") || name.utf8.count >= 22 && !name.contains(".")
  }

  /// `vault:` for `vault:shop`, and for an alias of that.
  private static func root(of location: String, _ features: [Substring]) -> String {
    func value(_ key: String) -> Substring {
      features.first { $0.contains("\"\(key)\": ") }?.split(separator: "\"", omittingEmptySubsequences: false)
        .dropFirst(3).first ?? ""
    }
    let name: Substring = value("Name").prefix { $0 != "{" }
    if !name.hasPrefix(":"), !location.hasPrefix(name + ",") { return name + ":" }
    // A connection string, whose values may have colons, too.
    let pathColons: Int = value("Root").count { $0 == ":" }
    let parts: [Substring] = location.split(separator: ":", omittingEmptySubsequences: false)
    return parts.dropLast(pathColons + 1).joined(separator: ":") + ":"
  }
}
