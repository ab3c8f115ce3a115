// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Tern

func runSets(_ node: Node) throws {
  let _: Int = try node.scard("a")
  let _: [Bytes] = try node.sdiff(keys: ["a"])
  let _: [Bytes] = try node.sinter(keys: ["a"])
  let _: Int = try node.sintercard(keys: ["a"])
  let _: Int = try node.sismember("a", member: "a")
  let _: [Bytes] = try node.smembers("a")
  let _: [Int] = try node.smismember("a", members: ["a"])
  let _: [Bytes] = try node.srandmember("a")
  let _: ScanPage<[Bytes]> = try node.sscan("a", cursor: 1)
  let _: [Bytes] = try node.sunion(keys: ["a"])
  try node.sadd("a", members: ["a"])
  try node.sdiffstore(destination: "a", keys: ["a"])
  try node.sinterstore(destination: "a", keys: ["a"])
  try node.smove(source: "a", destination: "a", member: "a")
  try node.spop("a")
  try node.srem("a", members: ["a"])
  try node.sunionstore(destination: "a", keys: ["a"])
}

func readSets(_ db: borrowing Reader) throws {
  let _: Int = try db.scard("a")
  let _: [Bytes] = try db.sdiff(keys: ["a"])
  let _: [Bytes] = try db.sinter(keys: ["a"])
  let _: Int = try db.sintercard(keys: ["a"], limit: 1)
  let _: Int = try db.sismember("a", member: "a")
  let _: [Bytes] = try db.smembers("a")
  let _: [Int] = try db.smismember("a", members: ["a"])
  let _: [Bytes] = try db.srandmember("a", count: 1)
  let _: ScanPage<[Bytes]> = try db.sscan("a", cursor: 1, pattern: "b", count: 1)
  let _: [Bytes] = try db.sunion(keys: ["a"])
}

func writeSets(_ db: borrowing Writer) throws {
  let _: Int = try db.scard("a")
  let _: [Bytes] = try db.sdiff(keys: ["a"])
  let _: [Bytes] = try db.sinter(keys: ["a"])
  let _: Int = try db.sintercard(keys: ["a"], limit: 1)
  let _: Int = try db.sismember("a", member: "a")
  let _: [Bytes] = try db.smembers("a")
  let _: [Int] = try db.smismember("a", members: ["a"])
  let _: [Bytes] = try db.srandmember("a", count: 1)
  let _: ScanPage<[Bytes]> = try db.sscan("a", cursor: 1, pattern: "b", count: 1)
  let _: [Bytes] = try db.sunion(keys: ["a"])
  let _: Int = try db.sadd("a", members: ["a"])
  let _: Int = try db.sdiffstore(destination: "a", keys: ["a"])
  let _: Int = try db.sinterstore(destination: "a", keys: ["a"])
  let _: Int = try db.smove(source: "a", destination: "a", member: "a")
  let _: [Bytes] = try db.spop("a", count: 1)
  let _: Int = try db.srem("a", members: ["a"])
  let _: Int = try db.sunionstore(destination: "a", keys: ["a"])
}

func leadSets(_ leader: Leader) async throws {
  let _: Int = try await leader.sadd("a", members: ["a"])
  let _: Int = try await leader.scard("a")
  let _: [Bytes] = try await leader.sdiff(keys: ["a"])
  let _: Int = try await leader.sdiffstore(destination: "a", keys: ["a"])
  let _: [Bytes] = try await leader.sinter(keys: ["a"])
  let _: Int = try await leader.sintercard(keys: ["a"])
  let _: Int = try await leader.sinterstore(destination: "a", keys: ["a"])
  let _: Int = try await leader.sismember("a", member: "a")
  let _: [Bytes] = try await leader.smembers("a")
  let _: [Int] = try await leader.smismember("a", members: ["a"])
  let _: Int = try await leader.smove(source: "a", destination: "a", member: "a")
  let _: [Bytes] = try await leader.spop("a")
  let _: [Bytes] = try await leader.srandmember("a", count: 1)
  let _: Int = try await leader.srem("a", members: ["a"])
  let _: ScanPage<[Bytes]> = try await leader.sscan("a", cursor: 1, pattern: "b", count: 1)
  let _: [Bytes] = try await leader.sunion(keys: ["a"])
  let _: Int = try await leader.sunionstore(destination: "a", keys: ["a"])
}

func declareSets() {
  let _: KeyspaceCommand<Int> = .sadd("a", members: ["a"])
  let _: KeyspaceCommand<Int> = .scard("a")
  let _: KeyspaceCommand<Int> = .sdiffstore(destination: "a", keys: ["a"])
  let _: KeyspaceCommand<Int> = .sintercard(keys: ["a"], limit: 1)
  let _: KeyspaceCommand<Int> = .sinterstore(destination: "a", keys: ["a"])
  let _: KeyspaceCommand<Int> = .sismember("a", member: "a")
  let _: KeyspaceCommand<Int> = .smove(source: "a", destination: "a", member: "a")
  let _: KeyspaceCommand<Int> = .srem("a", members: ["a"])
  let _: KeyspaceCommand<Int> = .sunionstore(destination: "a", keys: ["a"])
  let _:
    KeyspaceCommand<
      ScanPage<[Bytes]>
    > = .sscan("a", cursor: 1, pattern: "b", count: 1)
  let _: KeyspaceCommand<[Bytes]> = .sdiff(keys: ["a"])
  let _: KeyspaceCommand<[Bytes]> = .sinter(keys: ["a"])
  let _: KeyspaceCommand<[Bytes]> = .smembers("a")
  let _: KeyspaceCommand<[Bytes]> = .spop("a", count: 1)
  let _: KeyspaceCommand<[Bytes]> = .srandmember("a", count: 1)
  let _: KeyspaceCommand<[Bytes]> = .sunion(keys: ["a"])
  let _: KeyspaceCommand<[Int]> = .smismember("a", members: ["a"])
}
