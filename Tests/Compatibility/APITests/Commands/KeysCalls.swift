// These calls are only compiled. They pin the labels and result types of the typed commands.

import Foundation
import Tern

private let date = Date(timeIntervalSince1970: 1_800_000_000)

func runKeys(_ db: StandaloneKeyspace) throws {
  let _: Bytes? = try db.dump("a")
  let _: Int = try db.exists(keys: ["a"])
  let _: Int = try db.expiretime("a")
  let _: [Bytes] = try db.keys(pattern: "a")
  let _: Bytes? = try db.objectEncoding("a")
  let _: Int? = try db.objectFreq("a")
  let _: Int? = try db.objectIdletime("a")
  let _: Int? = try db.objectRefcount("a")
  let _: Int = try db.pexpiretime("a")
  let _: Int = try db.pttl("a")
  let _: Bytes? = try db.randomkey()
  let _: ScanPage<[Bytes]> = try db.scan(cursor: 1)
  let _: [Bytes?] = try db.sortRo("a")
  let _: Int = try db.touch(keys: ["a"])
  let _: Int = try db.ttl("a")
  let _: Bytes = try db.type("a")
  try db.copy(source: "a", destination: "a")
  try db.del(keys: ["a"])
  try db.expire("a", seconds: 1)
  try db.expireat("a", unixTimeSeconds: date)
  try db.move("a", db: 1)
  try db.persist("a")
  try db.pexpire("a", milliseconds: 1)
  try db.pexpireat("a", unixTimeMilliseconds: date)
  try db.rename("a", newkey: "a")
  try db.renamenx("a", newkey: "a")
  try db.restore("a", ttl: 1, serializedValue: "a")
  try db.sort("a")
  try db.unlink(keys: ["a"])
}

func readKeys(_ db: borrowing Reader) throws {
  let _: Bytes? = try db.dump("a")
  let _: Int = try db.exists(keys: ["a"])
  let _: Int = try db.expiretime("a")
  let _: [Bytes] = try db.keys(pattern: "a")
  let _: Bytes? = try db.objectEncoding("a")
  let _: Int? = try db.objectFreq("a")
  let _: Int? = try db.objectIdletime("a")
  let _: Int? = try db.objectRefcount("a")
  let _: Int = try db.pexpiretime("a")
  let _: Int = try db.pttl("a")
  let _: Bytes? = try db.randomkey()
  let _: ScanPage<[Bytes]> = try db.scan(cursor: 1, pattern: "b", count: 1, type: "b")
  let _: [Bytes?] = try db.sortRo(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true)
  let _: Int = try db.touch(keys: ["a"])
  let _: Int = try db.ttl("a")
  let _: Bytes = try db.type("a")
}

func writeKeys(_ db: borrowing Writer) throws {
  let _: Bytes? = try db.dump("a")
  let _: Int = try db.exists(keys: ["a"])
  let _: Int = try db.expiretime("a")
  let _: [Bytes] = try db.keys(pattern: "a")
  let _: Bytes? = try db.objectEncoding("a")
  let _: Int? = try db.objectFreq("a")
  let _: Int? = try db.objectIdletime("a")
  let _: Int? = try db.objectRefcount("a")
  let _: Int = try db.pexpiretime("a")
  let _: Int = try db.pttl("a")
  let _: Bytes? = try db.randomkey()
  let _: ScanPage<[Bytes]> = try db.scan(cursor: 1, pattern: "b", count: 1, type: "b")
  let _: [Bytes?] = try db.sortRo(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true)
  let _: Int = try db.touch(keys: ["a"])
  let _: Int = try db.ttl("a")
  let _: Bytes = try db.type("a")
  let _: Int = try db.copy(source: "a", destination: "a", destinationDb: 1, replace: true)
  let _: Int = try db.del(keys: ["a"])
  let _: Int = try db.expire("a", seconds: 1, condition: .nx)
  let _: Int = try db.expireat("a", unixTimeSeconds: date, condition: .nx)
  let _: Int = try db.move("a", db: 1)
  let _: Int = try db.persist("a")
  let _: Int = try db.pexpire("a", milliseconds: 1, condition: .nx)
  let _: Int = try db.pexpireat("a", unixTimeMilliseconds: date, condition: .nx)
  try db.rename("a", newkey: "a")
  let _: Int = try db.renamenx("a", newkey: "a")
  try db.restore("a", ttl: 1, serializedValue: "a", replace: true, absttl: true, seconds: 1, frequency: 1)
  let _: FoundOrStored<Bytes?> = try db.sort(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true,
    destination: "b")
  let _: Int = try db.unlink(keys: ["a"])
}

func awaitKeys(_ store: TernKeyspace) async throws {
  let _: Int = try await store.copy(source: "a", destination: "a", destinationDb: 1, replace: true)
  let _: Int = try await store.del(keys: ["a"])
  let _: Bytes? = try await store.dump("a")
  let _: Int = try await store.exists(keys: ["a"])
  let _: Int = try await store.expire("a", seconds: 1, condition: .nx)
  let _: Int = try await store.expireat("a", unixTimeSeconds: date)
  let _: Int = try await store.expiretime("a")
  let _: [Bytes] = try await store.keys(pattern: "a")
  let _: Int = try await store.move("a", db: 1)
  let _: Bytes? = try await store.objectEncoding("a")
  let _: Int? = try await store.objectFreq("a")
  let _: Int? = try await store.objectIdletime("a")
  let _: Int? = try await store.objectRefcount("a")
  let _: Int = try await store.persist("a")
  let _: Int = try await store.pexpire("a", milliseconds: 1, condition: .nx)
  let _: Int = try await store.pexpireat("a", unixTimeMilliseconds: date)
  let _: Int = try await store.pexpiretime("a")
  let _: Int = try await store.pttl("a")
  let _: Bytes? = try await store.randomkey()
  try await store.rename("a", newkey: "a")
  let _: Int = try await store.renamenx("a", newkey: "a")
  try await store.restore("a", ttl: 1, serializedValue: "a")
  let _: ScanPage<[Bytes]> = try await store.scan(cursor: 1, pattern: "b", count: 1, type: "b")
  let _: FoundOrStored<Bytes?> = try await store.sort("a")
  let _: [Bytes?] = try await store.sortRo(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true)
  let _: Int = try await store.touch(keys: ["a"])
  let _: Int = try await store.ttl("a")
  let _: Bytes = try await store.type("a")
  let _: Int = try await store.unlink(keys: ["a"])
}

func declareKeys() {
  let _: KeyspaceCommand<Bytes> = .type("a")
  let _: KeyspaceCommand<Bytes?> = .dump("a")
  let _: KeyspaceCommand<Bytes?> = .objectEncoding("a")
  let _: KeyspaceCommand<Bytes?> = .randomkey()
  let _: KeyspaceCommand<FoundOrStored<Bytes?>> = .sort(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true,
    destination: "b")
  let _: KeyspaceCommand<Int> = .copy(source: "a", destination: "a", destinationDb: 1, replace: true)
  let _: KeyspaceCommand<Int> = .del(keys: ["a"])
  let _: KeyspaceCommand<Int> = .exists(keys: ["a"])
  let _: KeyspaceCommand<Int> = .expire("a", seconds: 1, condition: .nx)
  let _:
    KeyspaceCommand<
      Int
    > = .expireat("a", unixTimeSeconds: date, condition: .nx)
  let _: KeyspaceCommand<Int> = .expiretime("a")
  let _: KeyspaceCommand<Int> = .move("a", db: 1)
  let _: KeyspaceCommand<Int> = .persist("a")
  let _: KeyspaceCommand<Int> = .pexpire("a", milliseconds: 1, condition: .nx)
  let _: KeyspaceCommand<Int> = .pexpireat("a", unixTimeMilliseconds: date, condition: .nx)
  let _: KeyspaceCommand<Int> = .pexpiretime("a")
  let _: KeyspaceCommand<Int> = .pttl("a")
  let _: KeyspaceCommand<Int> = .renamenx("a", newkey: "a")
  let _: KeyspaceCommand<Int> = .touch(keys: ["a"])
  let _: KeyspaceCommand<Int> = .ttl("a")
  let _: KeyspaceCommand<Int> = .unlink(keys: ["a"])
  let _: KeyspaceCommand<Int?> = .objectFreq("a")
  let _: KeyspaceCommand<Int?> = .objectIdletime("a")
  let _: KeyspaceCommand<Int?> = .objectRefcount("a")
  let _: KeyspaceCommand<ScanPage<[Bytes]>> = .scan(cursor: 1, pattern: "b", count: 1, type: "b")
  let _: KeyspaceCommand<Void> = .rename("a", newkey: "a")
  let _: KeyspaceCommand<Void> = .restore(
    "a", ttl: 1, serializedValue: "a", replace: true, absttl: true, seconds: 1, frequency: 1)
  let _: KeyspaceCommand<[Bytes?]> = .sortRo(
    "a", byPattern: "b", limit: .init(offset: 1, count: 1), getPatterns: ["b"], order: .asc, sorting: true)
  let _: KeyspaceCommand<[Bytes]> = .keys(pattern: "a")
}

func optionsKeys() {
  let _: [EXPIRE.Condition] = [.nx, .xx, .gt, .lt]
  let _: [EXPIREAT.Condition] = [.nx, .xx, .gt, .lt]
  let _: [PEXPIRE.Condition] = [.nx, .xx, .gt, .lt]
  let _: [PEXPIREAT.Condition] = [.nx, .xx, .gt, .lt]
  let sortlimit = SORT.Limit(offset: 1, count: 1)
  let _ = (sortlimit.offset as Int, sortlimit.count as Int)
  let _: [SORT.Order] = [.asc, .desc]
  let sortrolimit = SORTRO.Limit(offset: 1, count: 1)
  let _ = (sortrolimit.offset as Int, sortrolimit.count as Int)
  let _: [SORTRO.Order] = [.asc, .desc]
}
