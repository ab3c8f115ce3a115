internal import Synchronization
internal import TernIndex

/// The live queries of one node, so that equal ones find their `SharedQuery`. One ends with its last consumer.
final class SharedQueries: Sendable {
  /// Equal for live queries that always have equal results. It includes the call site, by which statistics are kept.
  struct Key: Hashable, @unchecked Sendable {
    private let type: ObjectIdentifier
    private let condition: Condition
    private let sortFields: [AnyKeyPath]
    private let areDescending: [Bool]
    private let limit: Int
    private let skipsUnreadable: Bool
    private let site: String

    /// nil if the condition has a closure or a subquery, which cannot be compared.
    init?<Value>(_ search: RecordSearch<Value>, limit: Int, site: CallSite) {
      guard let condition: Condition = Condition(search.condition) else { return nil }
      type = ObjectIdentifier(Value.self)
      self.condition = condition
      sortFields = search.steps.map(\.field.path)
      areDescending = search.steps.map(\.isDescending)
      self.limit = limit
      skipsUnreadable = search.skipsUnreadable
      self.site = site.description
    }
  }

  /// A `ConditionNode` that can be compared.
  private indirect enum Condition: Hashable {
    case field(AnyKeyPath, ValueRanges)
    case not(Condition)
    case all([Condition])
    case any([Condition])

    init?(_ node: ConditionNode) {
      switch node {
      case .field(let field, let ranges): self = .field(field.path, ranges)
      case .not(let inner):
        guard let condition: Condition = Condition(inner) else { return nil }
        self = .not(condition)
      case .all(let nodes), .any(let nodes):
        let parts: [Condition] = nodes.compactMap(Condition.init)
        guard parts.count == nodes.count else { return nil }
        if case .all = node { self = .all(parts) } else { self = .any(parts) }
      case .subquery, .test: return nil
      }
    }
  }

  /// A class, because debug builds of Swift 6.3 have crashed in the lookup of a struct with these fields.
  private final class Entry: @unchecked Sendable {
    /// A `SharedQuery` of the key's type.
    private(set) weak var query: AnyObject?
    let identity: ObjectIdentifier

    init(_ query: AnyObject) {
      self.query = query
      identity = ObjectIdentifier(query)
    }
  }

  private let entries: Mutex<[Key: Entry]> = Mutex([:])

  /// Returns the query with this key, or adds the one that `make` returns.
  func query<Value>(for key: Key, orMake make: () -> SharedQuery<Value>) -> SharedQuery<Value> {
    entries.withLock { entries in
      if let known: AnyObject = entries[key]?.query { return unsafeDowncast(known, to: SharedQuery<Value>.self) }
      let made: SharedQuery<Value> = make()
      entries[key] = Entry(made)
      return made
    }
  }

  /// Called by a query that ends. A new one may have taken its key already.
  func remove(_ identity: ObjectIdentifier, for key: Key) {
    entries.withLock { entries in if entries[key]?.identity == identity { entries[key] = nil } }
  }
}
