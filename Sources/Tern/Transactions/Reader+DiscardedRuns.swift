internal import TernEngine

/// The errors that a closure cannot catch. See `Engine.runDiscardably`.
extension Reader {
  /// Makes the closure's run end with `error` even if the closure catches it. Returns the error, to be thrown.
  package borrowing func discardRun(for error: TernError) -> TernError { database.engine.discardRun(for: error) }

  /// Discards the run if a command has failed because of incomplete data or a limit. Returns the error, to be thrown.
  borrowing func noteFailure(ofCommand error: TernError) -> TernError {
    let hasMetLimit: Bool = error.serverCode == "OOM" || error.isSearchTimeout
    return error.code == .loading || hasMetLimit ? discardRun(for: error) : error
  }

  /// Lets one of Tern's own closures return after it has caught an error that discards a run.
  borrowing func keepRun() { database.engine.keepRun() }
}

extension TernError {
  /// Whether a query of the search module has reached its `TIMEOUT`. A custom command puts `ERR` before that text.
  var isSearchTimeout: Bool { message.hasSuffix("Timeout limit was reached") }
}
