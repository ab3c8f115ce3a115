/// Accounts for memory: what uses it, and which limit applies.
///
/// | What | In INFO | Counts towards |
/// |---|---|---|
/// | keys and values | `used_memory_dataset` | `maxmemory` |
/// | input and unsent output of clients, MULTI queues, subscriptions | `mem_clients_normal` | see below |
/// | the part of that output for invalidation messages | `mem_clients_normal` | `maxmemory-clients` |
/// | the replication backlog | `mem_replication_backlog` | `maxmemory` |
/// | the log for slow replicas | `mem_clients_slaves` | `client-output-buffer-limit replica` |
/// | the log for the append-only file | `mem_aof_buffer` | nothing |
/// | replaced values that a snapshot needs, and `ExemptKeys` | `mem_not_counted_for_evict` | nothing |
/// | tables for tracking, subscriptions and the slowlog | `used_memory_overhead` | `maxmemory` |
/// | the interpreter, scripts and function libraries | `used_memory_vm_total`, `used_memory_scripts` | `maxmemory` |
///
/// The input, output, queues and subscriptions of clients count towards `maxmemory` and `maxmemory-clients`. Their
/// unsent output also counts towards `client-output-buffer-limit`.
///
/// Memory that grows when keys are evicted does not count towards `maxmemory`. Otherwise each eviction would cause the
/// next one.
///
/// A connection's share is updated when its driver reports it (`noteBuffers`), when a command has increased it, and
/// when the connection closes. Everything is updated ten times a second, and for INFO and MEMORY STATS.
package struct MemoryUse: Sendable {
  /// The sum for all connections.
  package internal(set) var sessions = SessionMemory()
  /// The part of the log that belongs to the backlog.
  package internal(set) var backlog = 0
  /// The rest of the log, which slow replicas, the append-only file or the embedding program still need.
  package internal(set) var lateLog = 0
  /// The part of `lateLog` that the slowest replica needs.
  package internal(set) var replicaLog = 0
  package internal(set) var tables = 0
  package internal(set) var scripts = ScriptMemory()
  /// The memory of the empty engine.
  package internal(set) var startup = 0
  package internal(set) var peak = 0
  package var writeLimit: WriteLimit = WriteLimit()
  package init() {}

  package var clients: Int { sessions.clients + sessions.sparedClients }
  package var replicas: Int { sessions.replicas + replicaLog }
  /// All memory outside of the heap.
  package var total: Int { sessions.total + backlog + lateLog + tables + scripts.total + startup }
  /// The part of `total` that does not cause evictions.
  var uncounted: Int { sessions.uncounted + lateLog }
}

/// The memory of one connection, or of all.
package struct SessionMemory: Sendable, Equatable {
  /// Connections to which `maxmemory-clients` applies.
  package internal(set) var clients = 0
  /// Exempt connections: the primary's link, and clients with CLIENT NO-EVICT.
  var sparedClients = 0
  var replicas = 0
  /// The part that does not cause evictions: messages about evicted keys, and output for replicas and other members.
  var uncounted = 0

  var total: Int { clients + sparedClients + replicas }

  init() {}

  /// - Parameter invalidationBytes: the maximum size of messages about evicted keys
  init(_ session: Session, invalidationBytes: Int) {
    let bytes = session.memoryBytes
    if session.gates.contains(.replica) {
      replicas = bytes
      uncounted = session.outputBytes
    } else {
      if session.gates.isDisjoint(with: [.primaryLink, .loader, .noEvict]) {
        clients = bytes
      } else {
        sparedClients = bytes
      }
      uncounted = session.origin == nil ? min(session.outputBytes, invalidationBytes) : session.outputBytes
    }
  }

  mutating func replace(_ old: SessionMemory, by new: SessionMemory) {
    clients += new.clients - old.clients
    sparedClients += new.sparedClients - old.sparedClients
    replicas += new.replicas - old.replicas
    uncounted += new.uncounted - old.uncounted
  }
}
