// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceReading where Self: ~Copyable {
  @_documentation(visibility: internal) public func exists(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> Int
  { try run(.exists(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func sortRo(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORTRO.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORTRO.Order? = nil,
    sorting: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [Bytes?] {
    try run(
      .sortRo(
        key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting,
        fileID: fileID, line: line)
    )
  }
  @_documentation(visibility: internal) public func touch(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> Int
  { try run(.touch(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func lcs(
    key1: some KeyspaceBytes, key2: some KeyspaceBytes, len: Bool = false, idx: Bool = false, minMatchLen: Int? = nil,
    withmatchlen: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> LongestCommonSubsequence {
    try run(
      .lcs(
        key1: key1, key2: key2, len: len, idx: idx, minMatchLen: minMatchLen, withmatchlen: withmatchlen,
        fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func mget(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> [Bytes?]
  { try run(.mget(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func sdiff(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> [Bytes]
  { try run(.sdiff(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func sinter(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> [Bytes]
  { try run(.sinter(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func sintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.sintercard(keys: keys, limit: limit, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func sunion(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> [Bytes]
  { try run(.sunion(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func zdiff(
    keys: [some KeyspaceBytes], withscores: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> SortedSetMembers {
    try run(.zdiff(keys: keys, withscores: withscores, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func zinter(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZINTER.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> SortedSetMembers {
    try run(
      .zinter(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func zintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.zintercard(keys: keys, limit: limit, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func zunion(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZUNION.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> SortedSetMembers {
    try run(
      .zunion(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) public func xread(
    count: Int? = nil, streams: XREAD.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [StreamEntries] { try run(.xread(count: count, streams: streams, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func pfcount(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError) -> Int
  { try run(.pfcount(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func evalRo(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Reply { try run(.evalRo(script: script, keys: keys, args: args, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func evalshaRo(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Reply { try run(.evalshaRo(sha1: sha1, keys: keys, args: args, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func fcallRo(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Reply {
    try run(.fcallRo(function: function, keys: keys, args: args, fileID: fileID, line: line))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  @_documentation(visibility: internal) @discardableResult public func copy(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, destinationDb: Int? = nil, replace: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .copy(
        source: source, destination: destination, destinationDb: destinationDb, replace: replace, fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func del(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.del(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func rename(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) { try run(.rename(key, newkey: newkey, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func renamenx(
    _ key: some KeyspaceBytes, newkey: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.renamenx(key, newkey: newkey, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func sort(
    _ key: some KeyspaceBytes, byPattern: Bytes? = nil, limit: SORT.Limit? = nil, getPatterns: [Bytes] = [],
    order: SORT.Order? = nil,
    sorting: Bool = false, destination: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> FoundOrStored<Bytes?> {
    try run(
      .sort(
        key, byPattern: byPattern, limit: limit, getPatterns: getPatterns, order: order, sorting: sorting,
        destination: destination,
        fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func unlink(
    keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.unlink(keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) public func mset(
    data: [MSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  )
    throws(TernError)
  { try run(.mset(data: data, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.msetex(data: data, condition: condition, expiration: expiration, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func msetnx(
    data: [MSETNX.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.msetnx(data: data, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.bitop(operation: operation, destkey: destkey, keys: keys, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func lmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: LMOVE.Wherefrom, whereto: LMOVE.Whereto,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? {
    try run(
      .lmove(
        source: source, destination: destination, wherefrom: wherefrom, whereto: whereto, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func lmpop(
    keys: [some KeyspaceBytes], `where`: LMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Popped<[Bytes]>? {
    try run(.lmpop(keys: keys, where: `where`, count: count, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func rpoplpush(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Bytes? {
    try run(.rpoplpush(source: source, destination: destination, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func sdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.sdiffstore(destination: destination, keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func sinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.sinterstore(destination: destination, keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func smove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, member: some KeyspaceBytes,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Int {
    try run(.smove(source: source, destination: destination, member: member, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func sunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.sunionstore(destination: destination, keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGESTORE.Limit? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .zrangestore(
        dst: dst, src: src, min: min, max: max, sortby: sortby, rev: rev, limit: limit, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func zdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int { try run(.zdiffstore(destination: destination, keys: keys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func zinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZINTERSTORE.Aggregate? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .zinterstore(
        destination: destination, keys: keys, weights: weights, aggregate: aggregate, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func zunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZUNIONSTORE.Aggregate? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .zunionstore(
        destination: destination, keys: keys, weights: weights, aggregate: aggregate, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func zmpop(
    keys: [some KeyspaceBytes], `where`: ZMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Popped<[KeyspaceContent.Scored]>? {
    try run(.zmpop(keys: keys, where: `where`, count: count, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil,
    store: GEORADIUS.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadius(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist,
        withhash: withhash, countBlock: countBlock, order: order, store: store, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false,
    withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSBYMEMBER.CountBlock? = nil,
    order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> FoundOrStored<GeoMatch> {
    try run(
      .georadiusbymember(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order, store: store, fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From, by: GEOSEARCHSTORE.By,
    order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil, storedist: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Int {
    try run(
      .geosearchstore(
        destination: destination, source: source, from: from, by: by, order: order, countBlock: countBlock,
        storedist: storedist,
        fileID: fileID, line: line))
  }
  @_documentation(visibility: internal) @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams,
    fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> [StreamEntries] {
    try run(
      .xreadgroup(
        groupBlock: groupBlock, count: count, minIdleTime: minIdleTime, noack: noack, streams: streams, fileID: fileID,
        line: line))
  }
  @_documentation(visibility: internal) public func pfmerge(
    destkey: some KeyspaceBytes, sourcekeys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) { try run(.pfmerge(destkey: destkey, sourcekeys: sourcekeys, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func eval(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Reply { try run(.eval(script: script, keys: keys, args: args, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func evalsha(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) throws(TernError) -> Reply { try run(.evalsha(sha1: sha1, keys: keys, args: args, fileID: fileID, line: line)) }
  @_documentation(visibility: internal) @discardableResult public func fcall(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) -> Reply {
    try run(.fcall(function: function, keys: keys, args: args, fileID: fileID, line: line))
  }
}

extension Node {
  @_documentation(visibility: internal) @discardableResult public func blmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: BLMOVE.Wherefrom, whereto: BLMOVE.Whereto,
    timeout: Double,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await executeWaiting(
      .init("BLMOVE").value(source).value(destination).part(wherefrom).part(whereto).value(timeout).at(fileID, line)
    )
    .asOptionalBytes()
  }
  @_documentation(visibility: internal) @discardableResult public func blmpop(
    timeout: Double, keys: [some KeyspaceBytes], `where`: BLMPOP.Where, count: Int? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Popped<[Bytes]>? {
    try await executeWaiting(
      .init("BLMPOP").value(timeout).value(keys.count).values(keys).part(`where`).part(count, after: "COUNT").at(
        fileID, line)
    ).asPoppedElements()
  }
  @_documentation(visibility: internal) @discardableResult public func blpop(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<Bytes>? {
    try await executeWaiting(.init("BLPOP").values(keys).value(timeout).at(fileID, line)).asPoppedElement()
  }
  @_documentation(visibility: internal) @discardableResult public func brpop(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<Bytes>? {
    try await executeWaiting(.init("BRPOP").values(keys).value(timeout).at(fileID, line)).asPoppedElement()
  }
  @_documentation(visibility: internal) @discardableResult public func brpoplpush(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, timeout: Double, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bytes? {
    try await executeWaiting(.init("BRPOPLPUSH").value(source).value(destination).value(timeout).at(fileID, line))
      .asOptionalBytes()
  }
  @_documentation(visibility: internal) @discardableResult public func bzmpop(
    timeout: Double, keys: [some KeyspaceBytes], `where`: BZMPOP.Where, count: Int? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Popped<[KeyspaceContent.Scored]>? {
    try await executeWaiting(
      .init("BZMPOP").value(timeout).value(keys.count).values(keys).part(`where`).part(count, after: "COUNT").at(
        fileID, line)
    ).asPoppedMembers()
  }
  @_documentation(visibility: internal) @discardableResult public func bzpopmax(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<KeyspaceContent.Scored>? {
    try await executeWaiting(.init("BZPOPMAX").values(keys).value(timeout).at(fileID, line)).asPoppedMember()
  }
  @_documentation(visibility: internal) @discardableResult public func bzpopmin(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<KeyspaceContent.Scored>? {
    try await executeWaiting(.init("BZPOPMIN").values(keys).value(timeout).at(fileID, line)).asPoppedMember()
  }
  @_documentation(visibility: internal) @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, milliseconds: Int, minIdleTime: Int? = nil,
    noack: Bool = false,
    streams: XREADGROUP.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").value(
        milliseconds, after: "BLOCK"
      ).part(
        minIdleTime, after: "CLAIM"
      ).word("NOACK", if: noack).part(streams, after: "STREAMS").at(fileID, line)
    ).asStreams()
  }
  @_documentation(visibility: internal) public func xread(
    count: Int? = nil, milliseconds: Int, streams: XREAD.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREAD").part(count, after: "COUNT").value(milliseconds, after: "BLOCK").part(streams, after: "STREAMS").at(
        fileID, line)
    ).asStreams()
  }
}
