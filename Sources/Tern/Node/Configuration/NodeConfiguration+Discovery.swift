internal import TernDrivers
internal import TernNode

extension Node.Configuration {
  /// How the instances of a cluster find each other. See <doc:Clusters>.
  public struct Discovery: Hashable, Sendable {
    /// The program's closure. It is equal only to itself.
    private final class Search: Hashable, Sendable {
      let body: @Sendable () async throws -> [String]
      init(_ body: @escaping @Sendable () async throws -> [String]) { self.body = body }

      static func == (a: Search, b: Search) -> Bool { a === b }
      func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
    }

    /// The arguments of `tern-join`.
    let entries: [String]
    private var search: Search?

    /// Finds the instances by host names or addresses, each given as `host` or `host:port`. A name may resolve to many
    /// instances. The default port is this node's own.
    public static func names(_ names: [String]) -> Discovery { Discovery(entries: names) }

    /// Finds the instances by calling a closure of your program, which can query a service registry, for example.
    ///
    /// - Parameter search: returns all instances, including this one, in the form that ``names(_:)`` takes. It is
    ///   called every few seconds, never twice at a time, and is cancelled after ten seconds. While it throws, no new
    ///   cluster is founded; a running cluster is not affected.
    public static func custom(_ search: @escaping @Sendable () async throws -> [String]) -> Discovery {
      Discovery(entries: [JoinList.byProgram], search: Search(search))
    }

    var finder: PeerLinks.Finder? {
      guard let search else { return nil }
      return { found in
        let task: Task<Void, Never> = Task {
          do { found(try await search.body(), nil) } catch { found([], "\(error)") }
        }
        let limit: Task<Void, any Error> = Task {
          try await Task.sleep(for: .seconds(10))
          task.cancel()
        }
        Task {
          await task.value
          limit.cancel()
        }
      }
    }
  }
}

extension Node.Configuration.Cluster {
  /// Returns the settings of a cluster whose instances find each other by a name that resolves to all of them. Every
  /// instance uses the same settings.
  ///
  /// For several names or addresses, or for a lookup of your own (``Node/Configuration/Discovery/custom(_:)``), use
  /// `discovering(by:size:name:)`.
  ///
  /// - Parameters:
  ///   - host: the name to resolve, as `host` or `host:port`.
  ///   - size: the number of voters: 1, 3, 5 and so on, or nil for 3. The cluster is founded when that many
  ///     instances are running.
  ///   - name: the name by which clients ask sentinels for the primary.
  public static func discovering(_ host: String, size: Int? = nil, name: String = "mymaster") -> Self {
    discovering(by: .names([host]), size: size, name: name)
  }

  /// Returns the settings of a cluster whose instances find each other through `discovery`: by several names, or by the
  /// program's own lookup. Every instance uses the same settings.
  ///
  /// - Parameters:
  ///   - discovery: how the instances find each other.
  ///   - size: the number of voters: 1, 3, 5 and so on, or nil for 3. The cluster is founded when that many
  ///     instances are running.
  ///   - name: the name by which clients ask sentinels for the primary.
  public static func discovering(
    by discovery: Node.Configuration.Discovery, size: Int? = nil, name: String = "mymaster"
  )
    -> Self
  {
    Self(name: name, discovery: discovery, givenSize: size)
  }
}
