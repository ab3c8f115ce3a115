/// The engine's state that commands need for reading a snapshot. Created together with it, under the node's lock.
package struct SnapshotContext: Sendable {
  let settings: EngineSettings
  let limits: EncodingLimits
  let seed: UInt64
  let scripting: Scripting.Carried
}

extension Engine {
  package var snapshotContext: SnapshotContext {
    SnapshotContext(settings: settings, limits: hot.pointee.limits, seed: random.next(), scripting: scripting.carried)
  }

  /// Commands that work on a snapshot: they only read, and need nothing but data.
  package static func snapshotCommands(_ commands: [CommandSpec]) -> [CommandSpec] {
    commands.compactMap { spec in
      if spec.flags.contains(.readonly), spec.flags.isDisjoint(with: [.admin, .blocking, .pubsub]) { return spec }
      guard !spec.subcommands.isEmpty, spec.flags.isDisjoint(with: [.admin]), spec.group != .server else { return nil }
      var container = spec
      container.subcommands = spec.subcommands.filter { $0.flags.contains(.readonly) }
      return container.subcommands.isEmpty ? nil : container
    }
  }

  /// Creates an engine for reading a snapshot. Its time does not change, and nothing that it does affects the snapshot.
  /// Its own heap considers all blocks frozen, so writes such as the cached count of a HyperLogLog go to copies. Use it
  /// from one thread at a time, while the snapshot exists.
  package convenience init(
    viewing snapshot: Snapshot, _ context: SnapshotContext, table: CommandTable,
    monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    self.init(
      databases: snapshot.databases.count, table: table, hash: snapshot.hash, random: SplitMix64(seed: context.seed),
      now: snapshot.time,
      monotonicNanoseconds: monotonicNanoseconds)
    settings = context.settings
    settings.notifications = nil
    scripting.take(context.scripting)
    derived.adopt(snapshot.derived)
    hot.pointee.limits = context.limits
    becomeView()
    showTables(of: snapshot)
  }

  /// Whether this engine only shows a snapshot.
  var isView: Bool { heap.state.pointee.frozen == .max }

  func becomeView() {
    hot.pointee.accessMode = .untouched
    hot.pointee.heapBytesMax = .max
    hot.pointee.tracksLatency = false
    hot.pointee.expiresKeys = false
    _ = heap.takeSnapshot()
    heap.state.pointee.frozen = .max
  }

  func showTables(of snapshot: Snapshot) {
    for (table, tree) in zip(tables, snapshot.databases) {
      let state = table.state
      state.pointee.root = tree.root
      state.pointee.count = tree.count
      state.pointee.expiryCount = tree.expiryCount
      state.pointee.receiptCount = Int32(truncatingIfNeeded: tree.receiptCount)
    }
  }
}
