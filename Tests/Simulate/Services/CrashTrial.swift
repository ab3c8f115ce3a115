import Tern
import TernServices
import TernTesting

/// Three instances work on two queues, in which some jobs kill the process together with its node. No two instances may
/// be down at once, and no two suspects may run at once. In the end, those jobs are dead letters after two attempts,
/// and all others are done.
package struct CrashTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// A suspect runs on an instance that the cluster needs.
    case risksMajority
    /// Each queue has its own lock of suspects.
    case locksEachQueue
    /// A queue goes on at once after a crash.
    case ignoresSilentWorkers
  }

  private struct Worker {
    let instance: Int
    let queue: Bytes
    var machine: WorkerMachine
    var lockWatch: LeaseTimer = LeaseTimer()
    var tasks: [(job: JobDelivery, end: Duration)] = []

    init(instance: Int, queue: Bytes, at now: Duration) {
      self.instance = instance
      self.queue = queue
      var settings = WorkerMachine.Settings(queue: queue)
      settings.room = 4
      settings.lease = CrashTrial.lease
      machine = WorkerMachine(settings, worker: Bytes("\(instance) \(queue) \(now)"))
    }
  }

  private static let queues: [Bytes] = ["mails", "{shop}reports"]
  private static let lease: Duration = .seconds(15)
  private static let poison: Bytes = "poison"
  private let plant: Plant?
  private var trial: Trial
  private var workers: [Worker] = []
  /// The instance that is down, and the time of its restart.
  private var outage: (instance: Int, end: Duration)?
  private var innocentsLeft: Int = 0
  private var now: Duration { trial.cluster.elapsed }

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    var trial: CrashTrial = try CrashTrial(seed, plant)
    return try await trial.run()
  }

  private init(_ seed: UInt64, _ plant: Plant?) throws {
    self.plant = plant
    trial = try Trial(seed, for: .zero)
    trial.heal()
    trial.cluster.commandLimit = .seconds(2)
    for instance in 0..<3 {
      for queue in Self.queues { workers.append(Worker(instance: instance, queue: queue, at: now)) }
    }
  }

  private mutating func run() async throws -> [String] {
    let first: Int = trial.dice.below(3)
    for queue in Self.queues {
      for _ in 0...trial.dice.below(3) { try await add("innocent", to: queue) }
      try await add(Self.poison, to: queue)
    }
    for i in workers.indices where workers[i].instance == first { try await work(i) }
    try await play(until: now + .seconds(3))
    try await add(Self.poison, to: Self.queues[0])
    let end: Duration = now + .seconds(300)
    while trial.violations.isEmpty, now < end, innocentsLeft > 0 || deadLetters().count < 3 {
      try await play(until: now + .seconds(5))
    }
    guard trial.violations.isEmpty else { return trial.violations }
    let dead: [String] = deadLetters().map { "\($0.job) \($0.attempts)" }
    let left: Int = innocentsLeft
    trial.expect(
      dead == Array(repeating: "poison 2", count: 3) && left == 0, "\(left) jobs are not done; dead letters: \(dead)")
    return trial.violations
  }

  private mutating func add(_ job: Bytes, to queue: Bytes) async throws {
    if job != Self.poison { innocentsLeft += 1 }
    _ = try await trial.cluster.keyspace.with(timeLimit: .seconds(10)).run(AddJob(queue: queue, job: job))
  }

  private func deadLetters() -> [ListDeadJobs.Entry] {
    Self.queues.flatMap { queue in trial.attempt { try ListDeadJobs(queue: queue, count: 10).run($0) }.value ?? [] }
  }

  private mutating func play(until end: Duration) async throws {
    while trial.violations.isEmpty, now < end {
      if let (instance, restart) = outage, now >= restart {
        try trial.cluster.restart(trial.cluster.instances[instance].name)
        outage = nil
      }
      for i in workers.indices where workers[i].instance != outage?.instance { try await work(i) }
      let suspects: Int = workers.flatMap(\.tasks).count { $0.job.isSuspect == true }
      trial.expect(suspects <= 1, "\(suspects) suspects run at once")
      trial.wait(atMost: 600)
    }
  }

  private mutating func work(_ i: Int) async throws {
    let start: Duration = now
    let ended: [JobDelivery] = workers[i].tasks.filter { $0.end <= start }.map(\.job)
    if let job: JobDelivery = ended.first(where: { $0.payload == Self.poison }) {
      return try crash(workers[i].instance, by: job)
    }
    workers[i].tasks.removeAll { $0.end <= start }
    let name: Bytes = workers[i].machine.worker
    for job in ended { workers[i].machine.ended(JobResult(id: job.id, attempt: job.attempt, ending: .done), as: name) }
    innocentsLeft -= ended.count

    let keys = JobKeys(workers[i].queue)
    let instance: SimulatedInstance = trial.cluster.instances[workers[i].instance]
    guard
      let sight = try? instance.readLocally({
        try QueueStatus(keys, withWorkers: plant != .ignoresSilentWorkers, in: $0)
      })
    else { return }
    let own: Expendability = instance.keyspace.instance?.expendability ?? .needed
    // The first crashes are over by then, so that this mistake shows with a suspect.
    let expendability: Expendability =
      plant == .risksMajority && !deadLetters().isEmpty ? .expendable : own
    workers[i].machine.observe(sight, expendability)
    await tendTurn(i, expendability)

    let sent: Duration = now
    guard let request: SyncJobs = workers[i].machine.request(at: sent, mayHaveJobs: sight.hasJobs) else { return }
    let (answer, isUnknown) = await trial.send(request, from: workers[i].instance)
    guard let answer, request.takesSuspect != true || trial.dice.chance(70) else {
      return workers[i].machine.failed(isOutcomeUnknown: isUnknown || answer != nil)
    }
    let answered: Duration = now
    for job in workers[i].machine.answered(answer, to: request, sentAt: sent, at: answered) ?? [] {
      workers[i].tasks.append((job, answered + .milliseconds(job.payload == Self.poison ? 100 : 1000)))
    }
  }

  /// No suspect runs long enough to need a renewal of the lock.
  private mutating func tendTurn(_ i: Int, _ expendability: Expendability) async {
    var worker: Worker = workers[i]
    defer { workers[i] = worker }
    let lock: Bytes = plant == .locksEachQueue ? worker.queue : SuspectPermit.lock
    if !worker.machine.permit.isIdle, !worker.machine.permit.needsLock(at: now) {
      _ = await trial.send(FreeLock(lock: lock, owner: worker.machine.worker), from: worker.instance)
      worker.machine.permit.lockEnded(at: now)
    }
    guard worker.machine.seeksPermit(at: now) else { return }
    var request = TakeLock(lock: lock, owner: worker.machine.worker, lease: Int(Self.lease / .milliseconds(1)))
    var state: LockState? = await trial.send(request, from: worker.instance).value
    if let mark: LeaseMark = state?.mark, worker.lockWatch.isAbandoned(lock, mark, lease: Self.lease, at: now) {
      request.abandoned = mark
      state = await trial.send(request, from: worker.instance).value
    }
    if state?.isYours == true {
      worker.machine.permit.lockTaken(expendability, at: now)
    } else {
      worker.machine.permit.lockEnded(at: now)
    }
  }

  private mutating func crash(_ instance: Int, by job: JobDelivery) throws {
    trial.expect(outage == nil, "job \(job.id) takes the majority, in attempt \(job.attempt)")
    try trial.cluster.crash(trial.cluster.instances[instance].name)
    // After a suspect, the instance may stay away for longer than its lock lasts.
    outage = (instance, now + .seconds(job.isSuspect == true ? 10 + trial.dice.below(35) : 6))
    for i in workers.indices where workers[i].instance == instance {
      workers[i] = Worker(instance: instance, queue: workers[i].queue, at: now)
    }
  }
}
