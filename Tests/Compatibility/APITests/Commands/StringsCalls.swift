// These calls are only compiled. They pin the labels and result types of the typed commands.

import Foundation
import Tern

private let date = Date(timeIntervalSince1970: 1_800_000_000)

func runStrings(_ db: StandaloneKeyspace) throws {
  let _: Bytes? = try db.get("a")
  let _: Bytes = try db.getrange("a", start: 1, end: 1)
  let _: LongestCommonSubsequence = try db.lcs(key1: "a", key2: "a")
  let _: [Bytes?] = try db.mget(keys: ["a"])
  let _: Int = try db.strlen("a")
  let _: Bytes = try db.substr("a", start: 1, end: 1)
  try db.append("a", value: "a")
  try db.decr("a")
  try db.decrby("a", decrement: 1)
  try db.getdel("a")
  try db.getex("a")
  try db.getset("a", value: "a")
  try db.incr("a")
  try db.incrby("a", increment: 1)
  try db.incrbyfloat("a", increment: 1.5)
  try db.mset(data: [.init(key: "a", value: "a")])
  try db.msetnx(data: [.init(key: "a", value: "a")])
  try db.psetex("a", milliseconds: 1, value: "a")
  try db.set("a", value: "a")
  try db.setex("a", seconds: 1, value: "a")
  try db.setnx("a", value: "a")
  try db.setrange("a", offset: 1, value: "a")
}

func readStrings(_ db: borrowing Reader) throws {
  let _: Bytes? = try db.get("a")
  let _: Bytes = try db.getrange("a", start: 1, end: 1)
  let _: LongestCommonSubsequence = try db.lcs(
    key1: "a", key2: "a", len: true, idx: true, minMatchLen: 1, withmatchlen: true)
  let _: [Bytes?] = try db.mget(keys: ["a"])
  let _: Int = try db.strlen("a")
  let _: Bytes = try db.substr("a", start: 1, end: 1)
}

func writeStrings(_ db: borrowing Writer) throws {
  let _: Bytes? = try db.get("a")
  let _: Bytes = try db.getrange("a", start: 1, end: 1)
  let _: LongestCommonSubsequence = try db.lcs(
    key1: "a", key2: "a", len: true, idx: true, minMatchLen: 1, withmatchlen: true)
  let _: [Bytes?] = try db.mget(keys: ["a"])
  let _: Int = try db.strlen("a")
  let _: Bytes = try db.substr("a", start: 1, end: 1)
  let _: Int = try db.append("a", value: "a")
  let _: Int = try db.decr("a")
  let _: Int = try db.decrby("a", decrement: 1)
  let _: Bytes? = try db.getdel("a")
  let _: Bytes? = try db.getex("a", expiration: .seconds(1))
  let _: Bytes? = try db.getset("a", value: "a")
  let _: Int = try db.incr("a")
  let _: Int = try db.incrby("a", increment: 1)
  let _: Bytes = try db.incrbyfloat("a", increment: 1.5)
  try db.mset(data: [.init(key: "a", value: "a")])
  let _: Int = try db.msetnx(data: [.init(key: "a", value: "a")])
  try db.psetex("a", milliseconds: 1, value: "a")
  let _: Bytes? = try db.set("a", value: "a", condition: .nx, get: true, expiration: .seconds(1))
  try db.setex("a", seconds: 1, value: "a")
  let _: Int = try db.setnx("a", value: "a")
  let _: Int = try db.setrange("a", offset: 1, value: "a")
}

func awaitStrings(_ store: TernKeyspace) async throws {
  let _: Int = try await store.append("a", value: "a")
  let _: Int = try await store.decr("a")
  let _: Int = try await store.decrby("a", decrement: 1)
  let _: Bytes? = try await store.get("a")
  let _: Bytes? = try await store.getdel("a")
  let _: Bytes? = try await store.getex("a")
  let _: Bytes = try await store.getrange("a", start: 1, end: 1)
  let _: Bytes? = try await store.getset("a", value: "a")
  let _: Int = try await store.incr("a")
  let _: Int = try await store.incrby("a", increment: 1)
  let _: Bytes = try await store.incrbyfloat("a", increment: 1.5)
  let _: LongestCommonSubsequence = try await store.lcs(key1: "a", key2: "a")
  let _: [Bytes?] = try await store.mget(keys: ["a"])
  try await store.mset(data: [.init(key: "a", value: "a")])
  let _: Int = try await store.msetnx(data: [.init(key: "a", value: "a")])
  try await store.psetex("a", milliseconds: 1, value: "a")
  let _: Bytes? = try await store.set("a", value: "a", condition: .nx, get: true, expiration: .seconds(1))
  try await store.setex("a", seconds: 1, value: "a")
  let _: Int = try await store.setnx("a", value: "a")
  let _: Int = try await store.setrange("a", offset: 1, value: "a")
  let _: Int = try await store.strlen("a")
  let _: Bytes = try await store.substr("a", start: 1, end: 1)
}

func declareStrings() {
  let _: KeyspaceCommand<Bytes> = .getrange("a", start: 1, end: 1)
  let _: KeyspaceCommand<Bytes> = .incrbyfloat("a", increment: 1.5)
  let _: KeyspaceCommand<Bytes> = .substr("a", start: 1, end: 1)
  let _: KeyspaceCommand<Bytes?> = .get("a")
  let _: KeyspaceCommand<Bytes?> = .getdel("a")
  let _: KeyspaceCommand<Bytes?> = .getex("a", expiration: .seconds(1))
  let _: KeyspaceCommand<Bytes?> = .getset("a", value: "a")
  let _: KeyspaceCommand<Bytes?> = .set("a", value: "a", condition: .nx, get: true, expiration: .seconds(1))
  let _: KeyspaceCommand<Int> = .append("a", value: "a")
  let _: KeyspaceCommand<Int> = .decr("a")
  let _: KeyspaceCommand<Int> = .decrby("a", decrement: 1)
  let _: KeyspaceCommand<Int> = .incr("a")
  let _: KeyspaceCommand<Int> = .incrby("a", increment: 1)
  let _: KeyspaceCommand<Int> = .msetnx(data: [.init(key: "a", value: "a")])
  let _: KeyspaceCommand<Int> = .setnx("a", value: "a")
  let _: KeyspaceCommand<Int> = .setrange("a", offset: 1, value: "a")
  let _: KeyspaceCommand<Int> = .strlen("a")
  let _: KeyspaceCommand<LongestCommonSubsequence> = .lcs(
    key1: "a", key2: "a", len: true, idx: true, minMatchLen: 1, withmatchlen: true)
  let _: KeyspaceCommand<Void> = .mset(data: [.init(key: "a", value: "a")])
  let _: KeyspaceCommand<Void> = .psetex("a", milliseconds: 1, value: "a")
  let _: KeyspaceCommand<Void> = .setex("a", seconds: 1, value: "a")
  let _: KeyspaceCommand<[Bytes?]> = .mget(keys: ["a"])
}

func optionsStrings() {
  let _: [GETEX.Expiration] = [
    .seconds(1), .milliseconds(1), .unixTimeSeconds(date), .unixTimeMilliseconds(date), .persist,
  ]
  let msetdata = MSET.Data(key: "a", value: "a")
  let _ = (msetdata.key as Bytes, msetdata.value as Bytes)
  let msetnxdata = MSETNX.Data(key: "a", value: "a")
  let _ = (msetnxdata.key as Bytes, msetnxdata.value as Bytes)
  let _: [SET.Condition] = [.nx, .xx]
  let _: [SET.Expiration] = [
    .seconds(1), .milliseconds(1), .unixTimeSeconds(date), .unixTimeMilliseconds(date), .keepttl,
  ]
}
