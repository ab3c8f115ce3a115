internal import TernEngine
internal import TernSharding

/// An effect as the mirror sends it.
///
/// The target removes expired keys by its own clock. An effect that arrives late may find its key gone, although the
/// key was alive here, and most commands take that for no error. If the key then expires here, its deletion follows and
/// repairs the target. So the harm lasts only if the key's life is extended, or if its value goes into another key. The
/// first is checked, and the second is never forwarded.
struct ForwardedEffect: Sendable {
  /// A condition for the reply.
  enum Check: Sendable {
    case none
    /// Not 0 and not null: the key was there.
    case found
    /// No -2 among the results: all fields were there.
    case fieldsFound
    /// As `found`, for an element that moves to another key. It is another one if an earlier write to its list has
    /// failed.
    case moved
    /// `BucketScript` has completed.
    case done

    /// False: the target's value is uncertain, and must be copied.
    func passes(_ reply: RESPValue) -> Bool {
      switch self {
      case .none: true
      case .done: reply.elements?.first?.text == "done"
      case .found, .moved: reply != .null && reply.integerValue != 0
      case .fieldsFound: reply.elements?.contains { $0.integerValue == -2 } == false
      }
    }
  }

  private(set) var words: [[UInt8]]
  private(set) var check: Check = .none

  /// nil if the keys that it changes must be copied instead.
  ///
  /// - Parameter mayExpire: whether the key has an expiry here
  init?(_ effect: LoggedEffect, mayExpire: (MirrorKey) -> Bool) {
    words = effect.words
    switch String(decoding: words.first ?? [], as: UTF8.self).uppercased() {
    case "PEXPIREAT":
      // Without an expiry there, the key has either just got its first one, or was removed and made anew by a later
      // write.
      words = Array(words.prefix(3)) + [Array("XX".utf8)]
      check = .found
    case "PERSIST": check = .found
    case "HPEXPIREAT", "HPERSIST": check = .fieldsFound
    case "LMOVE", "RPOPLPUSH", "SMOVE":
      if effect.keys.contains(where: mayExpire) { return nil }
      check = .moved
    case "DEL", "UNLINK", "MSET": break
    default: if Set(effect.keys).count > 1 { return nil }
    }
  }
}
