// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Finds the places around a point, and may keep them. This is the command `GEORADIUS`.
  @discardableResult public func georadius(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUS.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUS.CountBlock? = nil,
    order: GEORADIUS.Order? = nil, store: GEORADIUS.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> FoundOrStored<GeoMatch> {
    try await run(
      .georadius(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist, withhash: withhash, countBlock: countBlock, order: order, store: store), fileID: fileID,
      line: line)
  }

  /// Finds the places around a point. This is the command `GEORADIUS_RO`.
  public func georadiusRo(
    _ key: some KeyspaceBytes, longitude: Double, latitude: Double, radius: Double, unit: GEORADIUSRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false, countBlock: GEORADIUSRO.CountBlock? = nil,
    order: GEORADIUSRO.Order? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [GeoMatch] {
    try await run(
      .georadiusRo(
        key, longitude: longitude, latitude: latitude, radius: radius, unit: unit, withcoord: withcoord,
        withdist: withdist, withhash: withhash, countBlock: countBlock, order: order), fileID: fileID, line: line)
  }

  /// Finds the places around a place, and may keep them. This is the command `GEORADIUSBYMEMBER`.
  @discardableResult public func georadiusbymember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBER.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBER.CountBlock? = nil, order: GEORADIUSBYMEMBER.Order? = nil,
    store: GEORADIUSBYMEMBER.Store? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> FoundOrStored<GeoMatch> {
    try await run(
      .georadiusbymember(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order, store: store), fileID: fileID, line: line)
  }

  /// Finds the places around a place. This is the command `GEORADIUSBYMEMBER_RO`.
  public func georadiusbymemberRo(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, radius: Double, unit: GEORADIUSBYMEMBERRO.Unit,
    withcoord: Bool = false, withdist: Bool = false, withhash: Bool = false,
    countBlock: GEORADIUSBYMEMBERRO.CountBlock? = nil, order: GEORADIUSBYMEMBERRO.Order? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [GeoMatch] {
    try await run(
      .georadiusbymemberRo(
        key, member: member, radius: radius, unit: unit, withcoord: withcoord, withdist: withdist, withhash: withhash,
        countBlock: countBlock, order: order), fileID: fileID, line: line)
  }
}
