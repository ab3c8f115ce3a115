import TernBackup
import TernWire

/// Nodes, their backup machines and a store in virtual time.
final class BackupWorld {
  /// The faults of the store that last for a while.
  enum Weather: CaseIterable { case fine, slow, hanging, failing, cutting }

  static let beginning: Int64 = 1_800_000_000_000

  var random: SplitMix64
  let plants: BackupPlants
  let hasQuorum: Bool
  var rules = BackupRules()
  let store = ModelStore()
  var weather = Weather.fine
  /// Until then, a machine may still wait for a call that hangs.
  private(set) var stalledUntil: Int64 = 0
  var listsLate = false
  /// The next part of a later snapshot of its timeline is stored wrongly, without an error. Not during an alarm, when
  /// that snapshot may become the only copy of some writes.
  var spoilsPart = false
  private var spoiledParts: [BackupObject] = []
  var hasSpoiledPart: Bool { !spoiledParts.isEmpty }
  /// Every segment of the log that the store has accepted, including those that were removed later.
  private var uploadedSegments: [BackupObject] = []
  var nodes: [ModelNode] = []
  /// Machines that only read. Their store is slow, but does not fail.
  var readers: [BackupCalls] = []
  private(set) var time: Int64 = 0
  private(set) var transcript: [String] = []
  /// By descending time.
  private var events: [(time: Int64, body: () -> Void)] = []

  init(seed: UInt64, plants: BackupPlants) {
    random = SplitMix64(seed: seed)
    self.plants = plants
    hasQuorum = seed.isMultiple(of: 2)
    rules.keepMilliseconds = 1000 * (chance(80) ? number(60...120) : 250)
    rules.verifyMilliseconds = chance(50) ? 5000 : 0
    rules.segmentBytes = 400
    listsLate = chance(50)
  }

  func number(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &random) }
  func chance(_ percent: Int64) -> Bool { number(1...100) <= percent }
  func newName() -> String { String(random.next(), radix: 36) }
  func note(_ text: String) { transcript.append("\(time) \(text)") }

  func after(_ milliseconds: Int64, _ body: @escaping () -> Void) {
    let due = time + milliseconds
    events.insert((due, body), at: events.firstIndex { $0.time <= due } ?? events.count)
  }

  /// Repeats `body` for as long as it returns a pause.
  func repeatedly(after pause: Int64, _ body: @escaping () -> Int64?) {
    after(pause) { [unowned self] in if let next = body() { repeatedly(after: next, body) } }
  }

  func run(for milliseconds: Int64, until isDone: () -> Bool) {
    let end = time + milliseconds
    while !isDone(), let event = events.last, event.time <= end {
      events.removeLast()
      (time, store.now) = (event.time, event.time)
      event.body()
    }
  }

  /// Time passes, and all events are postponed.
  func stall(for milliseconds: Int64) {
    time += milliseconds
    for index in events.indices { events[index].time += milliseconds }
  }

  func end() {
    for node in nodes { node.kill() }
    for calls in readers { calls.close() }
    events = []
  }

  // MARK: the driver

  func startTicking() {
    repeatedly(after: 1) { [unowned self] in
      tick()
      return 100
    }
  }

  private func tick() {
    for node in nodes {
      node.logStart = max(node.logStart, node.record.trim(logEnd: node.logEnd))
      step(node)
    }
    readers.forEach(serve)
  }

  private func step(_ node: ModelNode) {
    guard let machine = node.machine else { return }
    machine.calls.advance(to: time)
    machine.step()
    for (id, request) in machine.calls.takeRequests() {
      // A follower's probe changes nothing. It draws no random number, so that recorded seeds keep their course.
      let isProbe: Bool =
        switch request {
        case .list: !node.isLeading
        case .read(let name): name == machine.probedName
        default: false
        }
      if isProbe {
        machine.calls.answer(
          id,
          with: weather == .failing
            ? .failure(BackupError("the store fails", kind: .store)) : request.perform(on: store))
        continue
      }
      let delay: Int64 =
        switch (request, weather) {
        case (.compute, _): number(1...200)
        case (_, .slow): number(500...12_000)
        case (_, .hanging): chance(30) ? 1_000_000 : number(20_000...70_000)
        default: number(1...100)
        }
      if delay > 200 { stalledUntil = max(stalledUntil, time + min(delay, 62_000) + 5000) }
      after(number(0...delay)) { [unowned self] in
        guard node.machine === machine else { return }
        let answer = perform(request, for: node)
        after(min(delay, 3000) / 2) { [unowned self] in
          guard node.machine === machine else { return }
          machine.calls.advance(to: time)
          machine.calls.answer(id, with: answer)
          step(node)
        }
      }
    }
  }

  /// Whether `error` names a spoiled part that is the only copy of its moment. That happens if the writer is killed
  /// after a snapshot and before it uploads the log at the snapshot's offset. An error is then the right answer.
  func hasSpoiledOnlyCopy(namedBy error: BackupError) -> Bool {
    guard let part = spoiledParts.first(where: { "\(error)".contains($0.name) }) else { return false }
    return !uploadedSegments.contains { segment in
      segment.run.timeline == part.run.timeline && (segment.start..<segment.end).contains(part.start)
    }
  }

  private func perform(_ request: BackupRequest, for node: ModelNode) -> BackupRequest.Answer {
    if case .compute = request { return request.perform(on: store) }
    if let mountPoint = node.mountPoint { return request.perform(on: mountPoint) }
    let failure = BackupRequest.Answer.failure(BackupError("the store fails", kind: .store))
    if weather == .failing, chance(50) { return failure }
    store.listingDelay = listsLate ? number(0...2000) : 0
    store.cut = weather == .cutting && chance(50) ? Double(number(0...99)) / 100 : nil
    let answer = request.perform(on: store)
    switch request {
    case .write(let name, _, _):
      note("  \(node.name) writes \(name.dropFirst(23)): \(answer.map { _ in })")
      if spoilsPart, node.record.status.word == "ok", let part = BackupObject(name: name), part.kind == .part,
        store.objects[name]?.isEmpty == false,
        store.copy.catalog().timelines.contains(where: { $0.name == part.run.timeline && !$0.snapshots.isEmpty })
      {
        note("that part is spoiled")
        store.objects[name]?[0] ^= 1
        spoilsPart = false
        spoiledParts.append(part)
      }
      if case .success = answer, let segment = BackupObject(name: name), segment.isLog {
        uploadedSegments.append(segment)
      }
    case .remove(let name): note("  \(node.name) removes \(name.dropFirst(23))")
    default: break
    }
    // The call has had its effect, but its caller does not learn of it.
    return weather == .failing && chance(50) ? failure : answer
  }

  private func serve(_ calls: BackupCalls) {
    calls.advance(to: time)
    for (id, request) in calls.takeRequests() {
      let delay: Int64 = if case .read = request { number(100...4000) } else { number(1...100) }
      after(delay) { [unowned self] in
        calls.answer(id, with: request.perform(on: store))
        serve(calls)
      }
    }
  }
}
