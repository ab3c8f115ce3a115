/// Remembers the call sites whose closures all compete for the same key.
///
/// A closure from such a call site joins the key's `ContendedKeyQueue` before its first run. Without the hint, that run
/// would be wasted on discovering the key. A wrong hint only costs time. Times are milliseconds of the steady clock. A
/// mutex in `CommitState` guards the hints.
struct ContentionHints {
  /// A call site as a dictionary key. The file is identified by the address of its name, which is cheap to hash.
  private struct SiteID: Hashable {
    let file: UInt
    let line: UInt

    init(_ site: CallSite) {
      file = site.file.hasPointerRepresentation ? UInt(bitPattern: site.file.utf8Start) : 0
      line = site.line
    }
  }

  private struct Hint {
    let key: Bytes
    /// The number of consecutive closures from the call site that have used the key.
    var streak: Int = 0
    /// The time at which the hint expires, unless further competition for the key renews it.
    var end: Int64 = .min
  }

  /// A hint is only followed after this many consecutive closures have used its key.
  private static let streakMin: Int = 8
  /// How long a hint stays valid after the last competition for its key.
  private static let lifetimeMilliseconds: Int64 = 200
  private static let callSitesMax: Int = 1024

  private var hints: [SiteID: Hint] = [:]

  /// Returns the key that closures from the call site currently compete for, or nil if there is no valid hint.
  func contendedKey(at site: CallSite, now: Int64) -> Bytes? {
    guard let hint: Hint = hints[SiteID(site)] else { return nil }
    let isValid: Bool = hint.streak >= Self.streakMin && now < hint.end
    return isValid ? hint.key : nil
  }

  /// Updates the call site's hint after a closure that ran on this follower has committed.
  ///
  /// - Parameter hasCompeted: whether both this closure and another call wrote the key that the closure queued for
  mutating func note(_ call: CommitCall, hasCompeted: Bool, at site: CallSite, now: Int64) {
    guard hasCompeted || !hints.isEmpty else { return }
    let siteID = SiteID(site)
    guard var hint: Hint = hints[siteID] ?? call.contendedKey.map({ Hint(key: $0) }) else { return }
    let confirmsHint: Bool = call.chains && call.reads?.keys.contains(hint.key) == true
    guard confirmsHint, hints.count <= Self.callSitesMax else {
      hints[siteID] = nil
      return
    }
    hint.streak += 1
    if hasCompeted, call.contendedKey == hint.key { hint.end = now + Self.lifetimeMilliseconds }
    hints[siteID] = hint
  }
}
