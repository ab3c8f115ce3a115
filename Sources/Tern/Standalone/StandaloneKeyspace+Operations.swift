internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Takes and releases the node's lock for the short forms.
extension StandaloneKeyspace {
  /// Runs one operation that changes all or nothing, on database 0: no transaction has to be opened for it.
  ///
  /// - Parameter isTimed: it sets an expiry.
  @inlinable
  func once<Value>(
    writes: Bool, isTimed: Bool = false, needsMemory: Bool = true, method: StaticString = #function,
    _ body: (DirectAccess) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    let database = try beginOnce(writes: writes, isTimed: isTimed, needsMemory: needsMemory)
    let value: Value
    do throws(TernError) {
      value = try body(database)
    } catch {
      endRead()
      throw error
    }
    if writes { try endWrite(method) } else { endRead(method) }
    return value
  }

  /// As `once(writes:)`, for an operation that changes one key. If the key has rules, it may have to be undone.
  @inlinable
  func once<Value>(
    writing key: UnsafeRawBufferPointer, isTimed: Bool = false, needsMemory: Bool = true,
    method: StaticString = #function,
    _ body: (DirectAccess) throws(TernError) -> Value
  ) throws(TernError) -> Value {
    try once(writes: true, isTimed: isTimed, needsMemory: needsMemory, method: method) { (access) throws(TernError) in
      guard access.mayNeedCheck(key) else { return try body(access) }
      var value: Value?
      try access.underRules(of: key) { () throws(TernError) in value = try body(access) }
      guard let value else { throw DirectAccess.noResult }
      return value
    }
  }

  /// Takes the lock, which `endRead` or `endWrite` releases. If this method throws, the lock is not held.
  @usableFromInline
  func beginOnce(writes: Bool, isTimed: Bool, needsMemory: Bool = false) throws(TernError) -> DirectAccess {
    try checkAlone()
    if let database = host.beginOperation(writes: writes, isTimed: isTimed) { return DirectAccess(database) }
    return try beginRefusable(writes: writes, needsMemory: needsMemory)
  }

  /// The slow path of `beginOnce`, for when something is in the way or was a moment ago.
  @inline(never)
  private func beginRefusable(writes: Bool, needsMemory: Bool) throws(TernError) -> DirectAccess {
    try node.check(HostThread.current)
    do throws(CommandError) {
      return DirectAccess(try host.beginRefusableOperation(writes: writes, needsMemory: needsMemory))
    } catch {
      throw error == NodeHost.deadlock ? Node.deadlock : node.refusal(error)
    }
  }

  @usableFromInline
  func endRead() { host.endRead() }

  /// - Parameter method: the public one
  @usableFromInline
  func endRead(_ method: StaticString) {
    host.endRead()
    if obstacles.isOn { obstacles.noteOwnData(method: method) }
  }

  /// - Parameter method: the public one, for the log
  @usableFromInline
  func endWrite(_ method: StaticString) throws(TernError) {
    let sync = host.endOperation()
    if sync != nil || obstacles.isOn { try finish(sync, method) }
  }

  @inline(never)
  private func finish(_ sync: WriteWait?, _ method: StaticString) throws(TernError) {
    if obstacles.isOn { obstacles.noteOwnData(method: method) }
    if let sync { try node.finish(sync) }
  }
}

extension DirectAccess {
  @usableFromInline
  static var noResult: TernError { TernError(.other, "the operation has not run") }

  @usableFromInline
  func mayNeedCheck(_ key: UnsafeRawBufferPointer) -> Bool { database.checked.mayNeedCheck(key) }

  /// Runs `body` as a transaction that is undone if its change of the key breaks a rule of the records.
  @usableFromInline
  func underRules(of key: UnsafeRawBufferPointer, _ body: () throws(TernError) -> Void) throws(TernError) {
    do {
      try database.engine.runCustom("a write", for: nil) {
        try ClosureRun(database.engine).perform {
          database.checked.willChange(key)
          try body()
        }
      }
    } catch {
      throw error as? TernError ?? TernError(ofCommand: error)
    }
  }
}
