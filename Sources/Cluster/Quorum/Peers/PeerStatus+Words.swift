import TernWire

/// The form of a status on the wire.
extension PeerStatus {
  static let wordsMax: Int = 34 + PeerTable.linksMax
  static let soughtMax: Int = 32

  var words: [String] {
    let flags: [(String, Bool)] = [
      ("learner", state.isLearner), ("working", state.isWorking), ("impaired", state.isImpaired),
      ("leaving", state.isLeaving),
      ("stopping", state.isStopping), ("orphaned", isOrphaned), ("preparing", campaign?.isPreparing == true),
      ("refusing", state.refusesWrites), ("volatile", !instance.keepsData), ("exceeding", outlook.exceedsLimit),
      ("pressed", outlook.hasSavePressure), ("nonvoting", !instance.votes), ("keeping", instance.keepsSeat),
      ("changing", isChangingVoters),
      ("mirroring", outlook.hasMirror), ("unsharded", outlook.isTargetUnsharded), ("bare", outlook.lacksProgram),
      ("misplaced", isMisplaced),
      ("committed", state.report.knowsCommit), ("vote-committed", vote?.answer?.knowsCommit == true),
      ("backup-failing", outlook.hasBackupFailure), ("newcomer", isNewcomer),
    ]
    var words: [String] = [
      "run=\(run)", "sequence=\(sequence)", "uptime=\(uptime)", "group=\(instance.group)", "port=\(instance.port)",
      "sentinel=\(instance.sentinelPort)", "zone=\(instance.zone)", "size=\(instance.size)",
      "priority=\(instance.priority)",
      "name=\(state.name)", "role=\(state.role.rawValue)", "epoch=\(state.epoch)", "promise=\(state.promise)",
      "stored=\(state.stored)",
      "report=\(state.report.text)", "flags=" + flags.filter(\.1).map(\.0).joined(separator: ","), "view=\(view)",
      "silence=\(state.silence)", "settings=" + outlook.settings,
    ]
    if let host = instance.host { words.append("host=\(host)") }
    if let defect = state.defect { words.append("defect=\(defect)") }
    if instance.copiesMin > 1 { words.append("copies=\(instance.copiesMin)") }
    if let bytes = outlook.dataBytesMax { words.append("memory=\(bytes)") }
    if let caution = outlook.caution { words.append("caution=\(caution)") }
    if let collections = outlook.collections { words.append("collections=" + collections) }
    if let commands = outlook.commands { words.append("commands=" + commands) }
    if let obstacles = outlook.obstacles { words.append("obstacles=" + obstacles) }
    if let digest = outlook.outsideDigest { words.append("outside=\(digest)") }
    if let lockout { words.append("lockout=\(lockout.runs.joined(separator: ",")) \(lockout.reason)") }
    if let campaign { words += ["campaign=\(campaign.epoch)", "founders=" + campaign.founders.joined(separator: ",")] }
    if let winner = campaign?.winner { words.append("winner=\(winner)") }
    if let vote { words += ["vote=\(vote.epoch)", "candidate=\(vote.candidate)"] }
    if let answer = vote?.answer { words.append("answer=\(answer.text)") }
    if !barred.isEmpty { words.append("barred=" + barred.joined(separator: ",")) }
    if !sought.isEmpty { words.append("seeks=" + sought.map(\.description).joined(separator: ",")) }
    return words + reachablePeers.map { "sees=\($0.name) \($0.run) \($0.address)" }
  }

  /// nil if a part is missing or out of range.
  init?(words: [String]) {
    guard words.count <= Self.wordsMax else { return nil }
    var fields: [Substring: Substring] = [:]
    var reachablePeers: [ReachablePeer] = []
    for word in words {
      guard let equals = word.utf8.firstIndex(of: UInt8(ascii: "=")) else { return nil }
      let (key, value): (Substring, Substring) = (
        Substring(word.utf8[..<equals]), Substring(word.utf8[equals...].dropFirst())
      )
      fields[key] = value
      guard key == "sees" else { continue }
      let parts: [String] = value.parts(" ")
      guard parts.count == 3, Self.isName(parts[0]), let address = ServerAddress(parts[2]) else { return nil }
      reachablePeers.append(ReachablePeer(name: parts[0], run: parts[1], address: address))
    }
    func text(_ key: Substring) -> String? { fields[key].map { String($0) } }
    func number(_ key: Substring) -> UInt64? { fields[key].flatMap { UInt64(bounded: $0) } }
    func integer(_ key: Substring, _ range: ClosedRange<Int>) -> Int? {
      fields[key].flatMap { Int($0) }.flatMap { range.contains($0) ? $0 : nil }
    }
    guard let run = text("run"), Self.isName(run), let name = text("name"), Self.isName(name),
      let sequence = number("sequence"),
      let uptime = number("uptime"), let group = text("group"), let port = integer("port", 1...65_535),
      let sentinelPort = integer("sentinel", 0...65_535), let size = integer("size", 0...MemberNames.countMax),
      let priority = integer("priority", 0...Int.max),
      let role = text("role").flatMap({ MemberState.Role(rawValue: $0) }),
      let epoch = number("epoch"), let promise = number("promise"), let stored = number("stored"),
      let view = number("view"),
      let report = fields["report"].flatMap({ FenceAnswer(text: $0) }), text("host").map(Self.isName) ?? true
    else { return nil }
    self.init(run: run, instance: Instance(port: port), state: MemberState(name: name, report: report))
    self.sequence = sequence
    self.uptime = Int64(uptime)
    self.view = view
    self.reachablePeers = reachablePeers
    instance.group = group
    instance.host = text("host")
    instance.zone = printable((text("zone") ?? "").utf8)
    instance.sentinelPort = sentinelPort
    instance.size = size
    instance.priority = priority
    state.role = role
    state.epoch = epoch
    state.promise = promise
    state.stored = stored
    state.silence = Int64(number("silence") ?? 0)
    let flags: [String] = fields["flags"]?.parts(",") ?? []
    state.report.knowsCommit = flags.contains("committed")
    state.isLearner = flags.contains("learner")
    state.isWorking = flags.contains("working")
    state.isImpaired = flags.contains("impaired")
    state.isLeaving = flags.contains("leaving")
    state.isStopping = flags.contains("stopping")
    instance.keepsSeat = flags.contains("keeping")
    isMisplaced = flags.contains("misplaced")
    isOrphaned = flags.contains("orphaned")
    isChangingVoters = flags.contains("changing")
    instance.votes = !flags.contains("nonvoting")
    state.defect = text("defect").map { printable($0.utf8, count: 200) }
    state.refusesWrites = flags.contains("refusing")
    instance.keepsData = !flags.contains("volatile")
    instance.copiesMin = integer("copies", 1...Int.max) ?? 1
    outlook.dataBytesMax = integer("memory", 1...Int.max)
    outlook.settings = text("settings") ?? ""
    outlook.collections = text("collections")
    outlook.commands = text("commands")
    outlook.obstacles = text("obstacles")
    outlook.outsideDigest = fields["outside"].flatMap { UInt64($0) }
    isNewcomer = flags.contains("newcomer")
    outlook.hasMirror = flags.contains("mirroring")
    outlook.isTargetUnsharded = flags.contains("unsharded")
    outlook.lacksProgram = flags.contains("bare")
    outlook.exceedsLimit = flags.contains("exceeding")
    outlook.hasSavePressure = flags.contains("pressed")
    outlook.hasBackupFailure = flags.contains("backup-failing")
    outlook.caution = text("caution").map { printable($0.utf8, count: 200) }
    if let parts = fields["lockout"]?.split(separator: " ", maxSplits: 1), parts.count == 2 {
      lockout = Lockout(
        runs: Array(parts[0].parts(",").prefix(PeerTable.linksMax)), reason: printable(parts[1].utf8, count: 200))
    }
    barred = Array((fields["barred"]?.parts(",") ?? []).prefix(PeerTable.linksMax))
    sought = (fields["seeks"]?.parts(",") ?? []).prefix(Self.soughtMax).compactMap { ServerAddress($0) }
    if let epoch = number("campaign") {
      let founders: [MemberName] = MemberNames.list(text("founders") ?? "")
      guard Set(founders).count == founders.count else { return nil }
      campaign = Campaign(
        epoch: epoch, isPreparing: flags.contains("preparing"), founders: founders, winner: text("winner"))
    }
    if let epoch = number("vote"), let candidate = text("candidate") {
      vote = Vote(epoch: epoch, candidate: candidate, answer: fields["answer"].flatMap { FenceAnswer(text: $0) })
      vote?.answer?.knowsCommit = flags.contains("vote-committed")
    }
  }

  private static func isName(_ text: String) -> Bool { !text.isEmpty && MemberNames.isPlain(text) }
}

extension FenceAnswer {
  /// Unlike `reply`, this can express a node that knows no members.
  fileprivate var text: String {
    "\(position.historyEpoch) \(position.offset) \(isTrusted ? 1 : 0) \(boots) \(keys) \(lastLed ?? 0) "
      + "\(owed?.historyEpoch ?? 0) "
        + """
        \(owed?.offset ?? 0) \(cluster ?? "-") \(membership.version) \(membership.copies) \
        \(membership.names.joined(separator: ","))
        """
  }

  fileprivate init?(text: Substring) {
    let parts: [String] = text.parts(" ")
    let numbers: [UInt64] = parts.prefix(8).compactMap { UInt64(bounded: $0[...]) }
    guard parts.count >= 11, numbers.count == 8, MemberNames.isPlain(parts[8]),
      let version = QuorumMembership.Version(parts[9]),
      let copies = Int(parts[10]),
      let membership = parts.count > 11
        ? QuorumMembership(version: version, copies: copies, list: parts[11]) : QuorumMembership(names: [], copies: 0)
    else { return nil }
    self.init(
      position: QuorumPosition(historyEpoch: numbers[0], offset: Int64(numbers[1])), isTrusted: numbers[2] == 1,
      boots: numbers[3],
      membership: membership, keys: Int64(numbers[4]), lastLed: numbers[5] == 0 ? nil : numbers[5])
    if numbers[6] > 0 { owed = QuorumPosition(historyEpoch: numbers[6], offset: Int64(numbers[7])) }
    cluster = parts[8] == "-" ? nil : parts[8]
  }
}

extension UInt64 {
  /// Small enough to be raised, and to be stored as a signed number.
  fileprivate init?(bounded text: Substring) {
    guard let value = UInt64(text), value < 1 << 62 else { return nil }
    self = value
  }
}

extension Substring {
  fileprivate func parts(_ separator: Unicode.Scalar) -> [String] {
    utf8.split(separator: UInt8(ascii: separator)).map { String(Substring($0)) }
  }
}
