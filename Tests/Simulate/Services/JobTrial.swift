import Tern
import TernServices
import TernTesting

/// Each order is written together with a job, and workers on three instances run the jobs. Instances die, answers are
/// lost, jobs fail, and one job kills every process that runs it. In the end, every order was handled once.
package struct JobTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// A worker is taken for dead before its lease has run out.
    case expiresEarly
    /// After a lost answer, a worker does not list the jobs that it knows.
    case ignoresLostAnswers
    /// The job is enqueued after the order, not with it.
    case enqueuesApart
    /// A job's writes come before its completion, not with it.
    case completesApart
  }

  private struct Instance {
    let clock: OwnClock
    var machine: WorkerMachine
    /// The running jobs, with the time when each ends.
    var tasks: [Int: (ticket: JobTicket, end: Duration, order: Int)] = [:]
  }

  private static let queue = Bytes("orders \u{0}:}{")
  private static let poison = -1
  private let plant: Plant?
  private var trial: Trial
  private var instances: [Instance] = []
  private var orders = 0
  /// For each job id, the attempts that ended because their worker was declared dead. Attempts are counted rather than
  /// workers, since a worker that was only unreachable can rejoin, get the same job, and be declared dead again.
  private var deaths: [Int: Set<Bytes>] = [:]
  private var names = 0
  private var retries = JobRetries(attempts: 8, first: .milliseconds(100), longest: .seconds(1))

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    var trial = try JobTrial(seed, plant)
    return try await trial.run()
  }

  private init(_ seed: UInt64, _ plant: Plant?) throws {
    self.plant = plant
    trial = try Trial(seed)
    for _ in 0..<3 {
      let clock = OwnClock(&trial.dice)
      instances.append(Instance(clock: clock, machine: machine()))
    }
  }

  private mutating func machine() -> WorkerMachine {
    var settings = WorkerMachine.Settings(queue: Self.queue)
    settings.room = 3
    settings.lease = .seconds(2)
    settings.retries = retries
    settings.expiryFactor = plant == .expiresEarly ? 0.2 : 1.25
    names += 1
    return WorkerMachine(settings, worker: Bytes("worker \(names)"))
  }

  private mutating func run() async throws -> [String] {
    order(Self.poison)
    while trial.continues {
      if trial.dice.chance(20) { order(orders) }
      let i = trial.dice.below(instances.count)
      // As by kill -9.
      if trial.dice.chance(1) { die(i) }
      await work(i)
      check()
      trial.wait(atMost: 100)
      check()
    }
    trial.heal()
    await finish()
    // No instance dies from now on, so a job whose delivery was lost is not returned by others.
    for _ in 0..<40 { order(orders) }
    await finish()
    if trial.violations.isEmpty { try conclude() }
    return trial.violations
  }

  /// Works until the queue is empty.
  private mutating func finish() async {
    for _ in 0..<3_000 {
      if !trial.violations.isEmpty || isDone() { return }
      for i in instances.indices { await work(i) }
      check()
      trial.cluster.advance(by: .milliseconds(30))
    }
    trial.expect(false, "the queue does not get empty")
  }

  private mutating func order(_ number: Int) {
    orders += 1
    let (queue, plant) = (Self.queue, plant)
    func enqueue(_ db: borrowing Writer) throws { _ = try AddJob(queue: queue, job: Bytes(number)).run(db) }
    _ = trial.attempt { db in
      try db.sadd("orders", members: [number])
      if plant != .enqueuesApart { try enqueue(db) }
    }
    // A process can die between the two.
    if plant == .enqueuesApart, !trial.dice.chance(5) { _ = trial.attempt { db in try enqueue(db) } }
  }

  private mutating func die(_ i: Int) {
    instances[i].machine = machine()
    instances[i].tasks = [:]
  }

  private mutating func work(_ i: Int) async {
    let now = instances[i].clock.time(trial.cluster)
    if instances[i].machine.isLost(at: now) { return die(i) }
    for (id, task) in instances[i].tasks.sorted(by: { $0.key < $1.key }) where now >= task.end {
      end(i, id, task.ticket, task.order)
    }
    let sent = instances[i].clock.time(trial.cluster)
    // Only workers die here, and no nodes. `CrashTrial` has the lock of suspects.
    let turn: SuspectPermit = instances[i].machine.permit
    if !turn.isIdle, !turn.needsLock(at: sent) { instances[i].machine.permit.lockEnded(at: sent) }
    if instances[i].machine.seeksPermit(at: sent) { instances[i].machine.permit.lockTaken(.expendable, at: sent) }
    guard !instances[i].machine.isLost(at: sent),
      let request = instances[i].machine.request(at: sent, mayHaveJobs: true)
    else { return }
    for other in request.abandoned { noteJobs(of: other.name) }
    var (answer, isUnknown) = await trial.send(request, from: i)
    // The connection to the leader broke before the answer arrived.
    if trial.dice.chance(10) { (answer, isUnknown) = (nil, true) }
    let answered = instances[i].clock.time(trial.cluster)
    guard let answer else {
      instances[i].machine.failed(isOutcomeUnknown: isUnknown && plant != .ignoresLostAnswers)
      return
    }
    guard let jobs = instances[i].machine.answered(answer, to: request, sentAt: sent, at: answered) else {
      return die(i)
    }
    for job in jobs {
      guard let order = job.payload.as(Int.self) else { continue }
      let ticket = JobTicket(queue: Self.queue, id: job.id, attempt: job.attempt, worker: instances[i].machine.worker)
      instances[i].tasks[job.id] = (ticket, answered + .milliseconds(trial.dice.below(600)), order)
    }
    if instances[i].tasks.values.contains(where: { $0.order == Self.poison }) { die(i) }
  }

  private mutating func noteJobs(of worker: Bytes) {
    let key: Bytes = JobKeys(Self.queue).running(worker)
    for instance in trial.cluster.instances {
      for (id, attempt) in (try? instance.readLocally { try $0.hgetall(key) }) ?? [:] {
        deaths[id.as(Int.self) ?? 0, default: []].insert(attempt)
      }
    }
  }

  private mutating func end(_ i: Int, _ id: Int, _ ticket: JobTicket, _ order: Int) {
    instances[i].tasks[id] = nil
    var ending = JobResult.Ending.done
    if trial.dice.chance(10), ticket.attempt < 3 {
      ending = .failed
    } else {
      let plant = plant
      if plant == .completesApart {
        _ = trial.attempt { db in try db.hincrby("handled", field: order, increment: 1) }
        // A process can die between the two.
        if trial.dice.chance(5) { return die(i) }
      }
      let outcome = trial.attempt { db in
        try db.complete(ticket)
        if plant != .completesApart { try db.hincrby("handled", field: order, increment: 1) }
        return true
      }
      // Only the queue knows whether it was completed.
      if outcome.value == nil { ending = .returned }
    }
    let pause = ending == .failed ? retries.pause(after: ticket.attempt, of: id) : 0
    instances[i].machine.ended(
      JobResult(id: id, attempt: ticket.attempt, ending: ending, pause: pause), as: ticket.worker)
  }

  /// No job may run on two instances at once.
  private mutating func check() {
    var running: [Int: Int] = [:]
    for (i, instance) in instances.enumerated() where !instance.machine.isLost(at: instance.clock.time(trial.cluster)) {
      for id in instance.tasks.keys {
        if let other = running[id] { trial.expect(false, "job \(id) runs on instances \(other) and \(i)") }
        running[id] = i
      }
    }
  }

  private func isDone() -> Bool {
    let queue = Self.queue
    // Fails for a moment if a node whose disk was full becomes the leader.
    guard let counts = trial.attempt({ db in try CountJobs(queue: queue).run(db) }).value else { return false }
    return counts.waiting + counts.delayed + counts.running == 0
  }

  private mutating func conclude() throws {
    let queue = Self.queue
    let (orders, handled, dead) = try trial.cluster.writeUncommitted { db in
      (
        Set(try db.smembers("orders").compactMap { $0.as(Int.self) }),
        Dictionary(
          uniqueKeysWithValues: try db.hgetall("handled").map { ($0.key.as(Int.self) ?? 0, $0.value.as(Int.self) ?? 0) }
        ),
        try ListDeadJobs(queue: queue, count: 1000).run(db)
      )
    }
    // A suspect's process can die for another reason.
    let unlucky = dead.filter { deaths[$0.id, default: []].count >= 2 }.compactMap { $0.job.as(Int.self) }
    let excused = Set(unlucky + [Self.poison])
    let missing = orders.symmetricDifference(handled.keys).subtracting(excused)
    trial.expect(missing.isEmpty, "not handled, or never ordered: \(missing.sorted())")
    trial.expect(
      handled.values.allSatisfy { $0 == 1 }, "handled more than once: \(handled.filter { $0.value > 1 }.keys.sorted())")
    let poisons = dead.filter { $0.job == Bytes(Self.poison) }
    let wronged = dead.filter { !excused.contains($0.job.as(Int.self) ?? 0) }
    trial.expect(wronged.isEmpty, "a job was given up that did nothing wrong: \(wronged)")
    trial.expect(
      poisons.count == (orders.contains(Self.poison) ? 1 : 0), "the job that kills its process is not a dead letter")
    trial.expect(poisons.allSatisfy { $0.attempts == 2 }, "attempts of the job that kills its process: \(poisons)")
  }
}
