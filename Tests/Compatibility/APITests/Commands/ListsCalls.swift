// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Tern

func runLists(_ node: Node) throws {
  let _: Bytes? = try node.lindex("a", index: 1)
  let _: Int = try node.llen("a")
  let _: [Int] = try node.lpos("a", element: "a")
  let _: [Bytes] = try node.lrange("a", start: 1, stop: 1)
  try node.linsert("a", where: .before, pivot: "a", element: "a")
  try node.lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  try node.lmpop(keys: ["a"], where: .left)
  try node.lpop("a")
  try node.lpush("a", elements: ["a"])
  try node.lpushx("a", elements: ["a"])
  try node.lrem("a", count: 1, element: "a")
  try node.lset("a", index: 1, element: "a")
  try node.ltrim("a", start: 1, stop: 1)
  try node.rpop("a")
  try node.rpoplpush(source: "a", destination: "a")
  try node.rpush("a", elements: ["a"])
  try node.rpushx("a", elements: ["a"])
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

func waitLists(_ node: Node) async throws {
  let _: Bytes? = try await node.blmove(source: "a", destination: "a", wherefrom: .left, whereto: .left, timeout: 1.5)
  let _: Popped<[Bytes]>? = try await node.blmpop(timeout: 1.5, keys: ["a"], where: .left, count: 1)
  let _: Popped<Bytes>? = try await node.blpop(keys: ["a"], timeout: 1.5)
  let _: Popped<Bytes>? = try await node.brpop(keys: ["a"], timeout: 1.5)
  let _: Bytes? = try await node.brpoplpush(source: "a", destination: "a", timeout: 1.5)
}

func leadLists(_ leader: Leader) async throws {
  let _: Bytes? = try await leader.lindex("a", index: 1)
  let _: Int = try await leader.linsert("a", where: .before, pivot: "a", element: "a")
  let _: Int = try await leader.llen("a")
  let _: Bytes? = try await leader.lmove(source: "a", destination: "a", wherefrom: .left, whereto: .left)
  let _: Popped<[Bytes]>? = try await leader.lmpop(keys: ["a"], where: .left, count: 1)
  let _: [Bytes] = try await leader.lpop("a")
  let _: [Int] = try await leader.lpos("a", element: "a", rank: 1, numMatches: 1, len: 1)
  let _: Int = try await leader.lpush("a", elements: ["a"])
  let _: Int = try await leader.lpushx("a", elements: ["a"])
  let _: [Bytes] = try await leader.lrange("a", start: 1, stop: 1)
  let _: Int = try await leader.lrem("a", count: 1, element: "a")
  try await leader.lset("a", index: 1, element: "a")
  try await leader.ltrim("a", start: 1, stop: 1)
  let _: [Bytes] = try await leader.rpop("a")
  let _: Bytes? = try await leader.rpoplpush(source: "a", destination: "a")
  let _: Int = try await leader.rpush("a", elements: ["a"])
  let _: Int = try await leader.rpushx("a", elements: ["a"])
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
