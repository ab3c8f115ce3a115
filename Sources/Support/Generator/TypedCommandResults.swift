/// The results of the typed commands, by their full names. A conversion may name parameters of the command, where the
/// shape of the reply depends on them.
struct TypedCommandResult: Equatable {
  /// Nil: nothing.
  var type: String?
  /// Applied to a `Reply`; empty: none is needed.
  var conversion: String

  static let nothing = TypedCommandResult(type: nil, conversion: "")
  /// The reply as it is.
  static let reply = TypedCommandResult(type: "Reply", conversion: "")

  static func of(_ fullName: String) -> TypedCommandResult { byName[fullName] ?? .reply }

  private static let table: [(type: String?, conversion: String, commands: String)] = [
    (
      nil, "",
      """
      flushall flushdb hmset ltrim mset pfmerge psetex rename restore setex swapdb xsetid xgroup|setid lset \
      xgroup|create function|delete
      function|flush function|restore script|flush xcfgset bf.reserve bf.loadchunk json.merge json.mset ft.aliasadd
      ft.aliasdel ft.aliasupdate ft.cursor|del ft.dropindex
      """
    ),
    ("Reply", "", "eval eval_ro evalsha evalsha_ro fcall fcall_ro json.debug json.resp"),
    (
      "Int", ".asInteger()",
      """
      append bitcount bitop bitpos copy dbsize decr decrby del exists expire expireat expiretime geoadd \
      geosearchstore getbit hdel hexists
      hincrby hlen hset hsetnx hstrlen incr incrby linsert llen lpush lpushx lrem move msetnx persist pexpire \
      pexpireat pexpiretime pfadd
      pfcount pttl publish renamenx rpush rpushx sadd scard sdiffstore setbit setnx setrange sinterstore sintercard \
      sismember smove
      spublish srem strlen sunionstore touch ttl unlink xack xdel xlen xtrim zcard zcount zdiffstore zintercard \
      zinterstore
      zlexcount zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore hsetex pubsub|numpat \
      xgroup|createconsumer
      xgroup|delconsumer xgroup|destroy delifeq delex msetex xnack bf.card json.clear json.del json.forget
      """
    ),
    ("Int?", ".asOptionalInteger()", "memory|usage object|refcount object|idletime object|freq"),
    (
      "Bytes", ".asBytes()",
      "getrange substr type incrbyfloat hincrbyfloat info lolwut function|dump function|load script|load script|show"
    ),
    (
      "Bytes?", ".asOptionalBytes()",
      """
      get getdel getex getset digest hget lindex lmove rpoplpush randomkey dump object|encoding xadd set \
      brpoplpush blmove
      """
    ),
    ("Double", ".asDouble()", "zincrby"),
    ("Double?", ".asOptionalDouble()", "zscore geodist"),
    ("Bool", ".asBool()", "bf.add bf.exists"),
    ("[Bool]", ".asBoolArray()", "bf.madd bf.mexists bf.insert"),
    ("Date", ".asDate()", "time"),
    ("[Double?]", ".asOptionalDoubleArray()", "zmscore"),
    (
      "[Bytes]", ".asBytesArray()",
      """
      hkeys hvals keys lrange sdiff sinter smembers sunion zrangebylex zrevrangebylex pubsub|channels \
      pubsub|shardchannels bf.debug
      """
    ),
    ("[Bytes]", ".asElements()", "lpop rpop spop srandmember"),
    ("[Bytes?]", ".asOptionalBytesArray()", "mget hmget geohash hgetdel hgetex sort_ro"),
    (
      "[Int]", ".asIntegerArray()",
      """
      smismember hexpire hpexpire hexpireat hpexpireat hpersist httl hpttl hexpiretime hpexpiretime bitfield_ro \
      xdelex xackdel script|exists
      """
    ),
    ("[Int]", ".asIntegers()", "lpos"),
    ("[Int?]", ".asOptionalIntegerArray()", "bitfield"),
    ("[Bytes: Bytes]", ".asDictionary()", "hgetall"),
    ("[Bytes: Int]", ".asCounts()", "pubsub|numsub pubsub|shardnumsub"),

    ("FoundOrStored<Bytes?>", ".asSorted()", "sort"),
    ("LongestCommonSubsequence", ".asLongestCommonSubsequence()", "lcs"),
    ("ScanPage<[Bytes]>", ".asScanPage()", "scan sscan"),
    ("ScanPage<[KeyspaceContent.Scored]>", ".asScoredScanPage()", "zscan"),
    ("ScanPage<HashFields>", ".asHashScanPage(hasValues: !novalues)", "hscan"),
    ("HashFields", ".asHashFields(hasValues: options?.withvalues == true)", "hrandfield"),

    ("Popped<Bytes>?", ".asPoppedElement()", "blpop brpop"),
    ("Popped<[Bytes]>?", ".asPoppedElements()", "lmpop blmpop"),
    ("Popped<KeyspaceContent.Scored>?", ".asPoppedMember()", "bzpopmin bzpopmax"),
    ("Popped<[KeyspaceContent.Scored]>?", ".asPoppedMembers()", "zmpop bzmpop"),

    ("[FunctionLibraryInfo]", ".asFunctionLibraries()", "function|list"),

    ("BloomFilterInfo", ".asBloomFilterInfo()", "bf.info"),
    ("BloomFilterChunk?", ".asBloomFilterChunk()", "bf.scandump"),
    ("BoundedIncrement", ".asBoundedIncrement()", "increx"),

    ("Bool", ".asJSONWasSet()", "json.set"),
    ("Bytes?", ".asOptionalBytes()", "json.get"),
    ("[Bytes?]", ".asOptionalBytesArray()", "json.mget"),
    (
      "[Int?]", ".asJSONIntegers()",
      "json.arrappend json.arrindex json.arrinsert json.arrlen json.arrtrim json.objlen json.strappend json.strlen"
    ),
    ("[Double?]", ".asJSONNumbers()", "json.numincrby json.nummultby json.numpowby"),
    ("[Bool?]", ".asJSONBooleans()", "json.toggle"),
    ("[Bytes?]", ".asJSONTexts()", "json.arrpop"),
    ("[[String]?]", ".asJSONNames(at: path)", "json.objkeys"),
    ("[String]", ".asJSONTypes()", "json.type"),

    ("[Bytes]", ".asBytesArray()", "ft._list ft.tagvals"),
    ("Bytes", ".asBytes()", "ft.explain"),
    ("SearchIndexInfo", ".asSearchIndexInfo()", "ft.info"),
    ("AggregateRows", ".asAggregateRows(hasCursor: true)", "ft.cursor|read"),

    ("ScoreChange", ".asScoreChange()", "zadd"),
    ("MemberRank?", ".asMemberRank()", "zrank zrevrank"),
    ("[KeyspaceContent.Scored]", ".asScored()", "zpopmin zpopmax"),
    (
      "SortedSetMembers", ".asSortedSetMembers(hasScores: withscores)",
      "zdiff zinter zrange zrangebyscore zrevrange zrevrangebyscore zunion"
    ),
    ("SortedSetMembers", ".asSortedSetMembers(hasScores: options?.withscores == true)", "zrandmember"),

    ("[GeoCoordinates?]", ".asOptionalCoordinatesArray()", "geopos"),
    (
      "[GeoMatch]", ".asGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord)",
      "geosearch georadius_ro georadiusbymember_ro"
    ),
    (
      "FoundOrStored<GeoMatch>",
      ".asStoredGeoMatches(hasDistance: withdist, hasHash: withhash, hasCoordinates: withcoord)",
      "georadius georadiusbymember"
    ),

    ("[KeyspaceContent.Entry]", ".asStreamEntryArray()", "xrange xrevrange"),
    ("[StreamEntries]", ".asStreams()", "xread xreadgroup"),
    ("ClaimedEntries", ".asClaimedEntries(hasOnlyIDs: justid)", "xclaim"),
    ("AutoClaimed", ".asAutoClaimed(hasOnlyIDs: justid)", "xautoclaim"),
    ("StreamPending", ".asStreamPending(hasFilters: filters != nil)", "xpending"),
    ("StreamInfo", ".asStreamInfo(isFull: fullBlock != nil)", "xinfo|stream"),
    ("[StreamGroupInfo]", ".asStreamGroups()", "xinfo|groups"),
    ("[StreamConsumerInfo]", ".asStreamConsumers()", "xinfo|consumers"),
  ]

  static var names: Set<String> { Set(byName.keys) }

  private static let byName: [String: TypedCommandResult] = {
    var byName: [String: TypedCommandResult] = [:]
    for (type, conversion, commands) in table {
      for name in commands.split(whereSeparator: \.isWhitespace) {
        byName[String(name)] = TypedCommandResult(type: type, conversion: conversion)
      }
    }
    return byName
  }()
}
