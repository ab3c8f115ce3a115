/// The methods of valkey-swift with their labels, for the commands that are here too: names only, as its
/// Sources/Valkey/Commands have them for Valkey 9.0.
enum TypedCommandSignatures {
  static let all = """
    bitcount(_:range:) bitfield(_:operations:) bitfieldRo(_:getBlocks:) bitop(operation:destkey:keys:) \
    bitpos(_:bit:range:)
    getbit(_:offset:) setbit(_:offset:value:)

    geoadd(_:condition:change:data:) geodist(_:member1:member2:unit:) geohash(_:members:) geopos(_:members:)
    georadius(_:longitude:latitude:radius:unit:withcoord:withdist:withhash:countBlock:order:store:)
    georadiusbymember(_:member:radius:unit:withcoord:withdist:withhash:countBlock:order:store:)
    georadiusbymemberRo(_:member:radius:unit:withcoord:withdist:withhash:countBlock:order:)
    georadiusRo(_:longitude:latitude:radius:unit:withcoord:withdist:withhash:countBlock:order:)
    geosearch(_:from:by:order:countBlock:withcoord:withdist:withhash:)
    geosearchstore(destination:source:from:by:order:countBlock:storedist:)

    hdel(_:fields:) hexists(_:field:) hexpire(_:seconds:condition:fields:) \
    hexpireat(_:unixTimeSeconds:condition:fields:)
    hexpiretime(_:fields:) hget(_:field:) hgetall(_:) hgetex(_:expiration:fields:) hincrby(_:field:increment:)
    hincrbyfloat(_:field:increment:) hkeys(_:) hlen(_:) hmget(_:fields:) hmset(_:data:) hpersist(_:fields:)
    hpexpire(_:milliseconds:condition:fields:) hpexpireat(_:unixTimeMilliseconds:condition:fields:) \
    hpexpiretime(_:fields:)
    hpttl(_:fields:) hrandfield(_:options:) hscan(_:cursor:pattern:count:novalues:) hset(_:data:)
    hsetex(_:fieldsCondition:expiration:fieldsData:) hsetnx(_:field:value:) hstrlen(_:field:) httl(_:fields:) hvals(_:)

    pfadd(_:elements:) pfcount(keys:) pfmerge(destkey:sourcekeys:)

    copy(source:destination:destinationDb:replace:) del(keys:) dump(_:) exists(keys:) expire(_:seconds:condition:)
    expireat(_:unixTimeSeconds:condition:) expiretime(_:) keys(pattern:) move(_:db:) objectEncoding(_:) objectFreq(_:)
    objectIdletime(_:) objectRefcount(_:) persist(_:) pexpire(_:milliseconds:condition:) \
    pexpireat(_:unixTimeMilliseconds:condition:)
    pexpiretime(_:) pttl(_:) randomkey() rename(_:newkey:) renamenx(_:newkey:)
    restore(_:ttl:serializedValue:replace:absttl:seconds:frequency:) scan(cursor:pattern:count:type:)
    sort(_:byPattern:limit:getPatterns:order:sorting:destination:) \
    sortRo(_:byPattern:limit:getPatterns:order:sorting:) touch(keys:)
    ttl(_:) type(_:) unlink(keys:)

    blmove(source:destination:wherefrom:whereto:timeout:) blmpop(timeout:keys:where:count:) blpop(keys:timeout:) \
    brpop(keys:timeout:)
    brpoplpush(source:destination:timeout:) lindex(_:index:) linsert(_:where:pivot:element:) llen(_:)
    lmove(source:destination:wherefrom:whereto:) lmpop(keys:where:count:) lpop(_:count:) \
    lpos(_:element:rank:numMatches:len:)
    lpush(_:elements:) lpushx(_:elements:) lrange(_:start:stop:) lrem(_:count:element:) lset(_:index:element:) \
    ltrim(_:start:stop:)
    rpop(_:count:) rpoplpush(source:destination:) rpush(_:elements:) rpushx(_:elements:)

    publish(channel:message:) pubsubChannels(pattern:) pubsubNumpat() pubsubNumsub(channels:) \
    pubsubShardchannels(pattern:)
    pubsubShardnumsub(shardchannels:) spublish(shardchannel:message:)

    eval(script:keys:args:) evalRo(script:keys:args:) evalsha(sha1:keys:args:) evalshaRo(sha1:keys:args:) \
    fcall(function:keys:args:)
    fcallRo(function:keys:args:) functionDelete(libraryName:) functionDump() functionFlush(flushType:)
    functionList(libraryNamePattern:withcode:) functionLoad(replace:functionCode:) \
    functionRestore(serializedValue:policy:)
    scriptExists(sha1s:) scriptFlush(flushType:) scriptLoad(script:) scriptShow(sha1:)

    dbsize() flushall(flushType:) flushdb(flushType:) info(sections:) lolwut(version:) memoryUsage(_:count:) \
    swapdb(index1:index2:) time()

    sadd(_:members:) scard(_:) sdiff(keys:) sdiffstore(destination:keys:) sinter(keys:) sintercard(keys:limit:)
    sinterstore(destination:keys:) sismember(_:member:) smembers(_:) smismember(_:members:) \
    smove(source:destination:member:)
    spop(_:count:) srandmember(_:count:) srem(_:members:) sscan(_:cursor:pattern:count:) sunion(keys:) \
    sunionstore(destination:keys:)

    bzmpop(timeout:keys:where:count:) bzpopmax(keys:timeout:) bzpopmin(keys:timeout:)
    zadd(_:condition:comparison:change:increment:data:) zcard(_:) zcount(_:min:max:) zdiff(keys:withscores:)
    zdiffstore(destination:keys:) zincrby(_:increment:member:) zinter(keys:weights:aggregate:withscores:) \
    zintercard(keys:limit:)
    zinterstore(destination:keys:weights:aggregate:) zlexcount(_:min:max:) zmpop(keys:where:count:) zmscore(_:members:)
    zpopmax(_:count:) zpopmin(_:count:) zrandmember(_:options:) zrange(_:start:stop:sortby:rev:limit:withscores:)
    zrangebylex(_:min:max:limit:) zrangebyscore(_:min:max:withscores:limit:) \
    zrangestore(dst:src:min:max:sortby:rev:limit:)
    zrank(_:member:withscore:) zrem(_:members:) zremrangebylex(_:min:max:) zremrangebyrank(_:start:stop:) \
    zremrangebyscore(_:min:max:)
    zrevrange(_:start:stop:withscores:) zrevrangebylex(_:max:min:limit:) zrevrangebyscore(_:max:min:withscores:limit:)
    zrevrank(_:member:withscore:) zscan(_:cursor:pattern:count:noscores:) zscore(_:member:)
    zunion(keys:weights:aggregate:withscores:) zunionstore(destination:keys:weights:aggregate:)

    xack(_:group:ids:) xadd(_:nomkstream:trim:idSelector:data:) \
    xautoclaim(_:group:consumer:minIdleTime:start:count:justid:)
    xclaim(_:group:consumer:minIdleTime:ids:ms:unixTimeMilliseconds:count:force:justid:lastid:) xdel(_:ids:)
    xgroupCreate(_:group:idSelector:mkstream:entriesread:) xgroupCreateconsumer(_:group:consumer:)
    xgroupDelconsumer(_:group:consumer:) xgroupDestroy(_:group:) xgroupSetid(_:group:idSelector:entriesread:)
    xinfoConsumers(_:group:) xinfoGroups(_:) xinfoStream(_:fullBlock:) xlen(_:) xpending(_:group:filters:) \
    xrange(_:start:end:count:)
    xread(count:milliseconds:streams:) xreadgroup(groupBlock:count:milliseconds:noack:streams:) \
    xrevrange(_:end:start:count:)
    xsetid(_:lastId:entriesAdded:maxDeletedId:) xtrim(_:trim:)

    append(_:value:) decr(_:) decrby(_:decrement:) get(_:) getdel(_:) getex(_:expiration:) getrange(_:start:end:) \
    getset(_:value:)
    incr(_:) incrby(_:increment:) incrbyfloat(_:increment:) lcs(key1:key2:len:idx:minMatchLen:withmatchlen:) \
    mget(keys:) mset(data:)
    msetnx(data:) psetex(_:milliseconds:value:) set(_:value:condition:get:expiration:) setex(_:seconds:value:) \
    setnx(_:value:)
    setrange(_:offset:value:) strlen(_:) substr(_:start:end:)
    """.split(whereSeparator: \.isWhitespace).map(String.init)

  /// Where our table, which has Redis's names, names an argument otherwise than valkey-swift: by its name and token; by
  /// the command and its name; by its name, with `()` for an enum or a structure; by its name alone.
  static let labels: [String: String] = [
    "HSETEX condition": "fieldsCondition", "HSETEX data": "fieldsData", "get-block": "getBlock",
    "pid IDMPAUTO": "auto", "idmp-with-ids IDMP": "ids", "vertex": "vertices",
  ]
}
