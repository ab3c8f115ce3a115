internal import TernEngine

/// Errors that end a closure's run even if the closure catches them. See `ClosureRun`.
extension Reader {
  /// Makes the closure's run end with `error` even if the closure catches it. Returns the error, to be thrown.
  package borrowing func discardRun(for error: TernError) -> TernError {
    ClosureRun(database.engine).discard(for: error)
  }

  /// Discards the run if a command has failed because of incomplete data or a limit. Returns the error, to be thrown.
  borrowing func noteFailure(ofCommand error: TernError) -> TernError {
    let hasMetLimit: Bool = error.serverCode == "OOM" || error.isSearchTimeout || error.isScriptLimit
    return error.code == .loading || hasMetLimit ? discardRun(for: error) : error
  }

  /// Lets one of Tern's own closures return after it has caught an error that discards a run.
  borrowing func keepRun() { ClosureRun(database.engine).keep() }
}

extension TernError {
  /// Whether a script was stopped at a limit. The last text is Lua's, for one string above the memory limit.
  fileprivate var isScriptLimit: Bool {
    ["tern-script-time-limit", "tern-script-memory-limit", "memory allocation error"].contains { message.contains($0) }
  }

  /// Whether a query of the search module has reached its `TIMEOUT`. A custom command puts `ERR` before that text.
  var isSearchTimeout: Bool { message.hasSuffix("Timeout limit was reached") }
}
