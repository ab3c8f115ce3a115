// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runPubSub(_ db: StandaloneKeyspace) throws {
  let _: [Bytes] = try db.pubsubChannels()
  let _: Int = try db.pubsubNumpat()
  let _: [Bytes: Int] = try db.pubsubNumsub()
  let _: [Bytes] = try db.pubsubShardchannels()
  let _: [Bytes: Int] = try db.pubsubShardnumsub()
  try db.publish(channel: "a", message: "a")
  try db.spublish(shardchannel: "a", message: "a")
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

func awaitPubSub(_ store: TernKeyspace) async throws {
  let _: Int = try await store.publish(channel: "a", message: "a")
  let _: [Bytes] = try await store.pubsubChannels()
  let _: Int = try await store.pubsubNumpat()
  let _: [Bytes: Int] = try await store.pubsubNumsub()
  let _: [Bytes] = try await store.pubsubShardchannels(pattern: "b")
  let _: [Bytes: Int] = try await store.pubsubShardnumsub()
  let _: Int = try await store.spublish(shardchannel: "a", message: "a")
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
