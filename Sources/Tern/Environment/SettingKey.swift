/// A setting that the environment or swift-configuration can give.
package enum SettingKey: String, CaseIterable {
  case port, addresses, unixSocket, directory, persistence, backup, restore, restoreTo, replicaOf, password,
    secondPassword, file, text, metricsLabel
  case leaderTimeout = "leaderTimeoutMilliseconds"
  case certificate = "tls.certificate"
  case key = "tls.key"
  case keyPassword = "tls.keyPassword"
  case authority = "tls.authority"
  case clientCertificates = "tls.clientCertificates"
  case join = "cluster.join"
  /// These two were removed, and are read only to say what replaces them.
  case members = "cluster.members"
  case durability = "cluster.durability"
  case size = "cluster.size"
  case votes = "cluster.votes"
  case zone = "cluster.zone"
  case name = "cluster.name"
  case own = "cluster.own"
  case forward = "cluster.forward"
  case quorum = "cluster.quorum"
  case sentinelPort = "cluster.sentinelPort"
  case replaceAfter = "cluster.replaceAfterMilliseconds"
  case electionTimeout = "cluster.electionTimeoutMilliseconds"
  case downAfter = "cluster.downAfterMilliseconds"
  case failoverTimeout = "cluster.failoverTimeoutMilliseconds"

  var path: [String] { rawValue.split(separator: ".").map(String.init) }

  /// `cluster.sentinelPort` is `TERN_CLUSTER_SENTINEL_PORT`.
  var variable: String {
    "TERN_" + rawValue.map { $0 == "." ? "_" : ($0.isUppercase ? "_" : "") + $0.uppercased() }.joined()
  }

  var isSecret: Bool { [.password, .secondPassword, .keyPassword].contains(self) }

  /// Without it, a node looks healthy while its data is at risk.
  var isEssential: Bool {
    [
      .directory, .persistence, .backup, .restore, .restoreTo, .replicaOf, .password, .certificate, .authority, .join,
    ].contains(self)
  }

  /// Names that people use by mistake, without `TERN_`. Most are directives, or variables of other servers.
  var mistakenNames: [String] {
    switch self {
    case .addresses: ["BIND", "ADDRESS", "LISTEN"]
    case .directory: ["DIR", "DATA_DIR", "DATADIR", "DATA_PATH"]
    case .persistence: ["APPENDONLY", "APPENDFSYNC", "FSYNC", "PERSIST", "AOF"]
    case .backup: ["BACKUP_DIR", "BACKUP_PATH", "BACKUP_TO"]
    case .restore: ["RESTORE_DIR", "RESTORE_PATH", "RESTORE_FROM"]
    case .restoreTo: ["RESTORE_AT", "RESTORE_TIME"]
    case .replicaOf: ["SLAVEOF"]
    case .password: ["AUTH", "REQUIREPASS", "MASTERAUTH", "PASSWORD_FILE", "CLUSTER_PASSWORD"]
    case .file: ["CONF", "CONFIG", "CONFIG_FILE"]
    case .certificate: ["CERT", "CERT_FILE", "TLS_CERT", "TLS_CERT_FILE", "TLS_CERT_PATH"]
    case .key: ["TLS_KEY_FILE"]
    case .keyPassword: ["TLS_KEY_FILE_PASS"]
    case .authority: ["TLS_CA", "TLS_CA_FILE", "TLS_CA_CERT", "TLS_CA_CERT_FILE"]
    case .clientCertificates: ["TLS_AUTH_CLIENTS"]
    case .join:
      [
        "JOIN", "PEERS", "SEEDS", "CLUSTER_PEERS", "CLUSTER_SEEDS", "CLUSTER_NODES", "CLUSTER_HOSTS",
        "CLUSTER_DISCOVERY", "MEMBERS",
      ]
    case .votes: ["VOTES", "CLUSTER_VOTER", "CLUSTER_VOTING"]
    case .zone: ["AVAILABILITY_ZONE"]
    case .own: ["MEMBER"]
    default: []
    }
  }
}
