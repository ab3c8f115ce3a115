// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Tern

func runHyperLogLogs(_ node: Node) throws {
  let _: Int = try node.pfcount(keys: ["a"])
  try node.pfadd("a")
  try node.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func readHyperLogLogs(_ db: borrowing Reader) throws {
  let _: Int = try db.pfcount(keys: ["a"])
}

func writeHyperLogLogs(_ db: borrowing Writer) throws {
  let _: Int = try db.pfcount(keys: ["a"])
  let _: Int = try db.pfadd("a", elements: ["b"])
  try db.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func leadHyperLogLogs(_ leader: Leader) async throws {
  let _: Int = try await leader.pfadd("a", elements: ["b"])
  let _: Int = try await leader.pfcount(keys: ["a"])
  try await leader.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func declareHyperLogLogs() {
  let _: KeyspaceCommand<Int> = .pfadd("a", elements: ["b"])
  let _: KeyspaceCommand<Int> = .pfcount(keys: ["a"])
  let _: KeyspaceCommand<Void> = .pfmerge(destkey: "a", sourcekeys: ["a"])
}
