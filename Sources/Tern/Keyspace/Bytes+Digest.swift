internal import TernEngine

extension Bytes {
  /// The first 128 bits of the SHA-256 hash, as 32 hexadecimal digits. It stands for a secret in the name of a key,
  /// which dashboards and backups show.
  package var digest: Bytes { Bytes(Hex.text(SHA256.digest(array).prefix(16))) }
}
