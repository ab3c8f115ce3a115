// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Tern

func runPubSub(_ node: Node) throws {
  let _: [Bytes] = try node.pubsubChannels()
  let _: Int = try node.pubsubNumpat()
  let _: [Bytes: Int] = try node.pubsubNumsub()
  let _: [Bytes] = try node.pubsubShardchannels()
  let _: [Bytes: Int] = try node.pubsubShardnumsub()
  try node.publish(channel: "a", message: "a")
  try node.spublish(shardchannel: "a", message: "a")
}

func readPubSub(_ db: borrowing Reader) throws {
  let _: [Bytes] = try db.pubsubChannels(pattern: "b")
  let _: Int = try db.pubsubNumpat()
  let _: [Bytes: Int] = try db.pubsubNumsub(channels: ["b"])
  let _: [Bytes] = try db.pubsubShardchannels(pattern: "b")
  let _: [Bytes: Int] = try db.pubsubShardnumsub(shardchannels: ["b"])
}

func writePubSub(_ db: borrowing Writer) throws {
  let _: [Bytes] = try db.pubsubChannels(pattern: "b")
  let _: Int = try db.pubsubNumpat()
  let _: [Bytes: Int] = try db.pubsubNumsub(channels: ["b"])
  let _: [Bytes] = try db.pubsubShardchannels(pattern: "b")
  let _: [Bytes: Int] = try db.pubsubShardnumsub(shardchannels: ["b"])
  let _: Int = try db.publish(channel: "a", message: "a")
  let _: Int = try db.spublish(shardchannel: "a", message: "a")
}

func leadPubSub(_ leader: Leader) async throws {
  let _: Int = try await leader.publish(channel: "a", message: "a")
  let _: [Bytes] = try await leader.pubsubChannels()
  let _: Int = try await leader.pubsubNumpat()
  let _: [Bytes: Int] = try await leader.pubsubNumsub()
  let _: [Bytes] = try await leader.pubsubShardchannels(pattern: "b")
  let _: [Bytes: Int] = try await leader.pubsubShardnumsub()
  let _: Int = try await leader.spublish(shardchannel: "a", message: "a")
}

func declarePubSub() {
  let _: KeyspaceCommand<Int> = .publish(channel: "a", message: "a")
  let _: KeyspaceCommand<Int> = .pubsubNumpat()
  let _: KeyspaceCommand<Int> = .spublish(shardchannel: "a", message: "a")
  let _: KeyspaceCommand<[Bytes: Int]> = .pubsubNumsub(channels: ["b"])
  let _: KeyspaceCommand<[Bytes: Int]> = .pubsubShardnumsub(shardchannels: ["b"])
  let _: KeyspaceCommand<[Bytes]> = .pubsubChannels(pattern: "b")
  let _: KeyspaceCommand<[Bytes]> = .pubsubShardchannels(pattern: "b")
}
