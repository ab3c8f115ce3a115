/// Types that change between deploys: see <doc:Evolving>.
extension TernRecords {
  /// Stores the records of older versions in the present form, in batches, and returns their number. Their
  /// migrations can be deleted afterwards, unless an old instance still writes.
  ///
  /// - Throws: the errors of a query and of a transaction; ``TernError/Code/notFinal`` while a ``Reversible`` version
  ///   is not final.
  @discardableResult
  public func rewriteOldRecords() async throws -> Int { try await collection.rewriteOldRecords() }

  /// The version in which new records are stored. It is the type's own, unless the type is ``Reversible`` and its
  /// version is not final yet.
  public func storedVersion() async throws -> Int { try await collection.storedVersion() }
}

extension TernRecords where Value: Versioned {
  /// Declares that the deploy of a ``Reversible`` type will not be rolled back, so all instances store the new form.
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
  ///   - force: skips the check that the other instances can read the version. It is needed where Tern does not know
  ///     the instances: with sentinels, with plain replicas, and on a Redis Cluster.
  /// - Throws: ``TernError/Code/refused`` if an instance cannot read the version or does not answer.
  public func finalizeVersion(_ version: Int = Value.version, force: Bool = false) async throws {
    try await collection.finalizeVersion(version, force: force)
  }
}
