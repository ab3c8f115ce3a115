/// Checks the plain writes of the program's closures, when the outermost `ClosureRun` ends.
extension RecordChecks {
  /// Notes the state of a key that the running closure is about to change.
  ///
  /// - Parameter cascades: see `PlainWrite`
  @inline(never)
  package func deferChecks(of key: UnsafeRawBufferPointer, in database: Database, cascades: Bool = true) {
    let engine: Engine = database.engine
    guard engine.hostTransaction.runDepth > 0, isInstalled, !isSuspended else { return }
    let kind: OwnKey? = OwnKey(key)
    guard kind == .receipt || database.index == 0 && (kind != nil || isRuled(key) || isTarget(key)) else { return }
    // Records can come to refer to a key while it exists without a lifetime, so that state needs a check of its own.
    let isLasting: Bool = database.peek(database.key(key))?.hasExpiry == false
    guard deferred.keys.insert(Array(key) + [isLasting ? 1 : 0]).inserted else { return }
    engine.hostTransaction.hasDeferredChecks = true
    if let kind { return deferred.checks.append(prepareCheck(of: Array(key), kind, in: database)) }
    sawPlainWrite = true
    var write = PlainWrite()
    write.cascades = cascades
    deferred.checks += prepareChecks(of: key, for: write, in: engine)
  }

  /// Runs the checks of the closure that has just returned. They may write, to apply the rules of references.
  @inline(never)
  func runDeferredChecks() throws(CommandError) {
    while !deferred.checks.isEmpty {
      if let refusal: CommandError = Self.firstRefusal(of: exchange(&deferred.checks, with: [])) { throw refusal }
    }
  }

  @inline(never)
  func dropDeferredChecks(in engine: Engine) {
    deferred = ([], [])
    engine.hostTransaction.hasDeferredChecks = false
  }
}
