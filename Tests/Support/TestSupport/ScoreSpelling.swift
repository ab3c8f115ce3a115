package import TernEngine

/// redis-server 7.0 writes doubles with 17 digits. Redis 7.2 and Tern write as few digits as possible. Both texts must
/// mean the same number, and each must have the digits of its version.
package enum ScoreSpelling {
  package static func agree(_ theirs: RESPValue, _ ours: RESPValue) -> Bool {
    switch (theirs, ours) {
    case (.bulkString(let a), .bulkString(let b)): return a == b || isSameScore(a, b)
    case (.array(let a), .array(let b)), (.set(let a), .set(let b)), (.push(let a), .push(let b)):
      return a.count == b.count && zip(a, b).allSatisfy { agree($0, $1) }
    case (.map(let a), .map(let b)):
      return a.count == b.count && zip(a, b).allSatisfy { agree($0.key, $1.key) && agree($0.value, $1.value) }
    default: return theirs == ours
    }
  }

  package static func agree(_ theirs: [UInt8], _ ours: [UInt8]) -> Bool {
    if theirs == ours { return true }
    guard let theirs = try? RESPValue(frame: theirs), let ours = try? RESPValue(frame: ours) else { return false }
    return agree(theirs, ours)
  }

  private static func isSameScore(_ theirs: [UInt8], _ ours: [UInt8]) -> Bool {
    guard let value = Double(String(decoding: theirs, as: UTF8.self)) else { return false }
    return DoubleText.withSeventeenDigits(value) { $0.elementsEqual(theirs) }
      && DoubleText.with(value) { $0.elementsEqual(ours) }
  }
}
