// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceCommand {
  @_documentation(visibility: internal) public static func expiretime(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.expiretime(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func pexpiretime(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.pexpiretime(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func pttl(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.pttl(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func ttl(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.ttl(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func dump(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.dump(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func exists(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.exists(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func objectEncoding(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.objectEncoding(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func objectFreq(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int? { Self.objectFreq(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func objectIdletime(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int? { Self.objectIdletime(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func objectRefcount(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int? { Self.objectRefcount(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func sortRo(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORTRO.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORTRO.Order? = nil,
    sorting: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes?] {
    Self.sortRo(_:byPattern:limit:getPatterns:order:sorting:)(key, byPattern, limit, getPatterns, order, sorting).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func touch(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.touch(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func type(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes { Self.type(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func digest(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.digest(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func get(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.get(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func getrange(
    _ key: some KeyspaceBytes, start: Int, end: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes { Self.getrange(_:start:end:)(key, start, end).at(fileID, line) }
  @_documentation(visibility: internal) public static func lcs(
    key1: some KeyspaceBytes, key2: some KeyspaceBytes, len: Bool = false, idx: Bool = false, minMatchLen: Int? = nil,
    withmatchlen: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == LongestCommonSubsequence {
    Self.lcs(key1:key2:len:idx:minMatchLen:withmatchlen:)(key1, key2, len, idx, minMatchLen, withmatchlen).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func mget(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes?] { Self.mget(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func strlen(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.strlen(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func substr(
    _ key: some KeyspaceBytes, start: Int, end: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes { Self.substr(_:start:end:)(key, start, end).at(fileID, line) }
  @_documentation(visibility: internal) public static func bitcount(
    _ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.bitcount(_:range:)(key, range).at(fileID, line) }
  @_documentation(visibility: internal) public static func bitfieldRo(
    _ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.bitfieldRo(_:getBlocks:)(key, getBlocks).at(fileID, line) }
  @_documentation(visibility: internal) public static func bitpos(
    _ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.bitpos(_:bit:range:)(key, bit, range).at(fileID, line) }
  @_documentation(visibility: internal) public static func getbit(
    _ key: some KeyspaceBytes, offset: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.getbit(_:offset:)(key, offset).at(fileID, line) }
  @_documentation(visibility: internal) public static func lindex(
    _ key: some KeyspaceBytes, index: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.lindex(_:index:)(key, index).at(fileID, line) }
  @_documentation(visibility: internal) public static func llen(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.llen(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func lpos(
    _ key: some KeyspaceBytes, element: some KeyspaceBytes, rank: Int? = nil, numMatches: Int? = nil, len: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] {
    Self.lpos(_:element:rank:numMatches:len:)(key, element, rank, numMatches, len).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func lrange(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.lrange(_:start:stop:)(key, start, stop).at(fileID, line) }
  @_documentation(visibility: internal) public static func hexpiretime(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.hexpiretime(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hpexpiretime(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.hpexpiretime(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hpttl(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.hpttl(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func httl(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.httl(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hexists(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.hexists(_:field:)(key, field).at(fileID, line) }
  @_documentation(visibility: internal) public static func hget(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.hget(_:field:)(key, field).at(fileID, line) }
  @_documentation(visibility: internal) public static func hgetall(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes: Bytes] { Self.hgetall(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func hkeys(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.hkeys(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func hlen(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.hlen(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func hmget(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes?] { Self.hmget(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hrandfield(
    _ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == HashFields { Self.hrandfield(_:options:)(key, options).at(fileID, line) }
  @_documentation(visibility: internal) public static func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == ScanPage<HashFields> {
    Self.hscan(_:cursor:pattern:count:novalues:)(key, cursor, pattern, count, novalues).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func hstrlen(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.hstrlen(_:field:)(key, field).at(fileID, line) }
  @_documentation(visibility: internal) public static func hvals(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.hvals(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func scard(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.scard(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func sdiff(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.sdiff(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func sinter(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.sinter(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func sintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sintercard(keys:limit:)(keys, limit).at(fileID, line) }
  @_documentation(visibility: internal) public static func sismember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sismember(_:member:)(key, member).at(fileID, line) }
  @_documentation(visibility: internal) public static func smembers(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.smembers(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func smismember(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.smismember(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func srandmember(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.srandmember(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func sscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == ScanPage<[Bytes]> {
    Self.sscan(_:cursor:pattern:count:)(key, cursor, pattern, count).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func sunion(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.sunion(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false,
    limit: ZRANGE.Limit? = nil, withscores: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zrange(_:start:stop:sortby:rev:limit:withscores:)(key, start, stop, sortby, rev, limit, withscores).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.zrangebylex(_:min:max:limit:)(key, min, max, limit).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zrangebyscore(_:min:max:withscores:limit:)(key, min, max, withscores, limit).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zrevrange(
    _ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zrevrange(_:start:stop:withscores:)(key, start, stop, withscores).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.zrevrangebylex(_:max:min:limit:)(key, max, min, limit).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zrevrangebyscore(_:max:min:withscores:limit:)(key, max, min, withscores, limit).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zdiff(
    keys: [some KeyspaceBytes], withscores: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers { Self.zdiff(keys:withscores:)(keys, withscores).at(fileID, line) }
  @_documentation(visibility: internal) public static func zinter(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZINTER.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zinter(keys:weights:aggregate:withscores:)(keys, weights, aggregate, withscores).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zintercard(keys:limit:)(keys, limit).at(fileID, line) }
  @_documentation(visibility: internal) public static func zunion(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZUNION.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers {
    Self.zunion(keys:weights:aggregate:withscores:)(keys, weights, aggregate, withscores).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zcard(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zcard(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func zcount(
    _ key: some KeyspaceBytes, min: Double, max: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zcount(_:min:max:)(key, min, max).at(fileID, line) }
  @_documentation(visibility: internal) public static func zlexcount(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.zlexcount(_:min:max:)(key, min, max).at(fileID, line) }
  @_documentation(visibility: internal) public static func zmscore(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Double?] { Self.zmscore(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrandmember(
    _ key: some KeyspaceBytes, options: ZRANDMEMBER.Options? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == SortedSetMembers { Self.zrandmember(_:options:)(key, options).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrank(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == MemberRank? { Self.zrank(_:member:withscore:)(key, member, withscore).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrevrank(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == MemberRank? { Self.zrevrank(_:member:withscore:)(key, member, withscore).at(fileID, line) }
  @_documentation(visibility: internal) public static func zscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == ScanPage<[KeyspaceContent.Scored]> {
    Self.zscan(_:cursor:pattern:count:)(key, cursor, pattern, count).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zscore(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Double? { Self.zscore(_:member:)(key, member).at(fileID, line) }
  @_documentation(visibility: internal) public static func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [GeoMatch] {
    Self.georadiusRo(_:longitude:latitude:radius:unit:withcoord:withdist:withhash:countBlock:order:)(
      key, longitude, latitude, radius, unit, withcoord, withdist, withhash, countBlock, order
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil,
    order: GEORADIUSBYMEMBERRO.Order? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [GeoMatch] {
    Self.georadiusbymemberRo(_:member:radius:unit:withcoord:withdist:withhash:countBlock:order:)(
      key, member, radius, unit, withcoord, withdist, withhash, countBlock, order
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Double? {
    Self.geodist(_:member1:member2:unit:)(key, member1, member2, unit).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func geohash(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes?] { Self.geohash(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func geopos(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [GeoCoordinates?] { Self.geopos(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [GeoMatch] {
    Self.geosearch(_:from:by:order:countBlock:withcoord:withdist:withhash:)(
      key, from, by, order, countBlock, withcoord, withdist, withhash
    )
    .at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xinfoConsumers(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [StreamConsumerInfo] { Self.xinfoConsumers(_:group:)(key, group).at(fileID, line) }
  @_documentation(visibility: internal) public static func xinfoGroups(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [StreamGroupInfo] { Self.xinfoGroups(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func xpending(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == StreamPending { Self.xpending(_:group:filters:)(key, group, filters).at(fileID, line) }
  @_documentation(visibility: internal) public static func xinfoStream(
    _ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == StreamInfo { Self.xinfoStream(_:fullBlock:)(key, fullBlock).at(fileID, line) }
  @_documentation(visibility: internal) public static func xlen(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.xlen(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func xrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self.xrange(_:start:end:count:)(key, start, end, count).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xread(
    count: Int? = nil, streams: XREAD.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [StreamEntries] { Self.xread(count:streams:)(count, streams).at(fileID, line) }
  @_documentation(visibility: internal) public static func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == [KeyspaceContent.Entry] {
    Self.xrevrange(_:end:start:count:)(key, end, start, count).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func pfcount(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.pfcount(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfCard(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.bfCard(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfDebug(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.bfDebug(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfExists(
    _ key: some KeyspaceBytes, item: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bool { Self.bfExists(_:item:)(key, item).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfInfo(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == BloomFilterInfo { Self.bfInfo(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfMexists(
    _ key: some KeyspaceBytes, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bool] { Self.bfMexists(_:items:)(key, items).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfScandump(
    _ key: some KeyspaceBytes, iterator: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == BloomFilterChunk? { Self.bfScandump(_:iterator:)(key, iterator).at(fileID, line) }
  @_documentation(visibility: internal) public static func evalRo(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Reply { Self.evalRo(script:keys:args:)(script, keys, args).at(fileID, line) }
  @_documentation(visibility: internal) public static func evalshaRo(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Reply { Self.evalshaRo(sha1:keys:args:)(sha1, keys, args).at(fileID, line) }
  @_documentation(visibility: internal) public static func fcallRo(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Reply { Self.fcallRo(function:keys:args:)(function, keys, args).at(fileID, line) }
  @_documentation(visibility: internal) public static func memoryUsage(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int? { Self.memoryUsage(_:count:)(key, count).at(fileID, line) }
}
