/// A *run* is one execution of a closure, a procedure or a custom command of the embedding program.
///
/// Some errors say nothing about the data: an index is incomplete, or time or memory has run out. A closure that
/// catches one, as with `try?`, would continue with a wrong answer. So the code that throws such an error also records
/// it here, and the run ends with that error whatever the closure does. The caller then undoes the run, and repeats it
/// or fails.
package struct ClosureRun {
  private let engine: Engine

  @inline(__always)
  package init(_ engine: Engine) { self.engine = engine }

  /// Runs the program's code. The caller must undo its changes if this throws.
  ///
  /// - Throws: the first error that was passed to `discard` during `body`, and otherwise the error of `body`, or that
  ///   of a plain write which has broken a rule of the records
  @inline(__always)
  package func perform<Value>(_ body: () throws -> Value) throws -> Value {
    // A closure may call a custom command by its name, which is a run of its own.
    let outerReason: (any Error)? = engine.hostTransaction.discardReason.take()
    defer { if let outerReason { engine.hostTransaction.discardReason = outerReason } }
    engine.hostTransaction.runDepth &+= 1
    defer { leave() }
    let value: Value
    do {
      value = try body()
      if engine.hostTransaction.hasDeferredChecks, engine.hostTransaction.runDepth == 1 {
        try engine.derived.checks.runDeferredChecks()
      }
    } catch {
      throw engine.hostTransaction.discardReason.take() ?? error
    }
    if let reason: any Error = engine.hostTransaction.discardReason.take() { throw reason }
    return value
  }

  @inline(__always)
  private func leave() {
    engine.hostTransaction.runDepth &-= 1
    if engine.hostTransaction.hasDeferredChecks, engine.hostTransaction.runDepth == 0 {
      engine.derived.checks.dropDeferredChecks(in: engine)
    }
  }

  /// Makes the current run end with `reason`, and returns it for the caller to throw. Has no effect outside a run.
  package func discard<Reason: Error>(for reason: Reason) -> Reason {
    if engine.hostTransaction.discardReason == nil { engine.hostTransaction.discardReason = reason }
    return reason
  }

  /// The error with which the current run will end, if it has been discarded.
  package var discardReason: (any Error)? { engine.hostTransaction.discardReason }

  /// Reverts `discard`. Only for Tern's own closures, which catch the error to wait for an index in their own way.
  package func keep() { engine.hostTransaction.discardReason = nil }
}
