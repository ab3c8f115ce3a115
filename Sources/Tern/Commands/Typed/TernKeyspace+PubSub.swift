// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Sends a message to a channel. This is the command `PUBLISH`.
  @discardableResult public func publish(
    channel: some KeyspaceBytes, message: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.publish(channel: channel, message: message), fileID: fileID, line: line) }

  /// Lists the channels that have subscribers. This is the command `PUBSUB CHANNELS`.
  public func pubsubChannels(pattern: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.pubsubChannels(pattern: pattern), fileID: fileID, line: line) }

  /// Counts the patterns that somebody listens to. This is the command `PUBSUB NUMPAT`.
  public func pubsubNumpat(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.pubsubNumpat(), fileID: fileID, line: line)
  }

  /// Counts the subscribers of channels. This is the command `PUBSUB NUMSUB`.
  public func pubsubNumsub(channels: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes: Int]
  { try await run(.pubsubNumsub(channels: channels), fileID: fileID, line: line) }

  /// Lists the shard channels that have subscribers. This is the command `PUBSUB SHARDCHANNELS`.
  public func pubsubShardchannels(pattern: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> [Bytes]
  { try await run(.pubsubShardchannels(pattern: pattern), fileID: fileID, line: line) }

  /// Counts the subscribers of shard channels. This is the command `PUBSUB SHARDNUMSUB`.
  public func pubsubShardnumsub(shardchannels: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> [Bytes: Int]
  { try await run(.pubsubShardnumsub(shardchannels: shardchannels), fileID: fileID, line: line) }

  /// Sends a message to a shard channel. This is the command `SPUBLISH`.
  @discardableResult public func spublish(
    shardchannel: some KeyspaceBytes, message: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.spublish(shardchannel: shardchannel, message: message), fileID: fileID, line: line)
  }
}
