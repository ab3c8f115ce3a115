/// The places in the program whose closures all compete for the same key. They join its `ContendedKeyQueue` before
/// their first run, which would otherwise only serve to find that key. A wrong hint costs time, and nothing else. Times
/// are steady milliseconds.
struct ContentionHints {
  private struct Place: Hashable {
    let file: UInt
    let line: UInt

    init(_ site: CallSite) {
      file = site.file.hasPointerRepresentation ? UInt(bitPattern: site.file.utf8Start) : 0
      line = site.line
    }
  }

  private struct Hint {
    let key: Bytes
    /// So many closures in a row have used the key.
    var streak: Int = 0
    var end: Int64 = .min
  }

  private static let streakMin: Int = 8
  private static let milliseconds: Int64 = 200
  private static let placesMax: Int = 1024

  private var hints: [Place: Hint] = [:]

  func line(at site: CallSite, now: Int64) -> Bytes? {
    guard let hint: Hint = hints[Place(site)], hint.streak >= Self.streakMin, now < hint.end else { return nil }
    return hint.key
  }

  /// A rehearsed closure has committed.
  ///
  /// - Parameter hasCompeted: it has written the key of its line, and so had another call
  mutating func note(_ call: CommitCall, hasCompeted: Bool, at site: CallSite, now: Int64) {
    guard hasCompeted || !hints.isEmpty else { return }
    let place = Place(site)
    guard var hint: Hint = hints[place] ?? call.contendedKey.map({ Hint(key: $0) }) else { return }
    guard call.chains, call.reads?.keys.contains(hint.key) == true, hints.count <= Self.placesMax else {
      hints[place] = nil
      return
    }
    hint.streak += 1
    if hasCompeted, call.contendedKey == hint.key { hint.end = now + Self.milliseconds }
    hints[place] = hint
  }
}
