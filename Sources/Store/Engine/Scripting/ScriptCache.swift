internal import TernLua

/// A compiled script.
final class Script {
  /// In hexadecimal.
  let sha1: String
  private(set) var source: [UInt8]
  let textHash: UInt64
  let function: LuaReference
  let flags: ScriptFlags
  /// Loaded by SCRIPT LOAD, so it stays until SCRIPT FLUSH.
  fileprivate(set) var isLoaded: Bool
  fileprivate var lastUse = 0

  init(source: [UInt8], textHash: UInt64, function: LuaReference, flags: ScriptFlags, isLoaded: Bool) {
    sha1 = Hex.text(SHA1.digest(source))
    self.source = source
    self.textHash = textHash
    self.function = function
    self.flags = flags
    self.isLoaded = isLoaded
  }

  /// Takes over what was known before the compilation, and shares the memory of that text.
  func inherit(from texts: ScriptTexts) {
    guard let known: ScriptChange = Array(sha1.utf8).withUnsafeBytes({ texts[$0] })?.addition, known.source == source
    else { return }
    source = known.source
    if known.kind == .loaded { isLoaded = true }
  }

  var code: ScriptCode { ScriptCode(function: function, flags: flags) }
  var addition: ScriptChange { ScriptChange(isLoaded ? .loaded : .evaluated, sha1: Array(sha1.utf8), source: source) }
}

/// The data for running a script. Copies need no reference counting.
struct ScriptCode {
  let function: LuaReference
  let flags: ScriptFlags
}

/// Compiled scripts by text and by SHA1.
///
/// Some clients insert values into the text of a script, and so send a new one each time. As in Redis 7.4, only the
/// latest scripts from EVAL are kept.
struct ScriptCache {
  static let evaluatedMax = 500

  private var byText: [UInt64: Script] = [:]
  private var bySHA1: [SHA1Key: Script] = [:]
  /// Scripts from EVAL, unordered.
  private var evaluated: [Script] = []
  private var uses = 0
  /// The last scripts for EVALSHA, by the client's spelling of the SHA1. Its first bytes determine the index. Clients
  /// often repeat a few scripts.
  private var recent = [Recent](repeating: Recent(), count: Self.recentCount)
  private var recentScripts = [Script?](repeating: nil, count: Self.recentCount)
  private static let recentCount = 16

  var count: Int { bySHA1.count }

  func contains(_ key: SHA1Key) -> Bool { bySHA1[key] != nil }

  mutating func find(text: UnsafeRawBufferPointer, hash: UInt64) -> Script? {
    guard let script = byText[hash], script.source.count == text.count, script.source.elementsEqual(text) else {
      return nil
    }
    return note(script)
  }

  /// - Parameter sha1: 40 hexadecimal digits, in any case
  mutating func find(sha1: UnsafeRawBufferPointer) -> Script? {
    guard let key = SHA1Key(sha1), let script = bySHA1[key] else { return nil }
    return note(script)
  }

  /// Finds a script for EVALSHA.
  @inline(__always)
  mutating func code(sha1: UnsafeRawBufferPointer) -> ScriptCode? {
    guard sha1.count == 40 else { return nil }
    let name = sha1.loadUnaligned(as: SHA1Text.self)
    let cacheSlot = Int(truncatingIfNeeded: name.cacheSlot)
    guard recent[cacheSlot].name == name, let code = recent[cacheSlot].code else {
      return remember(sha1: sha1, at: cacheSlot)
    }
    if recent[cacheSlot].isEvictable { noteUse(at: cacheSlot) }
    return code
  }

  @inline(never)
  private mutating func noteUse(at cacheSlot: Int) {
    uses &+= 1
    recent[cacheSlot].lastUse = uses
  }

  @inline(never)
  private mutating func remember(sha1: UnsafeRawBufferPointer, at cacheSlot: Int) -> ScriptCode? {
    guard let script = find(sha1: sha1) else { return nil }
    noteRecentUses()
    recent[cacheSlot] = Recent(
      name: sha1.loadUnaligned(as: SHA1Text.self), code: script.code, lastUse: uses, isEvictable: !script.isLoaded)
    recentScripts[cacheSlot] = script
    return script.code
  }

  private struct Recent {
    var name = SHA1Text()
    var code: ScriptCode?
    var lastUse = 0
    var isEvictable: Bool = false
  }

  /// 40 bytes, compared as five words.
  private struct SHA1Text: BitwiseCopyable, Equatable {
    var a: UInt64 = 0
    var b: UInt64 = 0
    var c: UInt64 = 0
    var d: UInt64 = 0
    var e: UInt64 = 0
    var cacheSlot: UInt64 { (a ^ a >> 8) & 15 }
  }

  private mutating func note(_ script: Script) -> Script {
    uses += 1
    script.lastUse = uses
    return script
  }

  /// `code` only notes uses in `recent`, as changing a script would need reference counting.
  private func noteRecentUses() {
    for (script, use) in zip(recentScripts, recent) { script?.lastUse = max(script?.lastUse ?? 0, use.lastUse) }
  }

  /// Returns the scripts that were removed.
  mutating func add(_ script: Script) -> [Script] {
    guard let key = script.key else { return [] }
    uses += 1
    script.lastUse = uses
    byText[script.textHash] = script
    bySHA1[key] = script
    guard !script.isLoaded else { return [] }
    evaluated.append(script)
    noteRecentUses()
    guard evaluated.count > Self.evaluatedMax,
      let oldest = evaluated.indices.min(by: { evaluated[$0].lastUse < evaluated[$1].lastUse })
    else { return [] }
    let dropped = evaluated[oldest]
    evaluated.swapAt(oldest, evaluated.count - 1)
    evaluated.removeLast()
    remove(dropped)
    return [dropped]
  }

  /// SCRIPT LOAD for a script that came from EVAL.
  mutating func keep(_ script: Script) {
    guard !script.isLoaded else { return }
    script.isLoaded = true
    evaluated.removeAll { $0 === script }
  }

  mutating func discard(_ script: Script) {
    evaluated.removeAll { $0 === script }
    remove(script)
  }

  mutating func removeAll() -> [Script] {
    let all = Array(bySHA1.values)
    self = ScriptCache()
    return all
  }

  private mutating func remove(_ script: Script) {
    recent = [Recent](repeating: Recent(), count: Self.recentCount)
    recentScripts = [Script?](repeating: nil, count: Self.recentCount)
    if byText[script.textHash] === script { byText[script.textHash] = nil }
    if let key = script.key { bySHA1[key] = nil }
  }
}

/// The 20 bytes of a SHA1.
struct SHA1Key: Hashable {
  let head: UInt64
  let middle: UInt64
  private let tail: UInt32

  /// nil unless `text` has 40 hexadecimal digits.
  init?(_ text: UnsafeRawBufferPointer) {
    guard text.count == 40 else { return nil }
    var words: (UInt64, UInt64, UInt64) = (0, 0, 0)
    for i in 0..<40 {
      let byte = text[i]
      let digit: UInt8
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): digit = byte &- 48
      case UInt8(ascii: "a")...UInt8(ascii: "f"): digit = byte &- 87
      case UInt8(ascii: "A")...UInt8(ascii: "F"): digit = byte &- 55
      default: return nil
      }
      if i < 16 {
        words.0 = words.0 &<< 4 | UInt64(digit)
      } else if i < 32 {
        words.1 = words.1 &<< 4 | UInt64(digit)
      } else {
        words.2 = words.2 &<< 4 | UInt64(digit)
      }
    }
    (head, middle, tail) = (words.0, words.1, UInt32(truncatingIfNeeded: words.2))
  }

  /// A SHA1 is evenly distributed, so a part of it is enough.
  func hash(into hasher: inout Hasher) { hasher.combine(head) }
}

extension Script {
  fileprivate var key: SHA1Key? {
    var text = sha1
    return text.withUTF8 { SHA1Key(UnsafeRawBufferPointer($0)) }
  }
}
