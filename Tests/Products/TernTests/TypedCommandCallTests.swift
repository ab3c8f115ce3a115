import Tern
import Testing

/// Uses each option whose name and shape come from valkey-swift instead of Redis's own table.
@Suite struct TypedCommandCallTests {
  @Test func `bits`() throws {
    try withNode { node in
      try node.mset(data: [.init(key: "a", value: "foobar"), .init(key: "b", value: "abcdef")])
      #expect(try node.bitop(operation: .and, destkey: "c", keys: ["a", "b"]) == 6)
      #expect(try node.getrange("c", start: 0, end: -1) == "`bc`ab")
      #expect(try node.bitop(operation: .not, destkey: "c", keys: ["a"]) == 6)
      #expect(try node.bitcount("a") == 26)
      #expect(try node.bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1))) == 6)
      #expect(try node.bitcount("a", range: .init(start: 5, endUnitBlock: .init(end: 30, unit: .bit))) == 17)
      #expect(try node.bitpos("a", bit: 1, range: .init(start: 1)) == 9)
      #expect(try node.bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte))) == 9)
      #expect(try node.bitfieldRo("a", getBlocks: [.init(encoding: "u8", offset: 0)]) == [102])
      let replies = try node.bitfield(
        "a",
        operations: [
          .write(.init(overflowBlock: .sat, writeOperation: .setBlock(.init(encoding: "u8", offset: 0, value: 300)))),
          .getBlock(.init(encoding: "u8", offset: 0)),
        ])
      #expect(replies == [102, 255])
    }
  }

  @Test func `sorting and ranges`() throws {
    try withNode { node in
      try node.rpush("l", elements: ["3", "1", "2"])
      #expect(try node.sort("l", limit: .init(offset: 0, count: 2), order: .desc) == .found(["3", "2"]))
      try node.mset(data: [.init(key: "w1", value: 30), .init(key: "w2", value: 10), .init(key: "w3", value: 20)])
      #expect(try node.sortRo("l", byPattern: "w*", getPatterns: ["#", "w*"]) == ["2", "10", "3", "20", "1", "30"])
      try node.zadd(
        "z", data: [.init(score: 1, member: "a"), .init(score: 2, member: "b"), .init(score: 3, member: "c")])
      #expect(
        try node.zrange("z", start: "-inf", stop: "+inf", sortby: .byscore, limit: .init(offset: 1, count: 1)).members
          == ["b"])
      #expect(try node.zrangebylex("z", min: "-", max: "+", limit: .init(offset: 0, count: 1)) == ["a"])
      #expect(try node.zrevrangebyscore("z", max: 3, min: 1, limit: .init(offset: 0, count: 1)).members == ["c"])
      try node.mset(data: [.init(key: "s", value: "ohmytext"), .init(key: "t", value: "mynewtext")])
      #expect(try node.lcs(key1: "s", key2: "t", len: true) == .length(6))
      #expect(
        try node.lcs(key1: "s", key2: "t", idx: true, minMatchLen: 4)
          == .matches([.init(first: 4...7, second: 5...8)], length: 6))
    }
  }

  @Test func `places`() throws {
    try withNode { node in
      try node.geoadd(
        "g",
        data: [
          .init(longitude: 13.361389, latitude: 38.115556, member: "Palermo"),
          .init(longitude: 15.087269, latitude: 37.502669, member: "Catania"),
        ])
      let found = try node.geosearch(
        "g", from: .fromlonlat(.init(longitude: 15, latitude: 37)), by: .circle(.init(radius: 200, unit: .km)),
        order: .asc,
        countBlock: .init(count: 1))
      #expect(found == [GeoMatch(member: "Catania")])
      let kept = try node.georadius("g", longitude: 15, latitude: 37, radius: 200, unit: .km, store: .storekey("near"))
      #expect(kept == .stored(2))
      #expect(try node.zcard("near") == 2)
      let far = try node.georadiusbymember("g", member: "Palermo", radius: 10, unit: .km, store: .storedistkey("far"))
      #expect(far == .stored(1))
      #expect(try node.zscore("far", member: "Palermo") == 0)
    }
  }

  @Test func `hashes`() throws {
    try withNode { node in
      try node.hset("h", data: [.init(field: "f", value: 1), .init(field: "g", value: 2)])
      #expect(try node.hexpire("h", seconds: 100, fields: ["f", "none"]) == [1, -2])
      #expect(try node.httl("h", fields: ["g"]) == [-1])
      #expect(try node.hpersist("h", fields: ["f"]) == [1])
      let one = HSETEX.FieldsData(field: "k", value: "v")
      #expect(try node.hsetex("h", fieldsCondition: .fnx, expiration: .seconds(100), fieldsData: [one]) == 1)
      #expect(try node.hsetex("h", fieldsCondition: .fnx, fieldsData: [one]) == 0)
      #expect(try node.hgetdel("h", fields: ["k", "none"]) == ["v", nil])
      #expect(try node.hgetex("h", expiration: .seconds(100), fields: ["f"]) == ["1"])
      try node.flushall(flushType: .sync)
      #expect(try node.dbsize() == 0)
    }
  }

  @Test func `streams`() throws {
    try withNode { node in
      try node.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")])
      try node.xgroupCreate("x", group: "g", idSelector: .newId)
      try node.xgroupSetid("x", group: "g", idSelector: .id("0"))
      let read = try node.xreadgroup(
        groupBlock: .init(group: "g", consumer: "c"), streams: .init(keys: ["x"], ids: [">"]))
      #expect(read.map(\.key) == ["x"] && read[0].entries.first?["f"] == "v")
      #expect(
        try node.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["1-1"], justid: true, lastid: "1-1")
          == .ids(["1-1"]))
      #expect(try node.xinfoStream("x", fullBlock: .init(count: 1)).length == 1)
      try node.xsetid("x", lastId: "5-1", entriesAdded: 3, maxDeletedId: "2-1")
    }
  }
}
