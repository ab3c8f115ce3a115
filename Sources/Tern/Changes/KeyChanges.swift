internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Reports changes of some keys in a node's own data, committed or not, until it is released.
///
/// It waits as a blocking command does, but is never served. Its session is not one of the clients, so a change of role
/// does not end it.
package final class KeyChanges: Sendable {
  /// Only used under the node's lock.
  private struct Waiter: @unchecked Sendable { let state: BlockedState? }

  private let host: NodeHost
  private let waiter: Waiter

  /// - Parameter changed: is called under the node's lock, with the position of a key in `keys`
  package init(_ keys: [Bytes], on node: Node, changed: @escaping @Sendable (Int) -> Void) throws(TernError) {
    let positions: [Bytes: Int] = Dictionary(zip(keys, keys.indices)) { first, _ in first }
    host = node.host
    waiter = try node.enterCoreTyped(refuses: false) { (core) throws(TernError) in
      let keyspace: Database = try Reader(core.engine, 0, coder: node.coder).database
      let session = Session(id: -1, address: "in-process", localAddress: "", now: core.now)
      // It has no requests to resume.
      session.onWake = {}
      KeyspaceRequest(words: keys).withViews { words in
        core.engine.block(
          session, on: words.map { keyspace.key($0.buffer) }, in: 0, for: .sortedSet, wakesOnRemoval: true,
          deadline: nil,
          attempt: { key in
            // The wait owns its session, so the engine frees both if the node stops first.
            withExtendedLifetime(session) {}
            if let position: Int = positions[Bytes(keyspaceBytes: key.buffer)] { changed(position) }
            return false
          })
      }
      return Waiter(state: session.blocked.take())
    }
  }

  deinit {
    host.soon { [waiter] core in
      if case .keys(let wait)? = waiter.state { core.engine.end(wait, .closed) }
    }
  }
}
