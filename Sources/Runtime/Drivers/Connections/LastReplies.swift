internal import Synchronization
internal import TernEngine
internal import TernNode

/// Hands the last replies to the kernel before the connections close or the process ends.
final class LastReplies: Sendable {
  /// For clients that read slowly.
  private static let millisecondsMax: Int = 1000

  /// The connections that have not sent everything, and one more until all are counted.
  private let open: Atomic<Int> = Atomic(1)

  /// Blocks. Call this on none of the host's loops.
  static func send(of host: NodeHost) {
    guard !host.connections.isEmpty else { return }
    let replies: LastReplies = LastReplies()
    // The main loop may still be carrying out the effects that came with the order to stop.
    host.mainLoop.execute {
      let isMember: Bool = host.withCore { $0.offersQuorum }
      for client in host.connections {
        replies.open.add(1, ordering: .relaxed)
        client.onLoop { replies.flush($0, waitsForReader: isMember) }
      }
      replies.open.subtract(1, ordering: .releasing)
    }
    for _ in 0..<millisecondsMax where replies.open.load(ordering: .acquiring) > 0 {
      HostThread.sleep(microseconds: 1000)
    }
  }

  private func flush(_ client: ClientConnection, waitsForReader: Bool) {
    let isClient: Bool = client.isOpen && !client.stream.isPrepared
    if isClient { client.flushReplies() }
    if isClient, waitsForReader, client.unsentBytes > 0 {
      client.reactor.schedule(inMilliseconds: 5) { self.flush(client, waitsForReader: true) }
    } else {
      open.subtract(1, ordering: .releasing)
    }
  }
}
