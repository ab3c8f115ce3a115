// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceReading where Self: ~Copyable {
  /// Lists the channels that have subscribers.
  ///
  /// This is the command `PUBSUB CHANNELS`, available since Redis 2.8.0. Complexity: O(N) in the channels.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pubsubChannels(pattern: Bytes? = nil) throws(TernError) -> [Bytes] {
    try run(.pubsubChannels(pattern: pattern))
  }

  /// Counts the patterns that somebody listens to.
  ///
  /// This is the command `PUBSUB NUMPAT`, available since Redis 2.8.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pubsubNumpat() throws(TernError) -> Int { try run(.pubsubNumpat()) }

  /// Counts the subscribers of channels.
  ///
  /// This is the command `PUBSUB NUMSUB`, available since Redis 2.8.0. Complexity: O(N) in the channels given.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pubsubNumsub(channels: [Bytes] = []) throws(TernError) -> [Bytes: Int] {
    try run(.pubsubNumsub(channels: channels))
  }

  /// Lists the shard channels that have subscribers.
  ///
  /// This is the command `PUBSUB SHARDCHANNELS`, available since Redis 7.0.0. Complexity: O(N) in the shard channels.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pubsubShardchannels(pattern: Bytes? = nil) throws(TernError) -> [Bytes] {
    try run(.pubsubShardchannels(pattern: pattern))
  }

  /// Counts the subscribers of shard channels.
  ///
  /// This is the command `PUBSUB SHARDNUMSUB`, available since Redis 7.0.0. Complexity: O(N) in the channels given.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func pubsubShardnumsub(shardchannels: [Bytes] = []) throws(TernError) -> [Bytes: Int] {
    try run(.pubsubShardnumsub(shardchannels: shardchannels))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sends a message to a channel.
  ///
  /// This is the command `PUBLISH`, available since Redis 2.0.0. Complexity: O(N+M): N subscribers of the channel, M
  /// patterns.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func publish(channel: some KeyspaceBytes, message: some KeyspaceBytes) throws(TernError)
    -> Int
  { try run(.publish(channel: channel, message: message)) }

  /// Sends a message to a shard channel.
  ///
  /// This is the command `SPUBLISH`, available since Redis 7.0.0. Complexity: O(N) in the channel's subscribers.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func spublish(shardchannel: some KeyspaceBytes, message: some KeyspaceBytes)
    throws(TernError) -> Int
  { try run(.spublish(shardchannel: shardchannel, message: message)) }
}

extension KeyspaceCommand {
  /// Sends a message to a channel. This is the command `PUBLISH`.
  public static func publish(channel: some KeyspaceBytes, message: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("PUBLISH").value(channel).value(message)) { try $0.asInteger() }
  }
  /// Lists the channels that have subscribers. This is the command `PUBSUB CHANNELS`.
  public static func pubsubChannels(pattern: Bytes? = nil) -> Self where Value == [Bytes] {
    Self(.init("PUBSUB").word("CHANNELS").part(pattern)) { try $0.asBytesArray() }
  }
  /// Counts the patterns that somebody listens to. This is the command `PUBSUB NUMPAT`.
  public static func pubsubNumpat() -> Self where Value == Int {
    Self(.init("PUBSUB").word("NUMPAT")) { try $0.asInteger() }
  }
  /// Counts the subscribers of channels. This is the command `PUBSUB NUMSUB`.
  public static func pubsubNumsub(channels: [Bytes] = []) -> Self where Value == [Bytes: Int] {
    Self(.init("PUBSUB").word("NUMSUB").parts(channels)) { try $0.asCounts() }
  }
  /// Lists the shard channels that have subscribers. This is the command `PUBSUB SHARDCHANNELS`.
  public static func pubsubShardchannels(pattern: Bytes? = nil) -> Self where Value == [Bytes] {
    Self(.init("PUBSUB").word("SHARDCHANNELS").part(pattern)) { try $0.asBytesArray() }
  }
  /// Counts the subscribers of shard channels. This is the command `PUBSUB SHARDNUMSUB`.
  public static func pubsubShardnumsub(shardchannels: [Bytes] = []) -> Self where Value == [Bytes: Int] {
    Self(.init("PUBSUB").word("SHARDNUMSUB").parts(shardchannels)) { try $0.asCounts() }
  }
  /// Sends a message to a shard channel. This is the command `SPUBLISH`.
  public static func spublish(shardchannel: some KeyspaceBytes, message: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("SPUBLISH").value(shardchannel).value(message)) { try $0.asInteger() } }
}
