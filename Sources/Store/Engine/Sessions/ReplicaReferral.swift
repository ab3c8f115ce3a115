/// `CLIENT CAPA redirect`, as in Valkey 8. On a replica, such a client gets the primary's address
/// (`-REDIRECT host:port`) instead of possibly old data or an error for a write. After READONLY, it can read here. A
/// member that forwards commands serves the client itself.
package struct ReplicaReferral: Sendable {
  /// The client supports redirection.
  package var isWanted = false
  /// READONLY: the client accepts the replica's data.
  package var readsHere = false
  /// `CLIENT CAPA tern-script-writes`, which other nodes send. Errors of scripts then say whether data were changed
  /// (`CommandError.writtenMark`).
  package var tellsScriptWrites = false
}
