// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Foundation
import Tern

private let date = Date(timeIntervalSince1970: 1_800_000_000)

func runHashes(_ node: Node) throws {
  let _: Int = try node.hexists("a", field: "a")
  let _: [Int] = try node.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try node.hget("a", field: "a")
  let _: [Bytes: Bytes] = try node.hgetall("a")
  let _: [Bytes] = try node.hkeys("a")
  let _: Int = try node.hlen("a")
  let _: [Bytes?] = try node.hmget("a", fields: ["a"])
  let _: [Int] = try node.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try node.hpttl("a", fields: ["a"])
  let _: HashFields = try node.hrandfield("a")
  let _: ScanPage<HashFields> = try node.hscan("a", cursor: 1)
  let _: Int = try node.hstrlen("a", field: "a")
  let _: [Int] = try node.httl("a", fields: ["a"])
  let _: [Bytes] = try node.hvals("a")
  try node.hdel("a", fields: ["a"])
  try node.hexpire("a", seconds: 1, fields: ["a"])
  try node.hexpireat("a", unixTimeSeconds: date, fields: ["a"])
  try node.hgetdel("a", fields: ["a"])
  try node.hgetex("a", fields: ["a"])
  try node.hincrby("a", field: "a", increment: 1)
  try node.hincrbyfloat("a", field: "a", increment: 1.5)
  try node.hmset("a", data: [.init(field: "a", value: "a")])
  try node.hpersist("a", fields: ["a"])
  try node.hpexpire("a", milliseconds: 1, fields: ["a"])
  try node.hpexpireat("a", unixTimeMilliseconds: date, fields: ["a"])
  try node.hset("a", data: [.init(field: "a", value: "a")])
  try node.hsetex("a", fieldsData: [.init(field: "a", value: "a")])
  try node.hsetnx("a", field: "a", value: "a")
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

func leadHashes(_ leader: Leader) async throws {
  let _: Int = try await leader.hdel("a", fields: ["a"])
  let _: Int = try await leader.hexists("a", field: "a")
  let _: [Int] = try await leader.hexpire("a", seconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try await leader.hexpireat("a", unixTimeSeconds: date, fields: ["a"])
  let _: [Int] = try await leader.hexpiretime("a", fields: ["a"])
  let _: Bytes? = try await leader.hget("a", field: "a")
  let _: [Bytes: Bytes] = try await leader.hgetall("a")
  let _: [Bytes?] = try await leader.hgetdel("a", fields: ["a"])
  let _: [Bytes?] = try await leader.hgetex("a", expiration: .seconds(1), fields: ["a"])
  let _: Int = try await leader.hincrby("a", field: "a", increment: 1)
  let _: Bytes = try await leader.hincrbyfloat("a", field: "a", increment: 1.5)
  let _: [Bytes] = try await leader.hkeys("a")
  let _: Int = try await leader.hlen("a")
  let _: [Bytes?] = try await leader.hmget("a", fields: ["a"])
  try await leader.hmset("a", data: [.init(field: "a", value: "a")])
  let _: [Int] = try await leader.hpersist("a", fields: ["a"])
  let _: [Int] = try await leader.hpexpire("a", milliseconds: 1, condition: .nx, fields: ["a"])
  let _: [Int] = try await leader.hpexpireat("a", unixTimeMilliseconds: date, fields: ["a"])
  let _: [Int] = try await leader.hpexpiretime("a", fields: ["a"])
  let _: [Int] = try await leader.hpttl("a", fields: ["a"])
  let _: HashFields = try await leader.hrandfield("a", options: .init(count: 1, withvalues: true))
  let _: ScanPage<HashFields> = try await leader.hscan("a", cursor: 1)
  let _: Int = try await leader.hset("a", data: [.init(field: "a", value: "a")])
  let _: Int = try await leader.hsetex("a", fieldsData: [.init(field: "a", value: "a")])
  let _: Int = try await leader.hsetnx("a", field: "a", value: "a")
  let _: Int = try await leader.hstrlen("a", field: "a")
  let _: [Int] = try await leader.httl("a", fields: ["a"])
  let _: [Bytes] = try await leader.hvals("a")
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
