public import CTern

/// Runs recursive code: scripts, and the parsers and evaluators of JSON, paths, queries and patterns. Their limits
/// count levels, which is the same on every thread, but a thread of the embedding program may have too little stack for
/// them. Then `body` runs on a spare one.
@usableFromInline
package enum DeepStack {
  @inlinable @inline(__always)
  package static func run<Value, Failure: Error>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
    if _fastPath(tern_has_deep_stack()) { return try body() }
    return try runOnSpareStack(body)
  }

  @usableFromInline @inline(never)
  static func runOnSpareStack<Value, Failure: Error>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
    var outcome: Result<Value, Failure>?
    onSpareStack {
      do throws(Failure) { outcome = .success(try body()) } catch { outcome = .failure(error) }
    }
    // Without memory for another stack, the present one is still enough for all but the deepest input.
    guard let outcome else { return try body() }
    return try outcome.get()
  }

  private static func onSpareStack(_ body: () -> Void) {
    withoutActuallyEscaping(body) { body in
      var body: () -> Void = body
      _ = withUnsafeMutablePointer(to: &body) {
        tern_call_on_deep_stack({ $0?.assumingMemoryBound(to: (() -> Void).self).pointee() }, $0)
      }
    }
  }
}
