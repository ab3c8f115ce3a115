package import TernEngine
internal import TernReplication

/// The node's part of a mirror to another server or a Redis Cluster.
extension NodeCore {
  /// Holds the `Relocation` after a switch, so that it survives restarts and failovers. This key is never mirrored.
  package static let relocationKey = Array("__tern:moved".utf8)
  /// Its value after clients were taken back without the target, which may have newer data.
  private static let abandonment = "-"

  /// Sends this instance's status now, since a switch may be about to begin.
  package func announceObstacles() {
    guard let coordination else { return }
    coordination.nextStep = .min
    afterEvent()
  }

  /// Tells the program whether to note its calls.
  func reviewObstacles() { program.obstacles?.setNoting(MirrorObstacles(self).isNoting) }

  /// nil without a mirror. The lag is computed from the present end of the log, so that a mirror without the last write
  /// never looks complete.
  package var mirrorStatus: MirrorStatus? {
    guard var status: MirrorStatus = mirror else { return nil }
    if let read: Int64 = status.readOffset { status.lagBytes = max(0, engine.log.endOffset - read) }
    status.obstacles += program.mirrorObstacles(engine)
    return status
  }

  /// As `CONFIG SET`; the driver looks at it then.
  package func setMirror(to targets: String, user: String?, password: [UInt8]?) {
    configuration.mirrorTo = targets
    configuration.mirrorUser = user
    configuration.mirrorAuth = password
  }

  /// Sends clients to the servers that have the data now, or serves them here again (nil). Ends the pause of writes,
  /// and removes the record of the previous switch.
  ///
  /// - Parameter abandons: remembers that the target was given up, so that no later mirror sends clients there again
  package func relocate(to relocation: Relocation?, abandons: Bool = false, now: Int64) {
    setTime(now)
    // This member has lost the leadership meanwhile. The next leader's mirror goes on from what the log has.
    guard ownWriteRefusal == nil else { return resumeWrites(now: now) }
    let database = engine.database(0)
    engine.beginHostTransaction(isUndoable: false)
    Relocation.recordKey.withUnsafeBytes { _ = database.remove(database.key($0)) }
    Self.relocationKey.withUnsafeBytes { key in
      if let text = relocation?.text ?? (abandons ? Self.abandonment : nil) {
        Array(text.utf8).withUnsafeBytes { _ = try? database.set(key, $0, expiry: nil) }
      } else {
        _ = database.remove(database.key(key))
      }
    }
    engine.commitHostTransaction()
    engine.relocate(to: relocation)
    publishStanding()
    if relocation != nil { program.onSwitch?(engine) }
    engine.endPause(.handover)
    afterEvent()
  }

  private var relocationText: String? {
    let database = engine.database(0)
    return Self.relocationKey.withUnsafeBytes { database.peek(database.key($0)) }.flatMap { entry -> String? in
      guard case .bytes(let bytes)? = entry.string else { return nil }
      return String(decoding: bytes, as: UTF8.self)
    }
  }

  /// Clients were taken back without the target.
  package var hasAbandonedTarget: Bool { relocationText == Self.abandonment }

  /// The value that is stored in a mirror's target to record that the clients of this history have been sent there.
  package var switchMark: String { "2 \(history.replid) \(engine.log.endOffset)" }

  /// Whether this node has made the mark, and nothing was written here since.
  package func hasJustMade(switchMark mark: String) -> Bool {
    let parts = mark.split(separator: " ")
    guard parts.count == 3, let end = Int64(parts[2]), engine.log.endOffset <= end else { return false }
    return "\(history.replid)" == parts[1] || "\(history.replid2)" == parts[1]
  }

  /// The key may have come with the data from the disk, or from the primary.
  func reviewRelocation() {
    let text = relocationText
    if text == engine.relocation?.text { return }
    engine.relocate(to: text.flatMap { Relocation(text: $0) })
    if engine.relocation != nil { program.onSwitch?(engine) }
  }

  /// From now on nothing is written, until `resumeWrites` or `relocate`.
  package func pauseWrites(now: Int64) {
    setTime(now)
    engine.startPause(.handover, until: .max, allCommands: false)
    afterEvent()
  }

  package func resumeWrites(now: Int64) {
    setTime(now)
    engine.endPause(.handover)
    afterEvent()
  }

  /// Writes a key as it is on another server, or removes it. The node may be closed to clients.
  ///
  /// - Parameter payload: as returned by DUMP; nil if the key does not exist
  package func restore(_ key: [UInt8], in database: Int = 0, _ payload: [UInt8]?, expiry: Int64, now: Int64)
    throws(CommandError)
  {
    guard let payload else {
      _ = try execute(forMirror: [Array("DEL".utf8), key], in: database, now: now)
      return
    }
    let options = ["REPLACE", "ABSTTL"].map { Array($0.utf8) }
    try execute(
      forMirror: [Array("RESTORE".utf8), key, Array(String(expiry).utf8), payload] + options, in: database, now: now)
  }

  /// Executes a command past the gates, like one of the data that are loaded at the start. Returns the reply.
  @discardableResult
  package func execute(forMirror words: [[UInt8]], in database: Int = 0, now: Int64) throws(CommandError) -> [UInt8] {
    setTime(now)
    defer { afterEvent() }
    if let refusal: CommandError = ownWriteRefusal { throw refusal }
    let session = mirrorSession ?? engine.openOwnSession(address: "mirror")
    mirrorSession = session
    guard (0..<engine.databaseCount).contains(database) else {
      throw CommandError("ERR this node has no database \(database)")
    }
    session.databaseIndex = database
    session.gates.insert(.loader)
    session.reply.removeAll()
    engine.execute(session, words)
    defer { session.reply.removeAll() }
    if session.reply.bytes.first == UInt8(ascii: "-") {
      throw CommandError(String(decoding: session.reply.bytes.dropFirst().prefix { $0 != 13 }, as: UTF8.self))
    }
    return Array(session.reply.bytes)
  }
}

extension Relocation {
  /// Holds the mirror's `SwitchRecord` between a switch and the return. This key is never mirrored.
  package static let recordKey: [UInt8] = Array("__tern:runs".utf8)

  /// `host:port,host:port;0-5460=0,5461-16383=1`.
  package var text: String {
    var ranges: [String] = []
    var start = 0
    for slot in owners.indices where slot + 1 == owners.count || owners[slot + 1] != owners[slot] {
      ranges.append("\(start)-\(slot)=\(owners[slot])")
      start = slot + 1
    }
    return addresses.joined(separator: ",") + ";" + ranges.joined(separator: ",")
  }

  package init?(text: String) {
    let parts = text.split(separator: ";", omittingEmptySubsequences: false)
    guard parts.count == 2, !parts[0].isEmpty else { return nil }
    var owners: [UInt16] = []
    for range in parts[1].split(separator: ",") {
      let numbers = range.split(whereSeparator: { $0 == "-" || $0 == "=" }).compactMap { Int($0) }
      guard numbers.count == 3, numbers[0] == owners.count, numbers[1] >= numbers[0], numbers[1] < HashSlot.count,
        let owner = UInt16(exactly: numbers[2])
      else { return nil }
      owners += Array(repeating: owner, count: numbers[1] - numbers[0] + 1)
    }
    self.init(addresses: parts[0].split(separator: ",").map(String.init), owners: owners)
  }
}
