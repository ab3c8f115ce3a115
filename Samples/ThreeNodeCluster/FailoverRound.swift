import SampleSupport
import TernWire

/// One round of `--kill-master` or `--cut-off-master`: the master fails while the counter runs, the sentinels elect
/// another, and the old master returns as a replica. At the end, all three servers must hold the same data.
struct FailoverRound {
  enum Fault: Sendable { case kill, cutOff }

  struct Outcome: Sendable {
    /// The failed master, the one that the sentinels then named, and the final one if it is different: under load, a
    /// sentinel may consider the new master too slow and start a second failover.
    var masters: [ClusterLayout.Member]
    /// From the fault until all three sentinels named another master.
    var electionTime: Duration
    /// From the last acknowledged increment before the fault to the first one after it.
    var writesRefusedTime: Duration
    /// From the return of the old master until it was a replica in sync.
    var returnTime: Duration
    var digest: String
    var lostBefore: Int
    var lostAfter: Int
  }

  let fault: Fault
  let layout: ClusterLayout
  let processes: ClusterProcesses
  let observer: ClusterObserver
  let workload: CounterWorkload
  let console: Console
  let rate: Int
  let electionLimit: Duration
  /// The limit for each wait other than the election. It allows for a member that the user breaks meanwhile.
  let returnLimit: Duration

  func run() async throws -> Outcome {
    let clock = ContinuousClock()
    // A round that begins before the counter runs would measure nothing.
    let before = await workload.ledger
    _ = try await waitUntil("the counter to run", within: returnLimit) { () -> Attempt<Bool> in
      let ledger = await workload.ledger
      if ledger.currentTrouble == nil && ledger.acknowledged >= before.acknowledged + max(3, rate / 2) {
        return .done(true)
      }
      return .missing(
        ledger.currentTrouble?.reason ?? "\(ledger.acknowledged - before.acknowledged) increments acknowledged so far")
    }
    let whole = try await observer.waitUntilWhole(within: returnLimit)
    guard let oldMaster = whole.master?.member else { throw ClusterFailure("there is no master") }

    let outagesBefore = await workload.ledger.outages.count
    let failedAt = clock.now
    let repair: () async throws -> Void = try await inflictFault(on: oldMaster)

    let newMaster = try await waitUntil("the sentinels to agree on another master", within: electionLimit) {
      () -> Attempt<ClusterLayout.Member> in
      let snapshot = await observer.snapshot()
      guard let agreed = snapshot.agreedMaster, let member = layout.redis(at: agreed), member != oldMaster else {
        return .missing(
          "they name "
            + snapshot.sentinels.map { "\($0.status?.master.description ?? "no master") (\($0.member.name))" }.joined(
              separator: ", "))
      }
      return .done(member)
    }
    let electionTime = clock.now - failedAt
    console.event("all sentinels name \(newMaster.name) as the master, \(electionTime.seconds(2)) after the fault")

    let outage: Duration = try await waitUntil("writes to succeed again", within: returnLimit) {
      let ledger = await workload.ledger
      if let trouble = ledger.currentTrouble { return .missing(trouble.reason) }
      guard await workload.master?.port != oldMaster.port else { return .missing("the counter has not noticed") }
      // One of Redis's masters that is cut off goes on answering, so there may have been no outage.
      return .done(ledger.outages.dropFirst(outagesBefore).first?.duration ?? .zero)
    }

    let restartedAt = clock.now
    try await repair()
    try await observer.waitUntilWhole(within: returnLimit)
    let returnTime = clock.now - restartedAt
    console.event("the cluster is whole again, \(returnTime.seconds(2)) after the return of \(oldMaster.name)")

    // There are no writes while the three servers are compared. The value itself is compared with the acknowledged
    // increments.
    await workload.pause()
    defer { Task { await workload.resume() } }
    let digest = try await observer.commonDigest(within: returnLimit)
    guard await workload.readFinalValue(within: returnLimit) != nil else {
      throw ClusterFailure("the counter cannot be read from the master")
    }
    let end = try await observer.waitUntilWhole(within: returnLimit)
    var masters = [oldMaster, newMaster]
    if let last = end.master?.member, last != newMaster { masters.append(last) }
    return Outcome(
      masters: masters, electionTime: electionTime, writesRefusedTime: outage, returnTime: returnTime,
      digest: digest, lostBefore: before.lost, lostAfter: await workload.ledger.lost)
  }

  /// Returns the step that brings the master back.
  private func inflictFault(on master: ClusterLayout.Member) async throws -> () async throws -> Void {
    switch fault {
    case .kill:
      console.event("kill -9 \(await processes.pid(of: master) ?? 0)  (\(master.name), the master)")
      try await processes.killAndHoldDown(master)
      return {
        console.event("starting \(master.name) again with its old files")
        try await processes.start(master)
      }
    case .cutOff:
      console.event("cutting off \(master.name), the master, from all but the counter")
      let isolation: Isolation = try await Isolation(cuttingOff: master)
      return {
        console.event("reconnecting \(master.name)")
        try await isolation.end()
      }
    }
  }
}
