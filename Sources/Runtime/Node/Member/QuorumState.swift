internal import TernEngine
internal import TernFormats
package import TernQuorum
package import TernReplication

/// Encodes and decodes `tern-quorum.state`, a text file in the data directory. It holds a member's *promise*: the
/// highest epoch that the member has agreed to, and the other facts of `QuorumPromise` that must survive a restart.
///
/// Each change replaces the whole file. The last line is a CRC64 of the other lines, because a damaged digit could
/// otherwise lower a promise without being noticed.
///
/// Version 3 of the format adds the line `owed`, which says that the member has lost data. A file without that line is
/// still written as version 2. So a release that reads only version 2 refuses to start on files that have lost data,
/// but can start on all other files. The lines `roster`, `copy` and `disputed` are written only while they apply
/// (see `DataStanding`).
///
/// In a group that sentinels watch, the file has another name (`Configuration.watchedStatePath`), and the lines
/// `watched` or `left`, `winner`, `nodes` and `primary` hold its `QuorumPromise.WatchedGroup`.
package enum QuorumState {
  package static let fileName: String = "tern-quorum.state"
  package static let bytesMax: Int = 64 << 10

  private static let newline: UInt8 = UInt8(ascii: "\n")
  private static let space: UInt8 = UInt8(ascii: " ")

  package struct Malformed: Error, Hashable, CustomStringConvertible {
    package let description: String
  }

  static func encode(_ promise: QuorumPromise, member: MemberName) -> [UInt8] {
    let version: String = versions[promise.owed == nil ? 0 : 1]
    var lines: [String] = [version, "member \(member)", "promise \(promise.epoch)", "boots \(promise.boots)"]
    lines.append("disk \(promise.acknowledgesDisk ? 1 : 0)")
    if promise.isLearner { lines.append("learner 1") }
    if promise.standing.isCopy { lines.append("copy 1") }
    if promise.standing.isDisputed { lines.append("disputed 1") }
    if let roster = promise.roster { lines.append("roster \(roster.text)") }
    if let owed = promise.owed { lines.append("owed \(owed.historyEpoch) \(owed.offset)") }
    if let clean = promise.cleanEnd {
      lines.append("clean \(clean.replid) \(clean.offset)" + (clean.formerID.map { " \($0)" } ?? ""))
    }
    if let watch: QuorumPromise.WatchedGroup = promise.watch {
      lines.append(watch.hasLeft ? "left 1" : "watched 1")
      if let winner: EpochWinner = watch.latestWinner { lines.append("winner \(winner)") }
      if !watch.nodes.entries.isEmpty { lines.append("nodes \(watch.nodes)") }
      if let primary: ServerAddress = watch.primary, MemberNames.isPlain("\(primary)") {
        lines.append("primary \(primary)")
      }
    }
    let bytes = Array((lines.joined(separator: "\n") + "\n").utf8)
    return bytes + checksumLine(for: bytes)
  }

  private static let versions: [String] = ["tern-quorum 2", "tern-quorum 3"]

  private static func checksumLine(for bytes: [UInt8]) -> [UInt8] {
    var sum = CRC64()
    sum.update(bytes)
    let digits = String(sum.value, radix: 16)
    return Array("end \(String(repeating: "0", count: 16 - digits.count))\(digits)\n".utf8)
  }

  private static let checksumLineBytes: Int = checksumLine(for: []).count

  /// Whether the contents of the file end with their correct checksum.
  static func isIntact(_ bytes: [UInt8]) -> Bool {
    bytes.suffix(checksumLineBytes) == checksumLine(for: Array(bytes.dropLast(checksumLineBytes)))[...]
  }

  /// Returns the name of the member that the file belongs to, or nil if the file is damaged or names no member.
  package static func member(in bytes: [UInt8]) -> MemberName? {
    guard isIntact(bytes), let line = bytes.split(separator: newline).first(where: { $0.starts(with: "member ".utf8) })
    else { return nil }
    return String(decoding: line.dropFirst(7), as: UTF8.self)
  }

  /// Returns the promise in the file. Throws if the file is damaged, has an unknown version, or belongs to a member
  /// other than `member`.
  package static func decode(_ bytes: [UInt8], member: MemberName) throws(Malformed) -> QuorumPromise {
    let head = String(decoding: bytes.prefix { $0 != newline }, as: UTF8.self)
    if !versions.contains(head), head.hasPrefix("tern-quorum ") {
      throw Malformed(description: "it is of another version: '\(printable(Array(head.utf8)))'")
    }
    let body = Array(bytes.dropLast(checksumLineBytes))
    guard isIntact(bytes) else {
      throw Malformed(
        description: "its \(bytes.count) bytes do not end with their checksum: it is truncated or damaged")
    }
    var promise = QuorumPromise()
    var seen: Set<String> = []
    for (index, line) in body.split(separator: newline, omittingEmptySubsequences: false).enumerated() {
      let words = line.split(separator: space).map { String(decoding: $0, as: UTF8.self) }
      guard let name = words.first else { continue }
      func malformed() -> Malformed { Malformed(description: "line \(index + 1) is '\(printable(Array(line)))'") }
      guard seen.insert(name).inserted, seen.contains("tern-quorum") else { throw malformed() }
      switch (name, words.count) {
      case ("tern-quorum", 2): break
      case ("member", 2):
        if words[1] != member {
          throw Malformed(description: "it is of the member \(words[1]), and this one is \(member)")
        }
      case ("promise", 2): promise.epoch = try number(words[1], orThrow: malformed())
      case ("boots", 2): promise.boots = try number(words[1], orThrow: malformed())
      case ("disk", 2): promise.acknowledgesDisk = words[1] == "1"
      case ("learner", 2): promise.isLearner = words[1] == "1"
      case ("copy", 2): promise.standing.isCopy = words[1] == "1"
      case ("disputed", 2): promise.standing.isDisputed = words[1] == "1"
      case ("watched", 2), ("left", 2):
        promise.watch = QuorumPromise.WatchedGroup()
        promise.watch?.hasLeft = name == "left"
      case ("winner", 2): promise.watch?.latestWinner = EpochWinner(words[1])
      case ("nodes", 2): promise.watch?.nodes = KnownNodes(text: words[1])
      case ("primary", 2): promise.watch?.primary = ServerAddress(words[1])
      case ("roster", 4):
        guard let version = QuorumMembership.Version(words[1]), let copies = Int(words[2]),
          let roster = QuorumMembership(version: version, copies: copies, list: words[3])
        else { throw malformed() }
        promise.roster = roster
      case ("owed", 3):
        promise.owed = .init(
          historyEpoch: try number(words[1], orThrow: malformed()),
          offset: Int64(try number(words[2], orThrow: malformed())))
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

  private static func number(_ text: String, orThrow error: Malformed) throws(Malformed) -> UInt64 {
    guard let number = UInt64(text), number <= UInt64(Int64.max) else { throw error }
    return number
  }
}
