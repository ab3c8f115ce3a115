internal import Synchronization
internal import TernEngine
internal import TernNode

/// The record and job types that have used one node or Redis Cluster.
///
/// A default name lacks the module and the enclosing types, so `Accounts.Remove` and `Drafts.Remove` get the same one.
/// The first type keeps it, and the second is refused. Types that declare their name may share it, and so may the
/// versions of a `Versioned` type.
package final class TypeRegistry: Sendable {
  /// Each kind has names of its own.
  package enum Kind: Sendable { case collection, queue }

  private struct Entry {
    let type: Any.Type
    let kind: Kind
    /// nil if the type declares its name.
    let defaultName: String?
    let refusal: TernError?
  }

  private let entries: Mutex<[Entry]> = Mutex([])
  private let warnings: Mutex<Set<String>> = Mutex([])
  /// Why a collection must not be used with the present data, by its name.
  private let conflicts: Mutex<[String: TernError]> = Mutex([:])
  /// Spares each call the lock of `conflicts`.
  private let hasConflicts: Atomic<Bool> = Atomic(false)
  private let log: @Sendable (String) -> Void

  init(log: @escaping @Sendable (String) -> Void) { self.log = log }

  /// Throws if another type has the same default name.
  package func claim(_ name: @autoclosure () -> String, as kind: Kind, for type: Any.Type) throws(TernError) {
    let isAccepted: Bool = entries.withLock { entries in
      entries.indices.contains { entries[$0].type == type && entries[$0].kind == kind && entries[$0].refusal == nil }
    }
    guard !isAccepted,
      let refusal: TernError = add(type, kind, defaultName: DefaultNameProbe.result(of: name, for: type))
    else { return }
    throw refusal
  }

  /// Makes the calls of these collections throw, and those of all others work.
  func refuse(collections errors: [String: TernError]) {
    conflicts.withLock { $0 = errors }
    hasConflicts.store(!errors.isEmpty, ordering: .releasing)
  }

  var refusesCollections: Bool { hasConflicts.load(ordering: .acquiring) }

  /// Throws if the collection's type would miss stored values.
  @inline(__always)
  func check(collection name: @autoclosure () -> String) throws(TernError) {
    guard refusesCollections else { return }
    let name: String = name()
    if let error: TernError = conflicts.withLock({ $0[name] }) { throw error }
  }

  /// Logs each text once.
  package func warn(_ texts: [String]) {
    for text in texts where warnings.withLock({ $0.insert(text).inserted }) { log(text) }
  }

  private func add(_ type: Any.Type, _ kind: Kind, defaultName: String?) -> TernError? {
    entries.withLock { entries in
      if let known: Entry = entries.first(where: { $0.type == type && $0.kind == kind }) { return known.refusal }
      var refusal: TernError?
      if let defaultName,
        let owner: Any.Type = entries.first(where: { $0.kind == kind && $0.defaultName == defaultName })?.type,
        !Self.migrates(owner, to: type), !Self.migrates(type, to: owner)
      {
        let clash: String =
          switch kind {
          case .collection: "the keys '\(defaultName):…': give one of them a collectionName"
          case .queue: "the queue '\(defaultName)': give one of them a `static let queue`"
          }
        refusal = TernError(
          .configuration, "\(String(reflecting: type)) and \(String(reflecting: owner)) would share \(clash)")
      }
      entries.append(Entry(type: type, kind: kind, defaultName: defaultName, refusal: refusal))
      return refusal
    }
  }

  /// The limit ends a chain of versions that has a cycle.
  private static func migrates(_ old: Any.Type, to new: Any.Type) -> Bool {
    sequence(first: new) { ($0 as? any Versioned.Type)?.previousType }.prefix(1000).contains { $0 == old }
  }
}

extension Versioned {
  fileprivate static var previousType: Any.Type { Previous.self }
}

/// Finds out whether a type has left its name to the default.
package final class DefaultNameProbe: @unchecked Sendable {
  @TaskLocal private static var current: DefaultNameProbe?
  /// Each `enqueue` needs its type's name, and `String(describing:)` searches conformances each time.
  private static let names: Mutex<[ObjectIdentifier: String]> = Mutex([:])
  private var type: Any.Type?

  /// For the default implementations.
  package static func name(of type: Any.Type) -> String {
    current?.type = type
    if let known: String = names.withLock({ $0[ObjectIdentifier(type)] }) { return known }
    let name = String(describing: type)
    names.withLock { $0[ObjectIdentifier(type)] = name }
    return name
  }

  /// nil unless `name` calls this type's default implementation.
  fileprivate static func result(of name: () -> String, for type: Any.Type) -> String? {
    let probe = DefaultNameProbe()
    let result: String = $current.withValue(probe, operation: name)
    return probe.type == type ? result : nil
  }
}

extension Reader {
  /// nil in a snapshot, and in a simulation, where several versions of a program meet on one node.
  package var types: TypeRegistry? {
    if let trace { return trace.context.types }
    return (database.engine.delegate as? NodeCore)?.program.types as? TypeRegistry
  }
}
