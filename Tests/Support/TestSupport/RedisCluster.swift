import Foundation
package import TernEngine

/// A cluster of real redis-servers on loopback: primaries that share the slots evenly, each with a replica. It ends
/// with this object.
package final class RedisCluster {
  package private(set) var primaries: [RedisServer] = []
  package private(set) var replicas: [RedisServer] = []

  package var all: [RedisServer] { primaries + replicas }
  /// `127.0.0.1:port` of each.
  package var addresses: [String] { all.map { "127.0.0.1:\($0.port)" } }

  /// - Parameters:
  ///   - timeout: how long a server is silent before the others take it for dead, in milliseconds
  ///   - options: for each server
  package init(primaries count: Int = 3, hasReplicas: Bool = true, timeout: Int = 1000, _ options: [String] = []) throws
  {
    let total = hasReplicas ? 2 * count : count
    let ports = try FreePorts.find(2 * total)
    for i in 0..<total {
      let cluster = [
        "--cluster-enabled", "yes", "--cluster-node-timeout", "\(timeout)", "--cluster-port", "\(ports[total + i])",
        // A replica that was cut off for a while may be promoted all the same.
        "--cluster-replica-validity-factor", "0", "--repl-diskless-sync-delay", "0",
        // The others know of a replica after its first bytes, which are a ping if nothing is written.
        "--repl-ping-replica-period", "1",
      ]
      let server = try RedisServer(cluster + options, port: ports[i])
      if i < count { primaries.append(server) } else { replicas.append(server) }
    }
    for (i, server) in all.enumerated() {
      try server.call("CLUSTER", "SET-CONFIG-EPOCH", "\(i + 1)")
      if i > 0 { try primaries[0].call("CLUSTER", "MEET", "127.0.0.1", "\(ports[i])", "\(ports[total + i])") }
    }
    for (i, primary) in primaries.enumerated() {
      try primary.call("CLUSTER", "ADDSLOTSRANGE", "\(i * 16_384 / count)", "\((i + 1) * 16_384 / count - 1)")
    }
    try wait("the servers know each other") { try all.allSatisfy { try info($0)["cluster_known_nodes"] == "\(total)" } }
    for (i, replica) in replicas.enumerated() { try replica.call("CLUSTER", "REPLICATE", id(of: primaries[i])) }
    try wait("the cluster is complete") { try isComplete() }
  }

  /// All slots are served, and each replica has its primary's data.
  private func isComplete() throws -> Bool {
    try all.allSatisfy { try info($0)["cluster_state"] == "ok" }
      && replicas.allSatisfy { try ($0.call("INFO", "replication").text ?? "").contains("master_link_status:up") }
      && (replicas.isEmpty || slots().allSatisfy { $0 >= 4 })
  }

  /// The numbers of parts of each range: the last is a replica.
  private func slots() throws -> [Int] {
    try primaries[0].call("CLUSTER", "SLOTS").elements?.map { $0.elements?.count ?? 0 } ?? []
  }

  package func id(of server: RedisServer) throws -> String { try server.call("CLUSTER", "MYID").text ?? "" }

  package func info(_ server: RedisServer) throws -> InfoText { InfoText(try server.call("CLUSTER", "INFO")) }

  package func wait(_ what: String, _ condition: () throws -> Bool) throws {
    try blockUntil("\(what): \(all.map(\.log).joined(separator: "\n"))") { (try? condition()) == true }
  }

  /// Kills a primary without warning. Returns when its replica serves the slots.
  package func failOver(_ index: Int) throws {
    primaries[index].stop()
    let replica = replicas[index]
    try wait("the replica takes over") {
      try (replica.call("INFO", "replication").text ?? "").contains("role:master")
        && info(replica)["cluster_state"] == "ok"
    }
    primaries[index] = replica
    replicas.remove(at: index)
  }

  /// Moves the slot of a key to another primary, as an operator's tools do. `whileMoving` runs when new keys of the
  /// slot already belong there.
  package func move(slotOf key: String, to index: Int, whileMoving: () async throws -> Void = {}) async throws {
    let slot = "\(HashSlot.of(Array(key.utf8)))"
    guard let source = try server(of: key) else { throw TestFailure("no server has the slot \(slot)") }
    let target = primaries[index]
    guard source !== target else { return }
    try target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", id(of: source))
    try source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", id(of: target))
    try await whileMoving()
    while let keys = try source.call("CLUSTER", "GETKEYSINSLOT", slot, "100").elements?.compactMap(\.bytes),
      !keys.isEmpty
    {
      let words = ["MIGRATE", "127.0.0.1", "\(target.port)", "", "0", "5000", "KEYS"]
      try source.call(bytes: words.map { Array($0.utf8) } + keys)
    }
    for server in [target, source] + primaries { try server.call("CLUSTER", "SETSLOT", slot, "NODE", id(of: target)) }
  }

  /// Moves slots with all their keys, as an operator does. Blocks until that is done: a thousand slots take some
  /// seconds.
  package func reshard(_ count: Int, from: Int, to: Int) throws {
    let output = try RedisProgram.commandLine.output([
      "--cluster", "reshard", "127.0.0.1:\(primaries[from].port)", "--cluster-from", id(of: primaries[from]),
      "--cluster-to",
      id(of: primaries[to]), "--cluster-slots", "\(count)", "--cluster-yes", "--cluster-pipeline", "100",
    ])
    guard !output.contains("[ERR]"), !output.contains("Node 127.0.0.1") || output.contains("Moving slot") else {
      throw TestFailure("redis-cli does not reshard: \(output.suffix(1000))")
    }
  }

  /// The number of keys on all primaries.
  package var keyCount: Int {
    get throws { try primaries.reduce(0) { $0 + Int(try $1.call("DBSIZE").integerValue ?? 0) } }
  }

  /// Sends a command to the primary that has the key's slot, as a client of a cluster would.
  package func ask(_ words: String...) throws -> RESPValue {
    guard let server = try server(of: words[1]) else { throw TestFailure("no server has the slot of '\(words[1])'") }
    return try server.call(bytes: words.map { Array($0.utf8) })
  }

  /// The primary that has the key's slot.
  package func server(of key: String) throws -> RedisServer? { try server(ofSlot: HashSlot.of(Array(key.utf8))) }

  package func server(ofSlot slot: Int) throws -> RedisServer? {
    let ranges = try (primaries.last ?? all[0]).call("CLUSTER", "SLOTS").elements ?? []
    for range in ranges {
      guard let parts = range.elements, let first = parts[0].integerValue, let last = parts[1].integerValue,
        (first...last).contains(Int64(slot))
      else { continue }
      let port = parts[2].elements?[1].integerValue ?? 0
      if let server = all.first(where: { $0.port == port }) { return server }
    }
    return nil
  }
}
