// These calls are only compiled. They pin the labels and result types of the typed commands.

import Foundation
import Tern

func runServer(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.dbsize()
  let _: Bytes = try db.info()
  let _: Bytes = try db.lolwut()
  let _: Int? = try db.memoryUsage("a")
  let _: Date = try db.time()
  try db.flushall()
  try db.flushdb()
  try db.swapdb(index1: 1, index2: 1)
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

func awaitServer(_ store: TernKeyspace) async throws {
  let _: Int = try await store.dbsize()
  try await store.flushall()
  try await store.flushdb(flushType: .async)
  let _: Bytes = try await store.info()
  let _: Bytes = try await store.lolwut(version: 1)
  let _: Int? = try await store.memoryUsage("a")
  try await store.swapdb(index1: 1, index2: 1)
  let _: Date = try await store.time()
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
