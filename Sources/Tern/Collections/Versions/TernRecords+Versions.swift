internal import TernEngine
internal import TernIndex
internal import TernNode

extension TernRecords where Value: Versioned {
  /// Declares that the deploy of a ``Reversible`` type will not be rolled back. From then on, all instances store its
  /// records in the new form. Call it once, on any instance; repeating it does no harm. See <doc:Evolving>.
  ///
  /// The call throws unless it knows that every member can read the version:
  ///
  /// | reason | remedy |
  /// |---|---|
  /// | A member declares the collection with an older version. | Finish the deploy. |
  /// | A voter is down, or a member cannot be reached. | Start it, or remove it from the cluster. |
  /// | A member runs a release of Tern that does not report its versions. | Upgrade it. |
  /// | The instances use sentinels, plain replication or a Redis Cluster. | Check them yourself, and pass `force`. |
  ///
  /// A member that failed within the last few seconds may still count with the version that it last reported. The check
  /// does not cover a stand-by that is down, or a replica that is not a member. A member reports at most 16 KB about
  /// its collections, which is enough for about 700. Only its own doctor sees further collections, and finalizing them
  /// needs `force`.
  ///
  /// An old instance that joins the cluster after this call is not ready, so a rollback stops at its first instance. A
  /// backup restores the final version together with the records. In a new database, and after `FLUSHALL`, no version
  /// is final.
  ///
  /// - Parameters:
  ///   - version: the version that becomes final: the type's own, or an earlier one from which the type migrates. The
  ///     final version never decreases.
  ///   - force: skips the check of the other instances. It is needed where Tern does not know them: with sentinels,
  ///     with plain replicas, and on a Redis Cluster.
  /// - Throws: ``TernError/Code/refused`` with the instance's name if an instance cannot read the version, does not
  ///   answer, or does not report its versions; ``TernError/Code/configuration`` if the type has no such version; the
  ///   errors of a transaction.
  public func finalizeVersion(_ version: Int = Value.version, force: Bool = false) async throws {
    let name: String = schema.layout.name
    guard version >= 1, version <= Value.version else {
      throw TernError(.configuration, "\(Value.self) has no version \(version)")
    }
    guard try await finalVersion() < version else { return }
    try await withStore { store in
      if let obstacle: String = try await store.obstacle(toVersion: version), !force {
        throw TernError(.refused, "version \(version) of '\(name)' cannot become final: \(obstacle)")
      }
      try await store.raiseFinalVersion(to: version)
    }
  }
}

extension TernRecords {
  /// The version in which this instance stores new records. It is the type's own version, unless the type is
  /// ``Reversible`` and its version is not final yet. Use it to enable features that need the new form.
  public func storedVersion() async throws -> Int {
    schema.versions.isReversible ? schema.versions.stored(final: try await finalVersion()) : schema.version
  }

  private func finalVersion() async throws -> Int { try await withStore { try await $0.finalVersion() } }
}

/// The writes of single records, which are encoded outside of the node's lock.
extension RecordVersions {
  /// The leader has another final version than the one for which a record was encoded.
  private struct Outdated: Error { let final: Int }

  /// Runs a write with the final version of this instance's data, and again if the leader has another.
  nonisolated(nonsending) func withFinal<Result>(
    in store: TernKeyspace, on instance: any Instance,
    _ write: nonisolated(nonsending) (_ final: Int) async throws -> Result
  ) async throws -> Result {
    var assumed: Int = await localFinal(of: instance)
    while true {
      do { return try await write(assumed) } catch let outdated as Outdated {
        assumed = outdated.final
      } catch let error as TernError where error.code == .notFinal {
        let actual: Int = try await final(in: store)
        guard actual > assumed else { throw error }
        assumed = actual
      }
    }
  }

  private nonisolated(nonsending) func localFinal(of instance: any Instance) async -> Int {
    guard let snapshot: RecordSnapshot = instance.newestSnapshot else {
      return (try? await instance.recordHost(timeLimit: nil).withNode { final(in: $0.engine) }) ?? 1
    }
    defer { withExtendedLifetime(snapshot) {} }
    return Self.final(in: key.array.withUnsafeBytes { snapshot.published.data.reader(of: 0).entry($0) })
  }

  /// Makes a change depend on the final version. If that differs, the change is rehearsed, and its check returns to
  /// `withFinal`.
  func require(final assumed: Int, for change: inout KeyChange) {
    change.dependency = (key, assumed > 1 ? Bytes(assumed) : nil)
    if assumed < current, !change.uniqueIndexes.isEmpty { change.uniqueIndexes = qualified(change.uniqueIndexes) }
    change.check = { [self, check = change.check] db in
      if case let actual = final(for: db), actual != assumed { throw Outdated(final: actual) }
      try check?(db)
    }
  }
}
