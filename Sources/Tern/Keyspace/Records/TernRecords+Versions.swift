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
