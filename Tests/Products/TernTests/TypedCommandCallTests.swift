import Tern
import Testing

/// Uses each option whose name and shape come from valkey-swift instead of Redis's own table.
@Suite struct TypedCommandCallTests {
  @Test func `bits`() throws {
    try withStandalone { db in
      try db.mset(data: [.init(key: "a", value: "foobar"), .init(key: "b", value: "abcdef")])
      #expect(try db.bitop(operation: .and, destkey: "c", keys: ["a", "b"]) == 6)
      #expect(try db.getrange("c", start: 0, end: -1) == "`bc`ab")
      #expect(try db.bitop(operation: .not, destkey: "c", keys: ["a"]) == 6)
      #expect(try db.bitcount("a") == 26)
      #expect(try db.bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1))) == 6)
      #expect(try db.bitcount("a", range: .init(start: 5, endUnitBlock: .init(end: 30, unit: .bit))) == 17)
      #expect(try db.bitpos("a", bit: 1, range: .init(start: 1)) == 9)
      #expect(try db.bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte))) == 9)
      #expect(try db.bitfieldRo("a", getBlocks: [.init(encoding: "u8", offset: 0)]) == [102])
      let replies = try db.bitfield(
        "a",
        operations: [
          .write(.init(overflowBlock: .sat, writeOperation: .setBlock(.init(encoding: "u8", offset: 0, value: 300)))),
          .getBlock(.init(encoding: "u8", offset: 0)),
        ])
      #expect(replies == [102, 255])
    }
  }

  @Test func `sorting and ranges`() throws {
    try withStandalone { db in
      try db.rpush("l", elements: ["3", "1", "2"])
      #expect(try db.sort("l", limit: .init(offset: 0, count: 2), order: .desc) == .found(["3", "2"]))
      try db.mset(data: [.init(key: "w1", value: 30), .init(key: "w2", value: 10), .init(key: "w3", value: 20)])
      #expect(try db.sortRo("l", byPattern: "w*", getPatterns: ["#", "w*"]) == ["2", "10", "3", "20", "1", "30"])
      try db.zadd(
        "z", data: [.init(score: 1, member: "a"), .init(score: 2, member: "b"), .init(score: 3, member: "c")])
      #expect(
        try db.zrange("z", start: "-inf", stop: "+inf", sortby: .byscore, limit: .init(offset: 1, count: 1)).members
          == ["b"])
      #expect(try db.zrangebylex("z", min: "-", max: "+", limit: .init(offset: 0, count: 1)) == ["a"])
      #expect(try db.zrevrangebyscore("z", max: 3, min: 1, limit: .init(offset: 0, count: 1)).members == ["c"])
      try db.mset(data: [.init(key: "s", value: "ohmytext"), .init(key: "t", value: "mynewtext")])
      #expect(try db.lcs(key1: "s", key2: "t", len: true) == .length(6))
      #expect(
        try db.lcs(key1: "s", key2: "t", idx: true, minMatchLen: 4)
          == .matches([.init(first: 4...7, second: 5...8)], length: 6))
    }
  }

  @Test func `places`() throws {
    try withStandalone { db in
      try db.geoadd(
        "g",
        data: [
          .init(longitude: 13.361389, latitude: 38.115556, member: "Palermo"),
          .init(longitude: 15.087269, latitude: 37.502669, member: "Catania"),
        ])
      let found = try db.geosearch(
        "g", from: .fromlonlat(.init(longitude: 15, latitude: 37)), by: .circle(.init(radius: 200, unit: .km)),
        order: .asc,
        countBlock: .init(count: 1))
      #expect(found == [GeoMatch(member: "Catania")])
      let kept = try db.georadius("g", longitude: 15, latitude: 37, radius: 200, unit: .km, store: .storekey("near"))
      #expect(kept == .stored(2))
      #expect(try db.zcard("near") == 2)
      let far = try db.georadiusbymember("g", member: "Palermo", radius: 10, unit: .km, store: .storedistkey("far"))
      #expect(far == .stored(1))
      #expect(try db.zscore("far", member: "Palermo") == 0)
    }
  }

  @Test func `hashes`() throws {
    try withStandalone { db in
      try db.hset("h", data: [.init(field: "f", value: 1), .init(field: "g", value: 2)])
      #expect(try db.hexpire("h", seconds: 100, fields: ["f", "none"]) == [1, -2])
      #expect(try db.httl("h", fields: ["g"]) == [-1])
      #expect(try db.hpersist("h", fields: ["f"]) == [1])
      let one = HSETEX.FieldsData(field: "k", value: "v")
      #expect(try db.hsetex("h", fieldsCondition: .fnx, expiration: .seconds(100), fieldsData: [one]) == 1)
      #expect(try db.hsetex("h", fieldsCondition: .fnx, fieldsData: [one]) == 0)
      #expect(try db.hgetdel("h", fields: ["k", "none"]) == ["v", nil])
      #expect(try db.hgetex("h", expiration: .seconds(100), fields: ["f"]) == ["1"])
      try db.flushall(flushType: .sync)
      #expect(try db.dbsize() == 0)
    }
  }

  @Test func `streams`() throws {
    try withStandalone { db in
      try db.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")])
      try db.xgroupCreate("x", group: "g", idSelector: .newId)
      try db.xgroupSetid("x", group: "g", idSelector: .id("0"))
      let read = try db.xreadgroup(
        groupBlock: .init(group: "g", consumer: "c"), streams: .init(keys: ["x"], ids: [">"]))
      #expect(read.map(\.key) == ["x"] && read[0].entries.first?["f"] == "v")
      #expect(
        try db.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["1-1"], justid: true, lastid: "1-1")
          == .ids(["1-1"]))
      #expect(try db.xinfoStream("x", fullBlock: .init(count: 1)).length == 1)
      try db.xsetid("x", lastId: "5-1", entriesAdded: 3, maxDeletedId: "2-1")
    }
  }
}
