import TernDrivers
import TernNode

/// Variables that configure a node in a Swift program. `tern-server` does not read them, which is easy to miss in a
/// container.
enum UnreadVariables {
  private static let directives: KeyValuePairs<String, String> = [
    "TERN_CLUSTER_JOIN": "tern-join", "TERN_JOIN": "tern-join", "TERN_CLUSTER_MEMBERS": "tern-join",
    "TERN_DIRECTORY": "dir",
    "TERN_DIR": "dir", "TERN_PERSISTENCE": "appendonly", "TERN_BACKUP": "tern-backup-dir",
    "TERN_PASSWORD": "requirepass",
    "TERN_TLS_CERTIFICATE": "tls-cert-file",
  ]

  static func warnings(for configuration: Configuration) -> [String] {
    directives.filter { CurrentProcess.variable($0.key) != nil && !configuration.givenDirectives.contains($0.value) }
      .map { "tern-server does not read the variable \($0.key): use the option --\($0.value)" }
  }
}
