internal import TernEngine
internal import TernFormats
package import TernQuorum
package import TernReplication

/// The file with a member's promise, `tern-quorum.state` in `dir`. Each change replaces it. The last line is a CRC64 of
/// the others, as a changed digit could lower a promise without being noticed. Version 3 adds the line `owed`, and is
/// only written with it: earlier releases must not start on files that have lost data, and can on all others. The line
/// `roster` is only written with discovery.
package enum QuorumState {
  package static let fileName = "tern-quorum.state"
  package static let bytesMax = 64 << 10

  package struct Malformed: Error, Hashable, CustomStringConvertible {
    package let description: String
  }

  static func encode(_ promise: QuorumPromise, member: MemberName) -> [UInt8] {
    var lines = [
      versions[promise.owed == nil ? 0 : 1], "member \(member)", "promise \(promise.epoch)", "boots \(promise.boots)",
    ]
    lines.append("disk \(promise.acknowledgesDisk ? 1 : 0)")
    if promise.isLearner { lines.append("learner 1") }
    if let roster = promise.roster { lines.append("roster \(roster.text)") }
    if let owed = promise.owed { lines.append("owed \(owed.historyEpoch) \(owed.offset)") }
    if let clean = promise.cleanEnd {
      lines.append("clean \(clean.replid) \(clean.offset)" + (clean.formerID.map { " \($0)" } ?? ""))
    }
    let bytes = Array((lines.joined(separator: "\n") + "\n").utf8)
    return bytes + end(of: bytes)
  }

  private static let versions: [String] = ["tern-quorum 2", "tern-quorum 3"]

  private static func end(of bytes: [UInt8]) -> [UInt8] {
    var sum = CRC64()
    sum.update(bytes)
    let digits = String(sum.value, radix: 16)
    return Array("end \(String(repeating: "0", count: 16 - digits.count))\(digits)\n".utf8)
  }

  private static let endByteCount = end(of: []).count

  static func isIntact(_ bytes: [UInt8]) -> Bool {
    bytes.suffix(endByteCount) == end(of: Array(bytes.dropLast(endByteCount)))[...]
  }

  /// The member that an intact file belongs to.
  package static func member(in bytes: [UInt8]) -> MemberName? {
    guard isIntact(bytes), let line = bytes.split(separator: 10).first(where: { $0.starts(with: "member ".utf8) })
    else { return nil }
    return String(decoding: line.dropFirst(7), as: UTF8.self)
  }

  package static func decode(_ bytes: [UInt8], member: MemberName) throws(Malformed) -> QuorumPromise {
    let head = String(decoding: bytes.prefix { $0 != 10 }, as: UTF8.self)
    if !versions.contains(head), head.hasPrefix("tern-quorum ") {
      throw Malformed(description: "it is of another version: '\(printable(Array(head.utf8)))'")
    }
    let body = Array(bytes.dropLast(endByteCount))
    guard isIntact(bytes) else {
      throw Malformed(
        description: "its \(bytes.count) bytes do not end with their checksum: it is truncated or damaged")
    }
    var promise = QuorumPromise()
    var seen: Set<String> = []
    for (index, line) in body.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      let words = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
      guard let name = words.first else { continue }
      func malformed() -> Malformed { Malformed(description: "line \(index + 1) is '\(printable(Array(line)))'") }
      guard seen.insert(name).inserted, seen.contains("tern-quorum") else { throw malformed() }
      switch (name, words.count) {
      case ("tern-quorum", 2): break
      case ("member", 2):
        if words[1] != member {
          throw Malformed(description: "it is of the member \(words[1]), and this one is \(member)")
        }
      case ("promise", 2): promise.epoch = try number(words[1], malformed())
      case ("boots", 2): promise.boots = try number(words[1], malformed())
      case ("disk", 2): promise.acknowledgesDisk = words[1] == "1"
      case ("learner", 2): promise.isLearner = words[1] == "1"
      case ("roster", 4):
        guard let version = QuorumMembership.Version(words[1]), let copies = Int(words[2]),
          let roster = QuorumMembership(version: version, copies: copies, list: words[3])
        else { throw malformed() }
        promise.roster = roster
      case ("owed", 3):
        promise.owed = .init(
          historyEpoch: try number(words[1], malformed()), offset: Int64(try number(words[2], malformed())))
      case ("clean", 3...4):
        guard let id = ReplicationID(Array(words[1].utf8)), let offset = Int64(words[2]), offset >= 0 else {
          throw malformed()
        }
        let former = words.count > 3 ? ReplicationID(Array(words[3].utf8)) : nil
        guard words.count == 3 || former != nil else { throw malformed() }
        promise.cleanEnd = .init(replid: id, formerID: former, offset: offset)
      default: throw malformed()
      }
    }
    for name in ["member", "promise", "boots"] where !seen.contains(name) {
      throw Malformed(description: "it has no line '\(name)'")
    }
    return promise
  }

  private static func number(_ text: String, _ error: Malformed) throws(Malformed) -> UInt64 {
    guard let number = UInt64(text), number <= UInt64(Int64.max) else { throw error }
    return number
  }
}
