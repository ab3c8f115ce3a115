// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Adds places to a geo index. This is the command `GEOADD`.
  @discardableResult public func geoadd(
    _ key: some KeyspaceBytes, condition: GEOADD.Condition? = nil, change: Bool = false, data: [GEOADD.Data],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.geoadd(key, condition: condition, change: change, data: data), fileID: fileID, line: line)
  }

  /// Returns how far apart two places are. This is the command `GEODIST`.
  public func geodist(
    _ key: some KeyspaceBytes, member1: some KeyspaceBytes, member2: some KeyspaceBytes, unit: GEODIST.Unit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Double? {
    try await run(.geodist(key, member1: member1, member2: member2, unit: unit), fileID: fileID, line: line)
  }

  /// Returns the geohashes of places. This is the command `GEOHASH`.
  public func geohash(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] { try await run(.geohash(key, members: members), fileID: fileID, line: line) }

  /// Returns the coordinates of places. This is the command `GEOPOS`.
  public func geopos(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [GeoCoordinates?] { try await run(.geopos(key, members: members), fileID: fileID, line: line) }

  /// Finds the places inside a circle or a box. This is the command `GEOSEARCH`.
  public func geosearch(
    _ key: some KeyspaceBytes, from: GEOSEARCH.From? = nil, by: GEOSEARCH.By, order: GEOSEARCH.Order? = nil,
    countBlock: GEOSEARCH.CountBlock? = nil, withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [GeoMatch] {
    try await run(
      .geosearch(
        key, from: from, by: by, order: order, countBlock: countBlock, withcoord: withcoord, withdist: withdist,
        withhash: withhash), fileID: fileID, line: line)
  }

  /// Keeps the places inside a circle or a box. This is the command `GEOSEARCHSTORE`.
  @discardableResult public func geosearchstore(
    destination: some KeyspaceBytes, source: some KeyspaceBytes, from: GEOSEARCHSTORE.From? = nil,
    by: GEOSEARCHSTORE.By, order: GEOSEARCHSTORE.Order? = nil, countBlock: GEOSEARCHSTORE.CountBlock? = nil,
    storedist: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .geosearchstore(
        destination: destination, source: source, from: from, by: by, order: order, countBlock: countBlock,
        storedist: storedist), fileID: fileID, line: line)
  }
}
