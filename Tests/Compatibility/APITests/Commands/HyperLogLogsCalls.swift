// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runHyperLogLogs(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.pfcount(keys: ["a"])
  try db.pfadd("a")
  try db.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func readHyperLogLogs(_ db: borrowing Reader) throws {
  let _: Int = try db.pfcount(keys: ["a"])
}

func writeHyperLogLogs(_ db: borrowing Writer) throws {
  let _: Int = try db.pfcount(keys: ["a"])
  let _: Int = try db.pfadd("a", elements: ["b"])
  try db.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func awaitHyperLogLogs(_ store: TernKeyspace) async throws {
  let _: Int = try await store.pfadd("a", elements: ["b"])
  let _: Int = try await store.pfcount(keys: ["a"])
  try await store.pfmerge(destkey: "a", sourcekeys: ["a"])
}

func declareHyperLogLogs() {
  let _: KeyspaceCommand<Int> = .pfadd("a", elements: ["b"])
  let _: KeyspaceCommand<Int> = .pfcount(keys: ["a"])
  let _: KeyspaceCommand<Void> = .pfmerge(destkey: "a", sourcekeys: ["a"])
}
