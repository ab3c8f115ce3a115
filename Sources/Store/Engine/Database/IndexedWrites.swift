/// The part of a key that may have changed. An index that does not read that part need not look at the value.
package enum KeyChange {
  case any
  case expiry
  /// Fields of a hash that the call names among its arguments.
  case fields(Call)
  /// What the call's second argument selects in a JSON document.
  case path(Call)
}

/// What a command that writes a hash or a JSON document, and the indexes that follow its key, tell each other.
package final class IndexedWrites {
  /// A shorter command cannot take a document from half of an index's limits to beyond them, unless it is repeated
  /// within the document.
  private static let smallBytesMax: Int = 64 << 10
  private static let comparedArgumentsMax: Int = 64

  /// While the followers are called.
  @exclusivity(unchecked) package internal(set) var change: KeyChange = .any
  private var refusal: CommandError?
  /// Keys that have reached half of a limit.
  private var largeKeys: Set<[UInt8]> = []

  /// Makes the present command fail, if it can be undone.
  package func refuse(_ error: CommandError) { refusal = error }

  /// Even small writes of this key will be ready to be undone.
  package func noteLarge(_ key: UnsafeRawBufferPointer) { largeKeys.insert(Array(key)) }
  package func noteRemoved(_ key: UnsafeRawBufferPointer) { if !largeKeys.isEmpty { largeKeys.remove(Array(key)) } }

  @inline(never)
  fileprivate func run(_ call: Call, _ change: KeyChange, _ handler: (Call) throws(CommandError) -> Void)
    throws(CommandError)
  {
    let engine: Engine = call.engine
    let isLarge: Bool =
      call.argumentBytes > Self.smallBytesMax || !largeKeys.isEmpty && largeKeys.contains(call.bytes(1))
    // There is only one savepoint, and a replica must apply what its primary has.
    guard isLarge, !engine.hasHostChanges, call.session.gates.isDisjoint(with: [.primaryLink, .loader]) else {
      return try name(change, of: call, handler)
    }
    let replyBytes: Int = call.reply.count
    refusal = nil
    do {
      try engine.runCustom(call.command.pointee.fullName, for: call.session) {
        engine.willChange()
        try name(change, of: call, handler)
        guard let refusal: CommandError = refusal.take() else { return }
        call.reply.truncate(to: replyBytes)
        throw refusal
      }
    } catch {
      throw error as? CommandError ?? CommandError("ERR \(error)")
    }
  }

  private func name(_ change: KeyChange, of call: Call, _ handler: (Call) throws(CommandError) -> Void)
    throws(CommandError)
  {
    self.change = change
    defer { self.change = .any }
    // Such a command may also remove fields that have expired.
    if case .fields = change, call.count > Self.comparedArgumentsMax || Self.hasTimedFields(call) { self.change = .any }
    try handler(call)
  }

  private static func hasTimedFields(_ call: Call) -> Bool {
    call.database.timedHashCount > 0 && call.database.peek(call.key(1))?.holdsTimedFields == true
  }
}

extension Call {
  /// Runs the handler of a command that changes the hash or the document at its first key. The command fails if an
  /// index cannot take the result.
  @inline(__always)
  package func writeDocument(_ change: @autoclosure () -> KeyChange, _ handler: (Call) throws(CommandError) -> Void)
    throws(CommandError)
  {
    if engine.hot.pointee.followedKeys == 0 {
      try handler(self)
    } else {
      try engine.derived.writes.run(self, change(), handler)
    }
  }
}
