internal import TernEngine
internal import TernNode
internal import TernReplication

/// Checks the answers to fences of sentinels.
extension SimulatedNode {
  /// The command by which a sentinel names its connection.
  static var sentinelGreeting: [String] { ["CLIENT", "SETNAME", "sentinel-simulated-cmd"] }

  /// The epoch of `TERN FENCE`, if a sentinel has sent this command.
  static func fencedEpoch(_ bytes: [UInt8]) -> UInt64? {
    guard bytes.count < 100,
      bytes.starts(with: "*3\r\n$4\r\nTERN\r\n$5\r\nFENCE".utf8) || bytes.starts(with: "*5\r\n$4\r\nTERN".utf8)
    else { return nil }
    var parser = RESPReplyParser()
    parser.append(bytes)
    guard let words = (try? parser.next())?.elements, words.count > 2, words[1].bytes == Array("FENCE".utf8) else {
      return nil
    }
    return words[2].bytes.flatMap { UInt64(String(decoding: $0, as: UTF8.self)) }
  }

  /// An answer to a fence promises its epoch, and must not leave before that is on the disk.
  func checkAnswers(_ bytes: [UInt8], _ entry: ServedConnection) {
    var parser = RESPReplyParser()
    parser.append(bytes)
    while let reply = try? parser.next() {
      // Refusals are errors. If one is missed, the noted epoch is too low, which never causes a false alarm.
      guard let fields = reply.elements, fields.count >= 6, let epoch = entry.fences.first else { continue }
      entry.fences.removeFirst()
      let promised = storedPromise?.epoch ?? 0
      if promised < epoch {
        world.ledger.note("\(name) has answered the fence of epoch \(epoch), and its disk has promised \(promised)")
      }
    }
  }
}
