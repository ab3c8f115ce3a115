// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension Node {
  @_documentation(visibility: internal) @discardableResult public func expire(
    _ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.expire(key, seconds: seconds, condition: condition, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.pexpire(key, milliseconds: milliseconds, condition: condition, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func move(
    _ key: some KeyspaceBytes, db: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.move(key, db: db, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func restore(
    _ key: some KeyspaceBytes, ttl: Int, serializedValue: some KeyspaceBytes, replace: Bool = false,
    absttl: Bool = false,
    seconds: Int? = nil, frequency: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try run(
      .restore(
        key, ttl: ttl, serializedValue: serializedValue, replace: replace, absttl: absttl, seconds: seconds,
        frequency: frequency,
        fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func getset(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? { try run(.getset(key, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func psetex(
    _ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) { try run(.psetex(key, milliseconds: milliseconds, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? {
    try run(.set(key, value: value, condition: condition, get: get, expiration: expiration, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func setex(
    _ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) { try run(.setex(key, seconds: seconds, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func setnx(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.setnx(key, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func setrange(
    _ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.setrange(key, offset: offset, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func decr(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.decr(key, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func decrby(
    _ key: some KeyspaceBytes, decrement: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.decrby(key, decrement: decrement, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func delex(
    _ key: some KeyspaceBytes, condition: DELEX.Condition? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.delex(key, condition: condition, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func delifeq(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.delifeq(key, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func getdel(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? { try run(.getdel(key, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func getex(
    _ key: some KeyspaceBytes, expiration: GETEX.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? { try run(.getex(key, expiration: expiration, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func incr(
    _ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.incr(key, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func incrby(
    _ key: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.incrby(key, increment: increment, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func incrbyfloat(
    _ key: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes { try run(.incrbyfloat(key, increment: increment, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func increx(
    _ key: some KeyspaceBytes, condition: INCREX.Condition? = nil, increment: INCREX.Increment? = nil,
    lowerbound: Bytes? = nil,
    upperbound: Bytes? = nil, saturate: Bool = false, expiration: INCREX.Expiration? = nil, enx: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> BoundedIncrement {
    try run(
      .increx(
        key, condition: condition, increment: increment, lowerbound: lowerbound, upperbound: upperbound,
        saturate: saturate,
        expiration: expiration, enx: enx, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func bitfield(
    _ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int?] { try run(.bitfield(key, operations: operations, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func setbit(
    _ key: some KeyspaceBytes, offset: Int, value: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.setbit(key, offset: offset, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func linsert(
    _ key: some KeyspaceBytes, `where`: LINSERT.Where, pivot: some KeyspaceBytes, element: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.linsert(key, where: `where`, pivot: pivot, element: element, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func lpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bytes] { try run(.lpop(key, count: count, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func lpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.lpushx(key, elements: elements, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func lrem(
    _ key: some KeyspaceBytes, count: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.lrem(key, count: count, element: element, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func lset(
    _ key: some KeyspaceBytes, index: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) { try run(.lset(key, index: index, element: element, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func ltrim(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) { try run(.ltrim(key, start: start, stop: stop, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func rpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bytes] { try run(.rpop(key, count: count, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func rpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.rpushx(key, elements: elements, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] {
    try run(.hexpire(key, seconds: seconds, condition: condition, fields: fields, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] {
    try run(
      .hexpireat(
        key, unixTimeSeconds: unixTimeSeconds, condition: condition, fields: fields, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hpersist(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] { try run(.hpersist(key, fields: fields, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] {
    try run(
      .hpexpire(key, milliseconds: milliseconds, condition: condition, fields: fields, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] {
    try run(
      .hpexpireat(
        key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fields: fields, fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.hdel(key, fields: fields, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hgetdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bytes?] { try run(.hgetdel(key, fields: fields, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> [Bytes?] {
    try run(.hgetex(key, expiration: expiration, fields: fields, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hincrby(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.hincrby(key, field: field, increment: increment, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hincrbyfloat(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Bytes {
    try run(.hincrbyfloat(key, field: field, increment: increment, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func hmset(
    _ key: some KeyspaceBytes, data: [HMSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) { try run(.hmset(key, data: data, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hset(
    _ key: some KeyspaceBytes, data: [HSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.hset(key, data: data, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func hsetex(
    _ key: some KeyspaceBytes, fieldsCondition: HSETEX.FieldsCondition? = nil, expiration: HSETEX.Expiration? = nil,
    fieldsData: [HSETEX.FieldsData], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .hsetex(
        key, fieldsCondition: fieldsCondition, expiration: expiration, fieldsData: fieldsData, fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func hsetnx(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.hsetnx(key, field: field, value: value, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func spop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bytes] { try run(.spop(key, count: count, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func srem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.srem(key, members: members, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.zremrangebylex(key, min: min, max: max, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zremrangebyrank(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.zremrangebyrank(key, start: start, stop: stop, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zremrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.zremrangebyscore(key, min: min, max: max, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zadd(
    _ key: some KeyspaceBytes, condition: ZADD.Condition? = nil, comparison: ZADD.Comparison? = nil,
    change: Bool = false,
    increment: Bool = false, data: [ZADD.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> ScoreChange {
    try run(
      .zadd(
        key, condition: condition, comparison: comparison, change: change, increment: increment, data: data,
        fileID: fileID, line: line)
    )
  }
  @_documentation(visibility: internal) @discardableResult public func zincrby(
    _ key: some KeyspaceBytes, increment: Double, member: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Double {
    try run(.zincrby(key, increment: increment, member: member, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func zpopmax(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [KeyspaceContent.Scored] { try run(.zpopmax(key, count: count, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zpopmin(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [KeyspaceContent.Scored] { try run(.zpopmin(key, count: count, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zrem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.zrem(key, members: members, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.geoadd(key, condition: condition, change: change, data: data, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int { try run(.xack(key, group: group, ids: ids, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil,
    ids: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Int] {
    try run(.xackdel(key, group: group, condition: condition, ids: ids, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> AutoClaimed {
    try run(
      .xautoclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, start: start, count: count, justid: justid,
        fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false,
    justid: Bool = false, lastid: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> ClaimedEntries {
    try run(
      .xclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, ids: ids, ms: ms,
        unixTimeMilliseconds: unixTimeMilliseconds,
        count: count, force: force, justid: justid, lastid: lastid, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try run(
      .xgroupCreate(
        key, group: group, idSelector: idSelector, mkstream: mkstream, entriesread: entriesread, fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.xgroupCreateconsumer(key, group: group, consumer: consumer, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.xgroupDelconsumer(key, group: group, consumer: consumer, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xgroupDestroy(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.xgroupDestroy(key, group: group, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try run(
      .xgroupSetid(key, group: group, idSelector: idSelector, entriesread: entriesread, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil,
    force: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.xnack(key, group: group, mode: mode, ids: ids, count: count, force: force, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, trim: XADD.Trim? = nil, idSelector: XADD.IdSelector,
    data: [XADD.Data],
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? {
    try run(
      .xadd(key, nomkstream: nomkstream, trim: trim, idSelector: idSelector, data: data, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func xcfgset(
    _ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) {
    try run(.xcfgset(key, idmpDuration: idmpDuration, idmpMaxsize: idmpMaxsize, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xdel(
    _ key: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.xdel(key, ids: ids, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes],
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> [Int] { try run(.xdelex(key, condition: condition, ids: ids, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try run(
      .xsetid(key, lastId: lastId, entriesAdded: entriesAdded, maxDeletedId: maxDeletedId, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xtrim(
    _ key: some KeyspaceBytes, trim: XTRIM.Trim, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.xtrim(key, trim: trim, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func pfadd(
    _ key: some KeyspaceBytes, elements: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.pfadd(key, elements: elements, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func bfAdd(
    _ key: some KeyspaceBytes, item: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bool { try run(.bfAdd(key, item: item, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func bfInsert(
    _ key: some KeyspaceBytes, capacity: Int? = nil, error: Double? = nil, expansion: Int? = nil,
    nocreate: Bool = false,
    nonscaling: Bool = false, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bool] {
    try run(
      .bfInsert(
        key, capacity: capacity, error: error, expansion: expansion, nocreate: nocreate, nonscaling: nonscaling,
        items: items,
        fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func bfLoadchunk(
    _ key: some KeyspaceBytes, iterator: Int, data: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) { try run(.bfLoadchunk(key, iterator: iterator, data: data, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func bfMadd(
    _ key: some KeyspaceBytes, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bool] { try run(.bfMadd(key, items: items, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func bfReserve(
    _ key: some KeyspaceBytes, errorRate: Double, capacity: Int, expansion: Int? = nil, nonscaling: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) {
    try run(
      .bfReserve(
        key, errorRate: errorRate, capacity: capacity, expansion: expansion, nonscaling: nonscaling, fileID: fileID,
        line: line))
  }
}
