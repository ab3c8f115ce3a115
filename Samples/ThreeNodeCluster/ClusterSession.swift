import ArgumentParser
import SampleSupport
import TernWire
import UnixSignals

/// One run of the sample: start, story, end. Whatever happens in between, `run` returns with no process left.
struct ClusterSession: Sendable {
  let layout: ClusterLayout
  let consoles: ClusterConsoles
  let console: Console
  let rate: Int
  let roundCount: Int
  /// Continue until Ctrl-C after the rounds (if any) have finished.
  let stay: Bool
  let duration: Double?
  let fault: FailoverRound.Fault
  let electionLimit: Duration
  /// How long a member that the user has broken stays out.
  let downTime: Duration

  private let runsOnlyTern: Bool
  private let processes: ClusterProcesses
  private let observer: ClusterObserver
  private let workload: CounterWorkload
  private let startedAt = ContinuousClock.now

  private static let startLimit = Duration.seconds(120)
  private static let returnLimit = Duration.seconds(120)
  /// How long each server may take to save its data before `kill -9`.
  private static let stopGrace = Duration.seconds(10)
  private static let bookkeepingEvents: Set<Substring> = [
    "sentinel", "slave", "role-change", "new-epoch", "config-update-from", "selected-slave", "fence-sent",
    "fence-answer",
  ]

  init(
    layout: ClusterLayout, programs: [ClusterLayout.Member: String], consoles: ClusterConsoles, console: Console,
    rate: Int,
    roundCount: Int, stay: Bool,
    duration: Double?, fault: FailoverRound.Fault, electionLimit: Duration, downTime: Duration
  ) {
    self.layout = layout
    self.consoles = consoles
    self.console = console
    self.rate = rate
    self.roundCount = roundCount
    self.stay = stay
    self.duration = duration
    self.fault = fault
    runsOnlyTern = programs.values.allSatisfy(ClusterPrograms.isTern)
    self.electionLimit = electionLimit
    self.downTime = downTime
    processes = ClusterProcesses(layout: layout, programs: programs, consoles: consoles)
    observer = ClusterObserver(layout: layout, processes: processes)
    workload = CounterWorkload(directory: layout.sentinelDirectory, key: ClusterLayout.counterKey, rate: rate) {
      console.event("counter: \($0)")
    }
  }

  private enum End: Sendable {
    case storyOver
    case signal
    case failure(any Error)
  }

  func run() async throws {
    let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
    let (interrupts, interrupt) = AsyncStream<Void>.makeStream()
    let listener = Task { [processes] in
      var count = 0
      for await _ in signals {
        count += 1
        // A second Ctrl-C means now.
        if count > 1 { await processes.killAll() }
        interrupt.yield()
      }
    }
    defer { listener.cancel() }

    let end = await withTaskGroup(of: End.self) { group in
      group.addTask {
        do {
          try await story()
          return .storyOver
        } catch { return .failure(error) }
      }
      group.addTask {
        for await _ in interrupts { break }
        return .signal
      }
      for member in layout.members {
        group.addTask {
          var keeper = MemberKeeper(
            member: member, processes: processes, observer: observer, console: console, downTime: downTime)
          do {
            try await keeper.run()
            return .storyOver
          } catch { return .failure(error) }
        }
      }
      let first = await group.next() ?? .signal
      group.cancelAll()
      return first
    }

    let final = await workload.ledger.first == nil ? nil : workload.readFinalValue(within: .seconds(2))
    console.stopDrawing()
    console.say(["", "stopping the six processes …"])
    await processes.stopAll(grace: Self.stopGrace)
    let ledger = await workload.ledger
    if ledger.first != nil { console.say(ledger.summary(final: final)) }
    console.say(["all processes have stopped; the files are still in \(layout.directory)"])

    switch end {
    case .failure(let error): throw error
    case .signal: if roundCount > 0 && !stay { throw ExitCode(130) }
    case .storyOver: break
    }
    if ledger.lost > 0 {
      throw ClusterFailure("at least \(ledger.lost) acknowledged increments were lost")
    }
  }

  /// Runs the session next to its helper tasks (the view, the counter, the sentinels' events), and cancels them when it
  /// ends.
  private func story() async throws {
    console.event("starting \(layout.members.map(\.name).joined(separator: ", "))")
    let outputs: [FileTail] = layout.members.map { FileTail(path: layout.outputFile(of: $0)) }
    try await startMembers()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (member, output) in zip(layout.members, outputs) { group.addTask { await follow(output, of: member) } }
      for sentinel in layout.sentinels { group.addTask { await followEvents(of: sentinel) } }
      if console.isLive { group.addTask { await refreshView() } }
      let whole = try await observer.waitUntilWhole(within: Self.startLimit)
      try await showVerdict()
      console.event("the cluster is complete: the master is \(whole.master?.member.name ?? "?")")
      if !console.isLive { group.addTask { await refreshView() } }
      console.show(await view(whole).lines, important: true)

      group.addTask { try await workload.run() }
      group.addTask {
        try await rounds()
        if stay { try await Task.sleep(for: duration.map { .seconds($0) } ?? .seconds(1 << 40)) }
        throw CancellationError()
      }
      // The session's own task ends with CancellationError; the counter ends only with a real error.
      do {
        while try await group.next() != nil {}
      } catch {
        group.cancelAll()
        if !(error is CancellationError) { throw error }
      }
    }
  }

  /// Starts each member when the ones that it needs are there. A replica that finds no master waits a second before it
  /// tries again, and a sentinel asks the master for its replicas only every ten seconds.
  private func startMembers() async throws {
    for member in layout.redis {
      try await processes.start(member)
      if member.index == 0 { try await wait(atMost: .seconds(3)) { await observer.hasStarted(member) } }
    }
    try await wait(atMost: .seconds(3)) { await observer.areReplicasAttached() }
    for member in layout.sentinels { try await processes.start(member) }
  }

  /// Gives up without an error: after a run that ended during a failover, only the sentinels can settle the roles.
  private func wait(atMost limit: Duration, until condition: () async -> Bool) async throws {
    let deadline: ContinuousClock.Instant = .now + limit
    while ContinuousClock.now < deadline, await !condition() {
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  private func rounds() async throws {
    guard roundCount > 0 else { return }
    let round = FailoverRound(
      fault: fault, layout: layout, processes: processes, observer: observer, workload: workload, console: console,
      rate: rate, electionLimit: electionLimit, returnLimit: Self.returnLimit)
    for number in 1...roundCount {
      console.event("round \(number) of \(roundCount)")
      if number > 1 { try await showVerdict() }
      let outcome: FailoverRound.Outcome
      do {
        outcome = try await round.run()
      } catch is CancellationError {
        throw CancellationError()
      } catch {
        throw ClusterFailure("round \(number) of \(roundCount) failed: \(error)")
      }
      let lost = outcome.lostAfter - outcome.lostBefore
      console.event(
        "round \(number) of \(roundCount) \(lost == 0 ? "passed" : "LOST WRITES"): "
          + "\(outcome.masters.map(\.name).joined(separator: " → ")), election "
          + "\(outcome.electionTime.seconds(2)), no writes for \(outcome.writesRefusedTime.seconds(2)), old master "
          + "in sync after \(outcome.returnTime.seconds(2)), lost \(lost == 0 ? "nothing" : "at least \(lost)"), "
          + "digest \(outcome.digest)"
      )
    }
  }

  /// Tern's nodes form their quorum a moment after the sentinels have found the replicas.
  private func showVerdict() async throws {
    guard runsOnlyTern else { return }
    try await wait(atMost: .seconds(15)) { await observer.verdict()?.hasPrefix("SAFE") == true }
    if let verdict: String = await observer.verdict() { console.event("TERN DOCTOR says \(verdict)") }
  }

  private func view(_ snapshot: ClusterSnapshot) async -> ClusterView {
    ClusterView(
      layout: layout, consoles: consoles, snapshot: snapshot, ledger: await workload.ledger,
      upTime: ContinuousClock.now - startedAt, downTime: downTime,
      activity: snapshot.missing ?? "whole")
  }

  /// Every second on a terminal, one line every five elsewhere.
  private func refreshView() async {
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(console.isLive ? 1 : 5))
      if Task.isCancelled { return }
      let view = await view(observer.snapshot())
      if Task.isCancelled { return }
      if console.isLive { console.show(view.lines) } else { console.event(view.oneLine) }
    }
  }

  /// Prints the lines that an embedding program prints.
  private func follow(_ output: FileTail, of member: ClusterLayout.Member) async {
    var output: FileTail = output
    while !Task.isCancelled {
      for line in output.newLines() { console.event("\(member.name) says: \(line)") }
      try? await Task.sleep(for: .milliseconds(100))
    }
  }

  /// Leaves out a sentinel's bookkeeping, which is in its log, and would push the failover off the screen.
  private static func isWorthShowing(event: String) -> Bool {
    guard event.hasPrefix("+") || event.hasPrefix("-") else { return false }
    let name: Substring = event.dropFirst()
    let isMinorStep: Bool = name.hasPrefix("failover-state-") || name.hasPrefix("slave-reconf-")
    return !isMinorStep && !bookkeepingEvents.contains(name)
  }

  /// Prints the events that a sentinel publishes. Reconnects until the task is cancelled.
  private func followEvents(of sentinel: ClusterLayout.Member) async {
    while !Task.isCancelled {
      do {
        let connection = try await RedisConnection.connect(to: sentinel.endpoint)
        for try await message in try await connection.subscribe(patterns: ["*"])
        where Self.isWorthShowing(event: message.channel) {
          console.event("\(sentinel.name) \(message.channel) \(message.payload)")
        }
      } catch {}
      try? await Task.sleep(for: .milliseconds(300))
    }
  }
}
