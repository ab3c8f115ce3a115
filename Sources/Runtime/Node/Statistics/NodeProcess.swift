/// The process that a node runs in. The driver keeps it up to date.
package struct NodeProcess {
  package let identity: NodeCore.Identity
  /// Milliseconds since 1970.
  package let startedAt: Int64
  /// Where the node listens. Other nodes learn it in the replication handshake.
  package internal(set) var ports: ListeningPorts
  /// Nothing else runs in the process, so DEBUG may end it.
  package var isDedicated = false
  var roleSaves: RoleSaves = RoleSaves()
  /// Looks up the files and folders that a configuration names.
  package var environment = ConfigurationEnvironment()
  package var cpu = CPUUsage()
  package var memory = ProcessMemory()
  package let vitals: Vitals = Vitals()
  /// Those that MIGRATE keeps for its next call.
  package var idleMigrationConnections = 0

  init(_ identity: NodeCore.Identity, ports: ListeningPorts, startedAt: Int64) {
    self.identity = identity
    self.ports = ports
    self.startedAt = startedAt
  }
}
