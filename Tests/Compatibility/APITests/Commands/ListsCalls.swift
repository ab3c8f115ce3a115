// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runLists(_ db: StandaloneKeyspace) throws {
  let _: Bytes? = try db.lindex("a", index: 1)
  let _: Int = try db.llen("a")
  let _: [Int] = try db.lpos("a", element: "a")
  let _: [Bytes] = try db.lrange("a", start: 1, stop: 1)
  try db.linsert("a", where: .before, pivot: "a", element: "a")
  try db.lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  try db.lmpop(keys: ["a"], where: .left)
  try db.lpop("a")
  try db.lpush("a", elements: ["a"])
  try db.lpushx("a", elements: ["a"])
  try db.lrem("a", count: 1, element: "a")
  try db.lset("a", index: 1, element: "a")
  try db.ltrim("a", start: 1, stop: 1)
  try db.rpop("a")
  try db.rpoplpush(source: "a", destination: "a")
  try db.rpush("a", elements: ["a"])
  try db.rpushx("a", elements: ["a"])
}

func readLists(_ db: borrowing Reader) throws {
  let _: Bytes? = try db.lindex("a", index: 1)
  let _: Int = try db.llen("a")
  let _: [Int] = try db.lpos("a", element: "a", rank: 1, numMatches: 1, len: 1)
  let _: [Bytes] = try db.lrange("a", start: 1, stop: 1)
}

func writeLists(_ db: borrowing Writer) throws {
  let _: Bytes? = try db.lindex("a", index: 1)
  let _: Int = try db.llen("a")
  let _: [Int] = try db.lpos("a", element: "a", rank: 1, numMatches: 1, len: 1)
  let _: [Bytes] = try db.lrange("a", start: 1, stop: 1)
  let _: Int = try db.linsert("a", where: .before, pivot: "a", element: "a")
  let _: Bytes? = try db.lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  let _: Popped<[Bytes]>? = try db.lmpop(keys: ["a"], where: .left, count: 1)
  let _: [Bytes] = try db.lpop("a", count: 1)
  let _: Int = try db.lpush("a", elements: ["a"])
  let _: Int = try db.lpushx("a", elements: ["a"])
  let _: Int = try db.lrem("a", count: 1, element: "a")
  try db.lset("a", index: 1, element: "a")
  try db.ltrim("a", start: 1, stop: 1)
  let _: [Bytes] = try db.rpop("a", count: 1)
  let _: Bytes? = try db.rpoplpush(source: "a", destination: "a")
  let _: Int = try db.rpush("a", elements: ["a"])
  let _: Int = try db.rpushx("a", elements: ["a"])
}

func waitLists(_ store: TernKeyspace) async throws {
  let _: Bytes? = try await store.blmove(source: "a", destination: "a", wherefrom: .left, whereto: .left, timeout: 1.5)
  let _: Popped<[Bytes]>? = try await store.blmpop(timeout: 1.5, keys: ["a"], where: .left, count: 1)
  let _: Popped<Bytes>? = try await store.blpop(keys: ["a"], timeout: 1.5)
  let _: Popped<Bytes>? = try await store.brpop(keys: ["a"], timeout: 1.5)
  let _: Bytes? = try await store.brpoplpush(source: "a", destination: "a", timeout: 1.5)
}

func awaitLists(_ store: TernKeyspace) async throws {
  let _: Bytes? = try await store.lindex("a", index: 1)
  let _: Int = try await store.linsert("a", where: .before, pivot: "a", element: "a")
  let _: Int = try await store.llen("a")
  let _: Bytes? = try await store.lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  let _: Popped<[Bytes]>? = try await store.lmpop(keys: ["a"], where: .left, count: 1)
  let _: [Bytes] = try await store.lpop("a")
  let _: [Int] = try await store.lpos("a", element: "a", rank: 1, numMatches: 1, len: 1)
  let _: Int = try await store.lpush("a", elements: ["a"])
  let _: Int = try await store.lpushx("a", elements: ["a"])
  let _: [Bytes] = try await store.lrange("a", start: 1, stop: 1)
  let _: Int = try await store.lrem("a", count: 1, element: "a")
  try await store.lset("a", index: 1, element: "a")
  try await store.ltrim("a", start: 1, stop: 1)
  let _: [Bytes] = try await store.rpop("a")
  let _: Bytes? = try await store.rpoplpush(source: "a", destination: "a")
  let _: Int = try await store.rpush("a", elements: ["a"])
  let _: Int = try await store.rpushx("a", elements: ["a"])
}

func declareLists() {
  let _: KeyspaceCommand<Bytes?> = .lindex("a", index: 1)
  let _: KeyspaceCommand<Bytes?> = .lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  let _: KeyspaceCommand<Bytes?> = .rpoplpush(source: "a", destination: "a")
  let _: KeyspaceCommand<Int> = .linsert("a", where: .before, pivot: "a", element: "a")
  let _: KeyspaceCommand<Int> = .llen("a")
  let _: KeyspaceCommand<Int> = .lpush("a", elements: ["a"])
  let _: KeyspaceCommand<Int> = .lpushx("a", elements: ["a"])
  let _: KeyspaceCommand<Int> = .lrem("a", count: 1, element: "a")
  let _: KeyspaceCommand<Int> = .rpush("a", elements: ["a"])
  let _: KeyspaceCommand<Int> = .rpushx("a", elements: ["a"])
  let _: KeyspaceCommand<Popped<[Bytes]>?> = .lmpop(keys: ["a"], where: .left, count: 1)
  let _: KeyspaceCommand<Void> = .lset("a", index: 1, element: "a")
  let _: KeyspaceCommand<Void> = .ltrim("a", start: 1, stop: 1)
  let _: KeyspaceCommand<[Bytes]> = .lpop("a", count: 1)
  let _: KeyspaceCommand<[Bytes]> = .lrange("a", start: 1, stop: 1)
  let _: KeyspaceCommand<[Bytes]> = .rpop("a", count: 1)
  let _: KeyspaceCommand<[Int]> = .lpos("a", element: "a", rank: 1, numMatches: 1, len: 1)
}

func optionsLists() {
  let _: [BLMOVE.Wherefrom] = [.left, .right]
  let _: [BLMOVE.Whereto] = [.left, .right]
  let _: [BLMPOP.Where] = [.left, .right]
  let _: [LINSERT.Where] = [.before, .after]
  let _: [LMOVE.Wherefrom] = [.left, .right]
  let _: [LMOVE.Whereto] = [.left, .right]
  let _: [LMPOP.Where] = [.left, .right]
}
