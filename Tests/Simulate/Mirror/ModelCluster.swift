import TernEngine
import TernFormats
import TernNode
import TernSharding

/// A Redis Cluster, or a single server: shards behind the rules for slots
/// (https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/).
///
/// All servers agree on the owners of the slots, and a key that `MIGRATE` has moved is on the replicas at once.
final class ModelCluster {
  let time: Timeline
  let shards: [ModelShard]
  var isRedisCluster: Bool { shards.count > 1 }
  /// Slots that have left their first owner.
  private var owners: [Int: Int] = [:]
  private var migration: (slot: Int, to: Int)?
  var scripts: ModelScripts = ModelScripts()

  init(_ time: Timeline, shards count: Int, hasReplicas: Bool) {
    self.time = time
    shards = (0..<count).map { ModelShard(time, host: "shard\($0)", hasReplica: hasReplicas) }
    time.every(100...100) { [self] in
      for shard in shards {
        shard.core?.tick(now: time.now)
        shard.settle()
      }
    }
  }

  private func owner(of slot: Int) -> ModelShard { shards[owners[slot] ?? slot * shards.count / HashSlot.count] }

  /// The shard where a client finds the key.
  func holder(of key: [UInt8]) -> ModelShard {
    let slot: Int = HashSlot.of(key)
    guard let migration, migration.slot == slot, !owner(of: slot).has(key) else { return owner(of: slot) }
    return shards[migration.to]
  }

  /// The error for a command whose keys the shard does not serve.
  func redirection(of commands: [[[UInt8]]], at shard: ModelShard, isAsking: Bool) -> String? {
    guard isRedisCluster, let table = shard.core?.engine.table else { return nil }
    let keys: [[UInt8]] = commands.flatMap { words -> [[UInt8]] in
      guard let spec = table.find(declared: String(decoding: words[0], as: UTF8.self))?.pointee.spec else { return [] }
      return ArgumentList.withViews(of: words) { views in
        views.baseAddress.map { KeyReference.find(spec, $0, views.count).map { words[$0.index] } } ?? []
      }
    }
    guard let slot = keys.first.map({ HashSlot.of($0) }) else { return nil }
    guard keys.allSatisfy({ HashSlot.of($0) == slot }) else {
      return "CROSSSLOT Keys in request don't hash to the same slot"
    }
    let missing: Int = migration?.slot == slot ? keys.count { !shard.has($0) } : 0
    if owner(of: slot) === shard {
      guard let migration, missing > 0 else { return nil }
      return missing == keys.count
        ? "ASK \(slot) \(shards[migration.to].address)" : "TRYAGAIN Multiple keys request during rehashing of slot"
    }
    guard isAsking, let migration, migration.slot == slot, shards[migration.to] === shard else {
      return "MOVED \(slot) \(owner(of: slot).address)"
    }
    return missing > 0 && Set(keys).count > 1 ? "TRYAGAIN Multiple keys request during rehashing of slot" : nil
  }

  /// The command as the shard's engine must get it: see `ModelScripts`.
  func refusing(_ command: [[UInt8]], at shard: ModelShard) -> [[UInt8]] {
    let leaving: Int? = migration.flatMap { owner(of: $0.slot) === shard ? $0.slot : nil }
    return scripts.refusing(command, isLeaving: { $0 == leaving }, isServed: { owner(of: $0) === shard })
  }

  /// The reply to `CLUSTER SLOTS`.
  var slots: RESPValue {
    let firsts: [Int] = shards.indices.map { ($0 * HashSlot.count + shards.count - 1) / shards.count }
    let bounds: [Int] = Set(firsts + owners.keys.flatMap { [$0, $0 + 1] } + [HashSlot.count]).sorted()
    return .array(
      zip(bounds, bounds.dropFirst()).map { first, end in
        let servers: [ServerAddress] = [owner(of: first).address, owner(of: first).replica].compactMap { $0 }
        return .array(
          [.integer(Int64(first)), .integer(Int64(end - 1))]
            + servers.map { .array([.bulkString(Array($0.host.utf8)), .integer(Int64($0.port))]) })
      })
  }

  /// The part of the reply to `CLUSTER NODES` that shows a slot on its way.
  func nodes(at shard: ModelShard) -> String {
    guard let migration, owner(of: migration.slot) === shard || shards[migration.to] === shard else {
      return "id myself,master\n"
    }
    return "id myself,master [\(migration.slot)->-id]\n"
  }

  /// Moves the slot key by key, as `redis-cli --cluster reshard` does.
  func reshard(_ slot: Int) {
    let to: Int = time.pick(from: Array(shards.indices))
    guard migration == nil, shards[to] !== owner(of: slot) else { return }
    time.note("slot \(slot) begins to move from \(owner(of: slot).address) to \(shards[to].address)")
    migration = (slot, to)
    moveNextKey(slot, to)
  }

  var isResharding: Bool { migration != nil }

  /// Begins to move the slot to the next shard, and returns a closure that moves its keys.
  func beginMoving(_ slot: Int) -> () -> Void {
    let to: Int = ((shards.firstIndex { $0 === owner(of: slot) } ?? 0) + 1) % shards.count
    migration = (slot, to)
    return { [self] in moveNextKey(slot, to) }
  }

  private func moveNextKey(_ slot: Int, _ index: Int) {
    let (from, to): (ModelShard, ModelShard) = (owner(of: slot), shards[index])
    // An empty script counts as a write, so it shows whether writes are paused.
    if [from, to].allSatisfy({ !$0.call([words("EVAL return 0")]).isEmpty }) {
      guard let key = from.keys(in: slot).first else {
        time.note("slot \(slot) has moved")
        (owners[slot], migration) = (index, nil)
        return
      }
      let found: [RESPValue] = from.call(["PEXPIRETIME", "DUMP", "DEL"].map { [Array($0.utf8), key] })
      if let payload = found[1].bytes {
        to.call([
          words("RESTORE") + [key] + words("\(max(0, found[0].integerValue ?? 0))") + [payload]
            + words("REPLACE ABSTTL")
        ])
      }
      for shard in [from, to] { shard.replicateAll() }
    }
    time.after(time.pick(1...40)) { [self] in moveNextKey(slot, index) }
  }

  /// Returns the key.
  func evict(from shard: ModelShard) -> [UInt8]? {
    let keys: [[UInt8]] = shard.keys().filter { $0 != Array("__tern:mirror".utf8) }
    guard !keys.isEmpty, case let key = time.pick(from: keys), shard.call([words("DEL") + [key]]).first == .integer(1)
    else { return nil }
    time.note("\(shard.address) evicts \(printable(key))")
    shard.core?.engine.evictedKeys += 1
    return key
  }
}
