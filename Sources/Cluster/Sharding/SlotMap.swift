package import TernEngine

/// Which server has which slots. A server without cluster mode has them all.
package struct SlotMap: Hashable, Sendable {
  package struct Shard: Hashable, Sendable {
    package var primary: ServerAddress
    /// Those that can be reached, as far as the cluster knows.
    package var replicas: [ServerAddress] = []

    package init(primary: ServerAddress, replicas: [ServerAddress] = []) {
      self.primary = primary
      self.replicas = replicas
    }
  }

  package private(set) var shards: [Shard] = []
  /// For each slot the index of its shard, or -1.
  private var owners = [Int16](repeating: -1, count: HashSlot.count)
  /// False: it is one server, where commands may touch any keys.
  package private(set) var isRedisCluster = true

  /// A server that is not part of a cluster.
  package static func single(_ address: ServerAddress) -> SlotMap {
    var map = SlotMap()
    map.shards = [Shard(primary: address)]
    map.owners = [Int16](repeating: 0, count: HashSlot.count)
    map.isRedisCluster = false
    return map
  }

  private init() {}

  /// From the reply to `CLUSTER SLOTS`: ranges of slots, each with its primary and then the replicas.
  ///
  /// - Parameter server: who has replied. A node that does not know its own address leaves it out.
  package init(_ reply: RESPValue, from server: ServerAddress) throws(Malformed) {
    guard case .array(let ranges) = reply else { throw Malformed("CLUSTER SLOTS: \(reply.text ?? "no list")") }
    for range in ranges {
      let parts = range.elements ?? []
      guard parts.count >= 3, let first = parts[0].integerValue, let last = parts[1].integerValue, first >= 0,
        first <= last,
        last < HashSlot.count, let primary = Self.address(parts[2], server)
      else { throw Malformed("CLUSTER SLOTS: a range that is not understood") }
      guard let index = index(of: primary) else {
        throw Malformed("CLUSTER SLOTS: more than \(Self.shardsMax) primaries")
      }
      for replica in parts.dropFirst(3).compactMap({ Self.address($0, server) })
      where !shards[index].replicas.contains(replica) {
        shards[index].replicas.append(replica)
      }
      for slot in Int(first)...Int(last) { owners[slot] = Int16(index) }
    }
  }

  private static func address(_ node: RESPValue, _ server: ServerAddress) -> ServerAddress? {
    guard let parts = node.elements, parts.count >= 2, let port = parts[1].integerValue, (1...65_535).contains(port)
    else { return nil }
    let host = parts[0].text ?? ""
    return ServerAddress(host: host.isEmpty || host == "?" ? server.host : host, port: Int(port))
  }

  /// Redis's specification recommends no more nodes than this.
  package static let shardsMax = 1000

  /// Nil if there are more.
  private mutating func index(of primary: ServerAddress) -> Int? {
    if let index = shards.firstIndex(where: { $0.primary == primary }) { return index }
    guard shards.count < Self.shardsMax else { return nil }
    shards.append(Shard(primary: primary))
    return shards.count - 1
  }

  /// The index of the shard that has the slot; nil if none has.
  package func owner(of slot: Int) -> Int? {
    guard owners.indices.contains(slot), owners[slot] >= 0 else { return nil }
    return Int(owners[slot])
  }

  package func primary(of slot: Int) -> ServerAddress? { owner(of: slot).map { shards[$0].primary } }

  /// A server has answered `MOVED`. The other slots that moved with it will be known by the next `CLUSTER SLOTS`.
  package mutating func move(_ slot: Int, to primary: ServerAddress) {
    guard isRedisCluster, owners.indices.contains(slot), let index = index(of: primary) else { return }
    owners[slot] = Int16(index)
  }

  /// The first range of slots that no server has; nil if all are served.
  package var gap: ClosedRange<Int>? {
    guard let first = owners.firstIndex(of: -1) else { return nil }
    let end: Int = owners[first...].firstIndex(where: { $0 >= 0 }) ?? owners.count
    return first...(end - 1)
  }

  /// For clients that ask here after the data have moved there.
  package var relocation: Relocation {
    Relocation(
      addresses: shards.map { "\($0.primary)" }, owners: isRedisCluster ? owners.map { UInt16(max(0, $0)) } : [])
  }
}
