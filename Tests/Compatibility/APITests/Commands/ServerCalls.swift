// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Foundation
import Tern

func runServer(_ node: Node) throws {
  let _: Int = try node.dbsize()
  let _: Bytes = try node.info()
  let _: Bytes = try node.lolwut()
  let _: Int? = try node.memoryUsage("a")
  let _: Date = try node.time()
  try node.flushall()
  try node.flushdb()
  try node.swapdb(index1: 1, index2: 1)
}

func readServer(_ db: borrowing Reader) throws {
  let _: Int = try db.dbsize()
  let _: Bytes = try db.info(sections: ["b"])
  let _: Bytes = try db.lolwut(version: 1)
  let _: Int? = try db.memoryUsage("a", count: 1)
  let _: Date = try db.time()
}

func writeServer(_ db: borrowing Writer) throws {
  let _: Int = try db.dbsize()
  let _: Bytes = try db.info(sections: ["b"])
  let _: Bytes = try db.lolwut(version: 1)
  let _: Int? = try db.memoryUsage("a", count: 1)
  let _: Date = try db.time()
  try db.flushall(flushType: .async)
  try db.flushdb(flushType: .async)
  try db.swapdb(index1: 1, index2: 1)
}

func leadServer(_ leader: Leader) async throws {
  let _: Int = try await leader.dbsize()
  try await leader.flushall()
  try await leader.flushdb(flushType: .async)
  let _: Bytes = try await leader.info()
  let _: Bytes = try await leader.lolwut(version: 1)
  let _: Int? = try await leader.memoryUsage("a")
  try await leader.swapdb(index1: 1, index2: 1)
  let _: Date = try await leader.time()
}

func declareServer() {
  let _: KeyspaceCommand<Bytes> = .info(sections: ["b"])
  let _: KeyspaceCommand<Bytes> = .lolwut(version: 1)
  let _: KeyspaceCommand<Date> = .time()
  let _: KeyspaceCommand<Int> = .dbsize()
  let _: KeyspaceCommand<Int?> = .memoryUsage("a", count: 1)
  let _: KeyspaceCommand<Void> = .flushall(flushType: .async)
  let _: KeyspaceCommand<Void> = .flushdb(flushType: .async)
  let _: KeyspaceCommand<Void> = .swapdb(index1: 1, index2: 1)
}

func optionsServer() {
  let _: [FLUSHALL.FlushType] = [.async, .sync]
  let _: [FLUSHDB.FlushType] = [.async, .sync]
}
