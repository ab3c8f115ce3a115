internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Runs the reads of `Node.leader` on the committed snapshot, if they only depend on their keys.
final class SnapshotCommands: Sendable {
  typealias Replies = [Result<Reply, TernError>]

  private struct Idle: @unchecked Sendable { let viewer: SnapshotViewer }

  private static let idleMax: Int = 64

  private let idle: Mutex<[Idle]> = Mutex([])

  /// See `SnapshotViewer.keys`.
  static func keys(of commands: [KeyspaceRequest], on node: Node) -> [[Int]]? {
    let table: CommandTable = node.host.commandTable
    let keys: [[Int]] = commands.compactMap { command in command.withViews { SnapshotViewer.keys(of: $0, in: table) } }
    return keys.count == commands.count ? keys : nil
  }

  /// nil if the commands must run on the leader, under its lock.
  nonisolated(nonsending) func replies(to commands: [KeyspaceRequest], on node: Node, within limit: Duration) async -> Replies? {
    guard let reads: SnapshotReads = node.reads.snapshots, reads.board.servesCommands else { return nil }
    var timeLeft: Duration? = limit
    guard let keys: [[Int]] = Self.keys(of: commands, on: node),
      let snapshot: RecordSnapshot = await reads.snapshot(.linearizable, timeLeft: &timeLeft)
    else { return nil }
    return withExtendedLifetime(snapshot) { run(commands, keys, on: snapshot, of: node, reads.board) }
  }

  private func run(_ commands: [KeyspaceRequest], _ keys: [[Int]], on snapshot: RecordSnapshot, of node: Node, _ board: SnapshotBoard)
    -> Replies?
  {
    let data: TernEngine.Snapshot = snapshot.published.data
    // A write that is not committed yet may have prolonged the lifetime in time.
    for (command, positions) in zip(commands, keys) {
      let hasExpired: Bool = command.withViews { words in
        positions.contains { SnapshotViewer.hasExpired(words[$0].buffer, in: data, at: snapshot.now) }
      }
      if hasExpired { return nil }
    }
    let lent: Idle = idle.withLock { $0.popLast() } ?? makeViewer(like: data, of: node)
    let seen: (value: Replies, hits: Int64, misses: Int64) = lent.viewer.view(data, at: snapshot.now) { engine in
      commands.map { command in Result { () throws(TernError) in try command.run(engine, database: 0, mayWrite: false) } }
    }
    board.count(hits: seen.hits, misses: seen.misses)
    if lent.viewer.isReusable {
      idle.withLock { if $0.count < Self.idleMax { $0.append(lent) } }
    } else {
      node.reads.views.giveBack(lent.viewer.table)
    }
    return seen.value
  }

  private func makeViewer(like data: TernEngine.Snapshot, of node: Node) -> Idle {
    Idle(
      viewer: SnapshotViewer(
        like: data, table: node.reads.views.take(node.host.modules), random: SplitMix64(seed: .random(in: 0 ... .max)),
        monotonicNanoseconds: HostClock.system.monotonicReader))
  }
}
