// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runSets(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.scard("a")
  let _: [Bytes] = try db.sdiff(keys: ["a"])
  let _: [Bytes] = try db.sinter(keys: ["a"])
  let _: Int = try db.sintercard(keys: ["a"])
  let _: Int = try db.sismember("a", member: "a")
  let _: [Bytes] = try db.smembers("a")
  let _: [Int] = try db.smismember("a", members: ["a"])
  let _: [Bytes] = try db.srandmember("a")
  let _: ScanPage<[Bytes]> = try db.sscan("a", cursor: 1)
  let _: [Bytes] = try db.sunion(keys: ["a"])
  try db.sadd("a", members: ["a"])
  try db.sdiffstore(destination: "a", keys: ["a"])
  try db.sinterstore(destination: "a", keys: ["a"])
  try db.smove(source: "a", destination: "a", member: "a")
  try db.spop("a")
  try db.srem("a", members: ["a"])
  try db.sunionstore(destination: "a", keys: ["a"])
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

func awaitSets(_ store: TernKeyspace) async throws {
  let _: Int = try await store.sadd("a", members: ["a"])
  let _: Int = try await store.scard("a")
  let _: [Bytes] = try await store.sdiff(keys: ["a"])
  let _: Int = try await store.sdiffstore(destination: "a", keys: ["a"])
  let _: [Bytes] = try await store.sinter(keys: ["a"])
  let _: Int = try await store.sintercard(keys: ["a"])
  let _: Int = try await store.sinterstore(destination: "a", keys: ["a"])
  let _: Int = try await store.sismember("a", member: "a")
  let _: [Bytes] = try await store.smembers("a")
  let _: [Int] = try await store.smismember("a", members: ["a"])
  let _: Int = try await store.smove(source: "a", destination: "a", member: "a")
  let _: [Bytes] = try await store.spop("a")
  let _: [Bytes] = try await store.srandmember("a", count: 1)
  let _: Int = try await store.srem("a", members: ["a"])
  let _: ScanPage<[Bytes]> = try await store.sscan("a", cursor: 1, pattern: "b", count: 1)
  let _: [Bytes] = try await store.sunion(keys: ["a"])
  let _: Int = try await store.sunionstore(destination: "a", keys: ["a"])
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
