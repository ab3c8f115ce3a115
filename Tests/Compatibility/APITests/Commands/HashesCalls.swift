// These calls are only compiled. They pin the labels and result types of the typed commands.

import Foundation
import Tern

private let date = Date(timeIntervalSince1970: 1_800_000_000)

func runHashes(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.hexists("a", field: "a")
  let _: [Int] = try db.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try db.hget("a", field: "a")
  let _: [Bytes: Bytes] = try db.hgetall("a")
  let _: [Bytes] = try db.hkeys("a")
  let _: Int = try db.hlen("a")
  let _: [Bytes?] = try db.hmget("a", fields: ["a"])
  let _: [Int] = try db.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try db.hpttl("a", fields: ["a"])
  let _: HashFields = try db.hrandfield("a")
  let _: ScanPage<HashFields> = try db.hscan("a", cursor: 1)
  let _: Int = try db.hstrlen("a", field: "a")
  let _: [Int] = try db.httl("a", fields: ["a"])
  let _: [Bytes] = try db.hvals("a")
  try db.hdel("a", fields: ["a"])
  try db.hexpire("a", seconds: 1, fields: ["a"])
  try db.hexpireat("a", unixTimeSeconds: date, fields: ["a"])
  try db.hgetdel("a", fields: ["a"])
  try db.hgetex("a", fields: ["a"])
  try db.hincrby("a", field: "a", increment: 1)
  try db.hincrbyfloat("a", field: "a", increment: 1.5)
  try db.hmset("a", data: [.init(field: "a", value: "a")])
  try db.hpersist("a", fields: ["a"])
  try db.hpexpire("a", milliseconds: 1, fields: ["a"])
  try db.hpexpireat("a", unixTimeMilliseconds: date, fields: ["a"])
  try db.hset("a", data: [.init(field: "a", value: "a")])
  try db.hsetex("a", fieldsData: [.init(field: "a", value: "a")])
  try db.hsetnx("a", field: "a", value: "a")
}

func readHashes(_ db: borrowing Reader) throws {
  let _: Int = try db.hexists("a", field: "a")
  let _: [Int] = try db.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try db.hget("a", field: "a")
  let _: [Bytes: Bytes] = try db.hgetall("a")
  let _: [Bytes] = try db.hkeys("a")
  let _: Int = try db.hlen("a")
  let _: [Bytes?] = try db.hmget("a", fields: ["a"])
  let _: [Int] = try db.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try db.hpttl("a", fields: ["a"])
  let _: HashFields = try db.hrandfield("a", options: .init(count: 1, withvalues: true))
  let _: ScanPage<HashFields> = try db.hscan("a", cursor: 1, pattern: "b", count: 1, novalues: true)
  let _: Int = try db.hstrlen("a", field: "a")
  let _: [Int] = try db.httl("a", fields: ["a"])
  let _: [Bytes] = try db.hvals("a")
}

func writeHashes(_ db: borrowing Writer) throws {
  let _: Int = try db.hexists("a", field: "a")
  let _: [Int] = try db.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try db.hget("a", field: "a")
  let _: [Bytes: Bytes] = try db.hgetall("a")
  let _: [Bytes] = try db.hkeys("a")
  let _: Int = try db.hlen("a")
  let _: [Bytes?] = try db.hmget("a", fields: ["a"])
  let _: [Int] = try db.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try db.hpttl("a", fields: ["a"])
  let _: HashFields = try db.hrandfield("a", options: .init(count: 1, withvalues: true))
  let _: ScanPage<HashFields> = try db.hscan("a", cursor: 1, pattern: "b", count: 1, novalues: true)
  let _: Int = try db.hstrlen("a", field: "a")
  let _: [Int] = try db.httl("a", fields: ["a"])
  let _: [Bytes] = try db.hvals("a")
  let _: Int = try db.hdel("a", fields: ["a"])
  let _: [Int] = try db.hexpire("a", seconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try db.hexpireat("a", unixTimeSeconds: date, condition: .nx, fields: ["a"])
  let _: [Bytes?] = try db.hgetdel("a", fields: ["a"])
  let _: [Bytes?] = try db.hgetex("a", expiration: .seconds(1), fields: ["a"])
  let _: Int = try db.hincrby("a", field: "a", increment: 1)
  let _: Bytes = try db.hincrbyfloat("a", field: "a", increment: 1.5)
  try db.hmset("a", data: [.init(field: "a", value: "a")])
  let _: [Int] = try db.hpersist("a", fields: ["a"])
  let _: [Int] = try db.hpexpire("a", milliseconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try db.hpexpireat("a", unixTimeMilliseconds: date, condition: .nx, fields: ["a"])
  let _: Int = try db.hset("a", data: [.init(field: "a", value: "a")])
  let _: Int = try db.hsetex(
    "a", fieldsCondition: .fnx, expiration: .seconds(1), fieldsData: [.init(field: "a", value: "a")])
  let _: Int = try db.hsetnx("a", field: "a", value: "a")
}

func awaitHashes(_ store: TernKeyspace) async throws {
  let _: Int = try await store.hdel("a", fields: ["a"])
  let _: Int = try await store.hexists("a", field: "a")
  let _: [Int] = try await store.hexpire("a", seconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try await store.hexpireat("a", unixTimeSeconds: date, fields: ["a"])
  let _: [Int] = try await store.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try await store.hget("a", field: "a")
  let _: [Bytes: Bytes] = try await store.hgetall("a")
  let _: [Bytes?] = try await store.hgetdel("a", fields: ["a"])
  let _: [Bytes?] = try await store.hgetex("a", expiration: .seconds(1), fields: ["a"])
  let _: Int = try await store.hincrby("a", field: "a", increment: 1)
  let _: Bytes = try await store.hincrbyfloat("a", field: "a", increment: 1.5)
  let _: [Bytes] = try await store.hkeys("a")
  let _: Int = try await store.hlen("a")
  let _: [Bytes?] = try await store.hmget("a", fields: ["a"])
  try await store.hmset("a", data: [.init(field: "a", value: "a")])
  let _: [Int] = try await store.hpersist("a", fields: ["a"])
  let _: [Int] = try await store.hpexpire("a", milliseconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try await store.hpexpireat("a", unixTimeMilliseconds: date, fields: ["a"])
  let _: [Int] = try await store.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try await store.hpttl("a", fields: ["a"])
  let _: HashFields = try await store.hrandfield("a", options: .init(count: 1, withvalues: true))
  let _: ScanPage<HashFields> = try await store.hscan("a", cursor: 1)
  let _: Int = try await store.hset("a", data: [.init(field: "a", value: "a")])
  let _: Int = try await store.hsetex("a", fieldsData: [.init(field: "a", value: "a")])
  let _: Int = try await store.hsetnx("a", field: "a", value: "a")
  let _: Int = try await store.hstrlen("a", field: "a")
  let _: [Int] = try await store.httl("a", fields: ["a"])
  let _: [Bytes] = try await store.hvals("a")
}

func declareHashes() {
  let _: KeyspaceCommand<Bytes> = .hincrbyfloat("a", field: "a", increment: 1.5)
  let _: KeyspaceCommand<Bytes?> = .hget("a", field: "a")
  let _: KeyspaceCommand<HashFields> = .hrandfield("a", options: .init(count: 1, withvalues: true))
  let _: KeyspaceCommand<Int> = .hdel("a", fields: ["a"])
  let _: KeyspaceCommand<Int> = .hexists("a", field: "a")
  let _: KeyspaceCommand<Int> = .hincrby("a", field: "a", increment: 1)
  let _: KeyspaceCommand<Int> = .hlen("a")
  let _: KeyspaceCommand<Int> = .hset("a", data: [.init(field: "a", value: "a")])
  let _: KeyspaceCommand<Int> = .hsetex(
    "a", fieldsCondition: .fnx, expiration: .seconds(1), fieldsData: [.init(field: "a", value: "a")])
  let _: KeyspaceCommand<Int> = .hsetnx("a", field: "a", value: "a")
  let _: KeyspaceCommand<Int> = .hstrlen("a", field: "a")
  let _: KeyspaceCommand<ScanPage<HashFields>> = .hscan("a", cursor: 1, pattern: "b", count: 1, novalues: true)
  let _: KeyspaceCommand<Void> = .hmset("a", data: [.init(field: "a", value: "a")])
  let _: KeyspaceCommand<[Bytes: Bytes]> = .hgetall("a")
  let _: KeyspaceCommand<[Bytes?]> = .hgetdel("a", fields: ["a"])
  let _: KeyspaceCommand<[Bytes?]> = .hgetex("a", expiration: .seconds(1), fields: ["a"])
  let _: KeyspaceCommand<[Bytes?]> = .hmget("a", fields: ["a"])
  let _: KeyspaceCommand<[Bytes]> = .hkeys("a")
  let _: KeyspaceCommand<[Bytes]> = .hvals("a")
  let _: KeyspaceCommand<[Int]> = .hexpire("a", seconds: 1, condition: .nx, fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hexpireat("a", unixTimeSeconds: date, condition: .nx, fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hexpiretime("a", fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hpersist("a", fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hpexpire("a", milliseconds: 1, condition: .nx, fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hpexpireat("a", unixTimeMilliseconds: date, condition: .nx, fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hpexpiretime("a", fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .hpttl("a", fields: ["a"])
  let _: KeyspaceCommand<[Int]> = .httl("a", fields: ["a"])
}

func optionsHashes() {
  let _: [HEXPIRE.Condition] = [.nx, .xx, .gt, .lt]
  let _: [HEXPIREAT.Condition] = [.nx, .xx, .gt, .lt]
  let _: [HGETEX.Expiration] = [
    .seconds(1), .milliseconds(1), .unixTimeSeconds(date), .unixTimeMilliseconds(date), .persist,
  ]
  let hmsetdata = HMSET.Data(field: "a", value: "a")
  let _ = (hmsetdata.field as Bytes, hmsetdata.value as Bytes)
  let _: [HPEXPIRE.Condition] = [.nx, .xx, .gt, .lt]
  let _: [HPEXPIREAT.Condition] = [.nx, .xx, .gt, .lt]
  let hrandfieldoptions = HRANDFIELD.Options(count: 1)
  let _ = (hrandfieldoptions.count as Int, hrandfieldoptions.withvalues as Bool)
  let hsetdata = HSET.Data(field: "a", value: "a")
  let _ = (hsetdata.field as Bytes, hsetdata.value as Bytes)
  let _: [HSETEX.FieldsCondition] = [.fnx, .fxx]
  let _: [HSETEX.Expiration] = [
    .seconds(1), .milliseconds(1), .unixTimeSeconds(date), .unixTimeMilliseconds(date), .keepttl,
  ]
  let hsetexfieldsdata = HSETEX.FieldsData(field: "a", value: "a")
  let _ = (hsetexfieldsdata.field as Bytes, hsetexfieldsdata.value as Bytes)
}
