// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension KeyspaceCommand {
  @_documentation(visibility: internal) public static func expire(
    _ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.expire(_:seconds:condition:)(key, seconds, condition).at(fileID, line) }
  @_documentation(visibility: internal) public static func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int {
    Self.expireat(_:unixTimeSeconds:condition:)(key, unixTimeSeconds, condition).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func persist(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.persist(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int {
    Self.pexpire(_:milliseconds:condition:)(key, milliseconds, condition).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int {
    Self.pexpireat(_:unixTimeMilliseconds:condition:)(key, unixTimeMilliseconds, condition).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func copy(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, destinationDb: Int? = nil, replace: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.copy(source:destination:destinationDb:replace:)(source, destination, destinationDb, replace).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func del(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.del(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func move(
    _ key: some KeyspaceBytes, db: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.move(_:db:)(key, db).at(fileID, line) }
  @_documentation(visibility: internal) public static func rename(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void { Self.rename(_:newkey:)(key, newkey).at(fileID, line) }
  @_documentation(visibility: internal) public static func renamenx(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.renamenx(_:newkey:)(key, newkey).at(fileID, line) }
  @_documentation(visibility: internal) public static func restore(
    _ key: some KeyspaceBytes, ttl: Int, serializedValue: some KeyspaceBytes, replace: Bool = false,
    absttl: Bool = false,
    seconds: Int? = nil, frequency: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void {
    Self.restore(_:ttl:serializedValue:replace:absttl:seconds:frequency:)(
      key, ttl, serializedValue, replace, absttl, seconds, frequency
    )
    .at(fileID, line)
  }
  @_documentation(visibility: internal) public static func sort(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORT.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORT.Order? = nil,
    sorting: Bool = false, destination: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == FoundOrStored<Bytes?> {
    Self.sort(_:byPattern:limit:getPatterns:order:sorting:destination:)(
      key, byPattern, limit, getPatterns, order, sorting, destination
    ).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func unlink(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.unlink(keys:)(keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func getset(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.getset(_:value:)(key, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func mset(
    data: [MSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  )
    -> Self where Value == Void
  { Self.mset(data:)(data).at(fileID, line) }
  @_documentation(visibility: internal) public static func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.msetex(data:condition:expiration:)(data, condition, expiration).at(fileID, line) }
  @_documentation(visibility: internal) public static func msetnx(
    data: [MSETNX.Data], fileID: StaticString = #fileID, line: UInt = #line
  )
    -> Self where Value == Int
  { Self.msetnx(data:)(data).at(fileID, line) }
  @_documentation(visibility: internal) public static func psetex(
    _ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void { Self.psetex(_:milliseconds:value:)(key, milliseconds, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? {
    Self.set(_:value:condition:get:expiration:)(key, value, condition, get, expiration).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func setex(
    _ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void { Self.setex(_:seconds:value:)(key, seconds, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func setnx(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.setnx(_:value:)(key, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func setrange(
    _ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.setrange(_:offset:value:)(key, offset, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func append(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.append(_:value:)(key, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func decr(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.decr(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func decrby(
    _ key: some KeyspaceBytes, decrement: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.decrby(_:decrement:)(key, decrement).at(fileID, line) }
  @_documentation(visibility: internal) public static func delex(
    _ key: some KeyspaceBytes, condition: DELEX.Condition? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.delex(_:condition:)(key, condition).at(fileID, line) }
  @_documentation(visibility: internal) public static func delifeq(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.delifeq(_:value:)(key, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func getdel(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.getdel(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func getex(
    _ key: some KeyspaceBytes, expiration: GETEX.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.getex(_:expiration:)(key, expiration).at(fileID, line) }
  @_documentation(visibility: internal) public static func incr(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.incr(_:)(key).at(fileID, line) }
  @_documentation(visibility: internal) public static func incrby(
    _ key: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.incrby(_:increment:)(key, increment).at(fileID, line) }
  @_documentation(visibility: internal) public static func incrbyfloat(
    _ key: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes { Self.incrbyfloat(_:increment:)(key, increment).at(fileID, line) }
  @_documentation(visibility: internal) public static func increx(
    _ key: some KeyspaceBytes, condition: INCREX.Condition? = nil, increment: INCREX.Increment? = nil,
    lowerbound: Bytes? = nil,
    upperbound: Bytes? = nil, saturate: Bool = false, expiration: INCREX.Expiration? = nil, enx: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == BoundedIncrement {
    Self.increx(_:condition:increment:lowerbound:upperbound:saturate:expiration:enx:)(
      key, condition, increment, lowerbound, upperbound, saturate, expiration, enx
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func bitfield(
    _ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int?] { Self.bitfield(_:operations:)(key, operations).at(fileID, line) }
  @_documentation(visibility: internal) public static func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.bitop(operation:destkey:keys:)(operation, destkey, keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func setbit(
    _ key: some KeyspaceBytes, offset: Int, value: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.setbit(_:offset:value:)(key, offset, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func linsert(
    _ key: some KeyspaceBytes, `where`: LINSERT.Where, pivot: some KeyspaceBytes, element: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.linsert(_:where:pivot:element:)(key, `where`, pivot, element).at(fileID, line) }
  @_documentation(visibility: internal) public static func lmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: LMOVE.Wherefrom, whereto: LMOVE.Whereto,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? {
    Self.lmove(source:destination:wherefrom:whereto:)(source, destination, wherefrom, whereto).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func lmpop(
    keys: [some KeyspaceBytes], `where`: LMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Popped<[Bytes]>? { Self.lmpop(keys:where:count:)(keys, `where`, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func lpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.lpop(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func lpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.lpush(_:elements:)(key, elements).at(fileID, line) }
  @_documentation(visibility: internal) public static func lpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.lpushx(_:elements:)(key, elements).at(fileID, line) }
  @_documentation(visibility: internal) public static func lrem(
    _ key: some KeyspaceBytes, count: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.lrem(_:count:element:)(key, count, element).at(fileID, line) }
  @_documentation(visibility: internal) public static func lset(
    _ key: some KeyspaceBytes, index: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void { Self.lset(_:index:element:)(key, index, element).at(fileID, line) }
  @_documentation(visibility: internal) public static func ltrim(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void { Self.ltrim(_:start:stop:)(key, start, stop).at(fileID, line) }
  @_documentation(visibility: internal) public static func rpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.rpop(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func rpoplpush(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? { Self.rpoplpush(source:destination:)(source, destination).at(fileID, line) }
  @_documentation(visibility: internal) public static func rpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.rpush(_:elements:)(key, elements).at(fileID, line) }
  @_documentation(visibility: internal) public static func rpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.rpushx(_:elements:)(key, elements).at(fileID, line) }
  @_documentation(visibility: internal) public static func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] {
    Self.hexpire(_:seconds:condition:fields:)(key, seconds, condition, fields).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] {
    Self.hexpireat(_:unixTimeSeconds:condition:fields:)(key, unixTimeSeconds, condition, fields).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func hpersist(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.hpersist(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] {
    Self.hpexpire(_:milliseconds:condition:fields:)(key, milliseconds, condition, fields).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] {
    Self.hpexpireat(_:unixTimeMilliseconds:condition:fields:)(key, unixTimeMilliseconds, condition, fields).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func hdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.hdel(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hgetdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes?] { Self.hgetdel(_:fields:)(key, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == [Bytes?] { Self.hgetex(_:expiration:fields:)(key, expiration, fields).at(fileID, line) }
  @_documentation(visibility: internal) public static func hincrby(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.hincrby(_:field:increment:)(key, field, increment).at(fileID, line) }
  @_documentation(visibility: internal) public static func hincrbyfloat(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Bytes { Self.hincrbyfloat(_:field:increment:)(key, field, increment).at(fileID, line) }
  @_documentation(visibility: internal) public static func hmset(
    _ key: some KeyspaceBytes, data: [HMSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void { Self.hmset(_:data:)(key, data).at(fileID, line) }
  @_documentation(visibility: internal) public static func hset(
    _ key: some KeyspaceBytes, data: [HSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.hset(_:data:)(key, data).at(fileID, line) }
  @_documentation(visibility: internal) public static func hsetex(
    _ key: some KeyspaceBytes, fieldsCondition: HSETEX.FieldsCondition? = nil, expiration: HSETEX.Expiration? = nil,
    fieldsData: [HSETEX.FieldsData], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.hsetex(_:fieldsCondition:expiration:fieldsData:)(key, fieldsCondition, expiration, fieldsData).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func hsetnx(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.hsetnx(_:field:value:)(key, field, value).at(fileID, line) }
  @_documentation(visibility: internal) public static func sadd(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sadd(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func sdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sdiffstore(destination:keys:)(destination, keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func sinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sinterstore(destination:keys:)(destination, keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func smove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, member: some KeyspaceBytes,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.smove(source:destination:member:)(source, destination, member).at(fileID, line) }
  @_documentation(visibility: internal) public static func spop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bytes] { Self.spop(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func srem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.srem(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func sunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.sunionstore(destination:keys:)(destination, keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGESTORE.Limit? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.zrangestore(dst:src:min:max:sortby:rev:limit:)(dst, src, min, max, sortby, rev, limit).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.zremrangebylex(_:min:max:)(key, min, max).at(fileID, line) }
  @_documentation(visibility: internal) public static func zremrangebyrank(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zremrangebyrank(_:start:stop:)(key, start, stop).at(fileID, line) }
  @_documentation(visibility: internal) public static func zremrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zremrangebyscore(_:min:max:)(key, min, max).at(fileID, line) }
  @_documentation(visibility: internal) public static func zdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zdiffstore(destination:keys:)(destination, keys).at(fileID, line) }
  @_documentation(visibility: internal) public static func zinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZINTERSTORE.Aggregate? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.zinterstore(destination:keys:weights:aggregate:)(destination, keys, weights, aggregate).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZUNIONSTORE.Aggregate? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.zunionstore(destination:keys:weights:aggregate:)(destination, keys, weights, aggregate).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zadd(
    _ key: some KeyspaceBytes, condition: ZADD.Condition? = nil, comparison: ZADD.Comparison? = nil,
    change: Bool = false,
    increment: Bool = false, data: [ZADD.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == ScoreChange {
    Self.zadd(_:condition:comparison:change:increment:data:)(key, condition, comparison, change, increment, data).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func zincrby(
    _ key: some KeyspaceBytes, increment: Double, member: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Double { Self.zincrby(_:increment:member:)(key, increment, member).at(fileID, line) }
  @_documentation(visibility: internal) public static func zmpop(
    keys: [some KeyspaceBytes], `where`: ZMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Popped<[KeyspaceContent.Scored]>? {
    Self.zmpop(keys:where:count:)(keys, `where`, count).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func zpopmax(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [KeyspaceContent.Scored] { Self.zpopmax(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func zpopmin(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [KeyspaceContent.Scored] { Self.zpopmin(_:count:)(key, count).at(fileID, line) }
  @_documentation(visibility: internal) public static func zrem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.zrem(_:members:)(key, members).at(fileID, line) }
  @_documentation(visibility: internal) public static func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil,
    store: GEORADIUS.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self.georadius(_:longitude:latitude:radius:unit:withcoord:withdist:withhash:countBlock:order:store:)(
      key, longitude, latitude, radius, unit, withcoord, withdist, withhash, countBlock, order, store
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBER.CountBlock? = nil,
    order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == FoundOrStored<GeoMatch> {
    Self.georadiusbymember(_:member:radius:unit:withcoord:withdist:withhash:countBlock:order:store:)(
      key, member, radius, unit, withcoord, withdist, withhash, countBlock, order, store
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.geoadd(_:condition:change:data:)(key, condition, change, data).at(fileID, line) }
  @_documentation(visibility: internal) public static func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From, by: GEOSEARCHSTORE.By,
    order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil, storedist: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.geosearchstore(destination:source:from:by:order:countBlock:storedist:)(
      destination, source, from, by, order, countBlock, storedist
    )
    .at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.xack(_:group:ids:)(key, group, ids).at(fileID, line) }
  @_documentation(visibility: internal) public static func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil,
    ids: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Int] { Self.xackdel(_:group:condition:ids:)(key, group, condition, ids).at(fileID, line) }
  @_documentation(visibility: internal) public static func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == AutoClaimed {
    Self.xautoclaim(_:group:consumer:minIdleTime:start:count:justid:)(
      key, group, consumer, minIdleTime, start, count, justid
    ).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false,
    justid: Bool = false, lastid: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == ClaimedEntries {
    Self.xclaim(_:group:consumer:minIdleTime:ids:ms:unixTimeMilliseconds:count:force:justid:lastid:)(
      key, group, consumer, minIdleTime, ids, ms, unixTimeMilliseconds, count, force, justid, lastid
    ).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void {
    Self.xgroupCreate(_:group:idSelector:mkstream:entriesread:)(key, group, idSelector, mkstream, entriesread).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.xgroupCreateconsumer(_:group:consumer:)(key, group, consumer).at(fileID, line) }
  @_documentation(visibility: internal) public static func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Int { Self.xgroupDelconsumer(_:group:consumer:)(key, group, consumer).at(fileID, line) }
  @_documentation(visibility: internal) public static func xgroupDestroy(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.xgroupDestroy(_:group:)(key, group).at(fileID, line) }
  @_documentation(visibility: internal) public static func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void {
    Self.xgroupSetid(_:group:idSelector:entriesread:)(key, group, idSelector, entriesread).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil,
    force: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int {
    Self.xnack(_:group:mode:ids:count:force:)(key, group, mode, ids, count, force).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [StreamEntries] {
    Self.xreadgroup(groupBlock:count:minIdleTime:noack:streams:)(groupBlock, count, minIdleTime, noack, streams).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, trim: XADD.Trim? = nil, idSelector: XADD.IdSelector,
    data: [XADD.Data],
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bytes? {
    Self.xadd(_:nomkstream:trim:idSelector:data:)(key, nomkstream, trim, idSelector, data).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xcfgset(
    _ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void {
    Self.xcfgset(_:idmpDuration:idmpMaxsize:)(key, idmpDuration, idmpMaxsize).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xdel(
    _ key: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.xdel(_:ids:)(key, ids).at(fileID, line) }
  @_documentation(visibility: internal) public static func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes],
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == [Int] { Self.xdelex(_:condition:ids:)(key, condition, ids).at(fileID, line) }
  @_documentation(visibility: internal) public static func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void {
    Self.xsetid(_:lastId:entriesAdded:maxDeletedId:)(key, lastId, entriesAdded, maxDeletedId).at(fileID, line)
  }
  @_documentation(visibility: internal) public static func xtrim(
    _ key: some KeyspaceBytes, trim: XTRIM.Trim, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.xtrim(_:trim:)(key, trim).at(fileID, line) }
  @_documentation(visibility: internal) public static func pfadd(
    _ key: some KeyspaceBytes, elements: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Int { Self.pfadd(_:elements:)(key, elements).at(fileID, line) }
  @_documentation(visibility: internal) public static func pfmerge(
    destkey: some KeyspaceBytes, sourcekeys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void { Self.pfmerge(destkey:sourcekeys:)(destkey, sourcekeys).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfAdd(
    _ key: some KeyspaceBytes, item: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Bool { Self.bfAdd(_:item:)(key, item).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfInsert(
    _ key: some KeyspaceBytes, capacity: Int? = nil, error: Double? = nil, expansion: Int? = nil,
    nocreate: Bool = false,
    nonscaling: Bool = false, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bool] {
    Self.bfInsert(_:capacity:error:expansion:nocreate:nonscaling:items:)(
      key, capacity, error, expansion, nocreate, nonscaling, items
    ).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func bfLoadchunk(
    _ key: some KeyspaceBytes, iterator: Int, data: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Void { Self.bfLoadchunk(_:iterator:data:)(key, iterator, data).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfMadd(
    _ key: some KeyspaceBytes, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == [Bool] { Self.bfMadd(_:items:)(key, items).at(fileID, line) }
  @_documentation(visibility: internal) public static func bfReserve(
    _ key: some KeyspaceBytes, errorRate: Double, capacity: Int, expansion: Int? = nil, nonscaling: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Void {
    Self.bfReserve(_:errorRate:capacity:expansion:nonscaling:)(key, errorRate, capacity, expansion, nonscaling).at(
      fileID, line)
  }
  @_documentation(visibility: internal) public static func eval(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Reply { Self.eval(script:keys:args:)(script, keys, args).at(fileID, line) }
  @_documentation(visibility: internal) public static func evalsha(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) -> Self where Value == Reply { Self.evalsha(sha1:keys:args:)(sha1, keys, args).at(fileID, line) }
  @_documentation(visibility: internal) public static func fcall(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) -> Self where Value == Reply { Self.fcall(function:keys:args:)(function, keys, args).at(fileID, line) }
}
