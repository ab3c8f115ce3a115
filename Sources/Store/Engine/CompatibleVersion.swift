/// The Redis version that INFO, HELLO, RDB files and `--version` report. The commands are those of Redis 7.4. Client
/// libraries enable features by version, so a higher one would be wrong. Files and replication use RDB version 10 where
/// they can, which Redis 7.0 reads.
package enum CompatibleVersion {
  package static let redis = "7.4.1"
  /// The version as scripts compare it, with one byte for each part.
  package static let number = 0x07_04_01
}
