import Tern
import TernEngine
import TernServices
import TernSharding
import TernTesting
import Testing

/// The services' scripts do what their commands do. Two simulated nodes get the same random calls at the same virtual
/// times.
@Suite struct ServiceScriptTests {
  private let native = SimulatedCluster(seed: 1, clients: 0)
  private let scripted = SimulatedCluster(seed: 1, clients: 0)

  @discardableResult
  private func both<Command: ScriptedCommand>(_ command: Command) throws -> Command.Output
  where Command.Output: Equatable {
    let call = command.scriptCall
    let expected = try native.writeUncommitted { try $0.run(command) }
    let reply = try scripted.writeUncommitted {
      try $0.eval(Bytes(call.script.source), keys: call.keys.map(Bytes.init), args: call.arguments.map(Bytes.init))
    }
    try #require(command.output(of: reply) == expected, "\(command)")
    try #require(try contents(of: scripted) == contents(of: native), "\(command)")
    return expected
  }

  private func contents(of node: SimulatedCluster) throws -> [Bytes: [Reply]] {
    try node.readAndWait { db in
      var contents: [Bytes: [Reply]] = [:]
      for key in try db.keys(pattern: "*") {
        let isHash = try db.command("TYPE", key).string == "hash"
        let fields = isHash ? try db.hgetall(key).map { "\($0) \($1)" }.sorted() : []
        contents[key] = [
          isHash ? .bytes(Bytes("\(fields)")) : try db.command("DUMP", key), try db.command("PEXPIRETIME", key),
        ]
      }
      return contents
    }
  }

  private func advance(_ milliseconds: Int) {
    for node in [native, scripted] { node.advance(by: .milliseconds(milliseconds)) }
  }

  @Test(arguments: ["mails", "schedule:report", "{t}mails", String(Partition("pen")["mails"])])
  func `jobs`(name: String) throws {
    var random = SplitMix64(seed: UInt64(name.utf8.count))
    func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    let queue = Bytes(name)
    var ids = [0]
    var held: [Bytes: [JobDelivery]] = [:]
    var others: [OtherWorker] = []
    for _ in 0..<500 {
      advance(pick(3) * 100)
      let (worker, id) = (["a", "b c", "d:%"][pick(3)] as Bytes, ids.suffix(12).randomElement(using: &random) ?? 0)
      switch pick(12) {
      case 0...3:
        let unique: Bytes? = pick(3) == 0 ? Bytes("u \(pick(3))") : nil
        ids.append(
          try both(
            AddJob(queue: queue, job: Bytes([0, 255]), delay: pick(2) * 300, priority: pick(3) - 1, unique: unique)))
      case 4...7:
        var sync = SyncJobs(queue: queue, worker: worker, lease: 1000)
        sync.joins = pick(4) > 0
        sync.wanted = pick(4)
        sync.limit = pick(4) == 0 ? 3 : nil
        sync.known = pick(5) == 0 ? [id] : nil
        sync.asksForWorkers = pick(2) == 0
        sync.abandoned = pick(3) == 0 ? others.filter { $0.name != worker } : []
        // The script has another jitter.
        sync.retries = JobRetries(attempts: 3, first: .zero)
        sync.results = (held[worker] ?? []).filter { _ in pick(2) == 0 }.map { job in
          var result = JobResult(
            id: job.id, attempt: job.attempt, ending: [.done, .failed, .dead, .returned][pick(4)], pause: 200,
            error: pick(2) == 0 ? nil : "no")
          result.isUnreadable = pick(3) == 0
          return result
        }
        sync.takesSuspect = [nil, false, false, true][pick(4)]
        sync.leaves = pick(20) == 0
        let answer = try both(sync)
        held[worker] = ((held[worker] ?? []) + answer.jobs).suffix(8)
        if sync.asksForWorkers { others = answer.workers }
      case 8:
        try both(ReportJob(job: JobTicket(queue: queue, id: id, attempt: 1, worker: worker), progress: "half"))
        try both(FindJob(queue: queue, id: id))
      case 9:
        try both(CancelJob(queue: queue, id: id))
        try both(AbortJob(queue: queue, id: pick(2) == 0 ? id : held[worker]?.last?.id ?? id))
      case 10:
        try both(ReviveJob(queue: queue, id: try both(ListDeadJobs(queue: queue, count: pick(3))).last?.id ?? id))
      default:
        try both(CountJobs(queue: queue))
        if pick(5) == 0 { try both(PauseJobs(queue: queue)) } else { try both(ResumeJobs(queue: queue)) }
        try both(FindPause(queue: queue))
      }
    }
  }

  @Test(arguments: [0, 1000, 11_000, 601_000])
  func `a suspect that keeps dying`(milliseconds: Int) throws {
    try both(AddJob(queue: "mails", job: "mail"))
    var abandoned: [OtherWorker] = []
    for run in 0..<12 {
      var sync = SyncJobs(queue: "mails", worker: Bytes(run), lease: 1000)
      sync.joins = true
      sync.wanted = 1
      sync.asksForWorkers = true
      sync.abandoned = abandoned
      sync.retries = JobRetries(first: .zero)
      sync.takesSuspect = run > 0
      try both(sync)
      for cluster in [native, scripted] {
        for name in cluster.nodeNames { try cluster.moveClock(of: name, by: .milliseconds(milliseconds)) }
      }
      sync.wanted = 0
      try both(sync)
      sync.worker = "observer"
      sync.takesSuspect = false
      abandoned = try both(sync).workers
    }
    #expect(try both(CountJobs(queue: "mails")) == JobCounts(dead: 1))
  }

  @Test func `the wait for a lost delivery does not count as a suspect's run time`() throws {
    try both(AddJob(queue: "mails", job: "mail"))
    var observer = SyncJobs(queue: "mails", worker: "observer", lease: 1000)
    observer.joins = true
    observer.asksForWorkers = true
    observer.takesSuspect = false
    for run in 0..<2 {
      var sync = SyncJobs(queue: "mails", worker: Bytes(run), lease: 1000)
      sync.joins = true
      sync.wanted = 1
      sync.takesSuspect = run > 0
      try both(sync)
      for cluster in [native, scripted] {
        for name in cluster.nodeNames { try cluster.moveClock(of: name, by: .seconds(1)) }
      }
      sync.known = []
      sync.asksForWorkers = true
      #expect(try both(sync).jobs.count == 1)
      var heir = observer
      heir.abandoned = try both(observer).workers
      try both(heir)
    }
    #expect(try both(CountJobs(queue: "mails")) == JobCounts(dead: 1))
  }

  @Test func `locks and rate limits`() throws {
    var random = SplitMix64(seed: 1)
    func pick(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    var mark: LeaseMark?
    for _ in 0..<400 {
      advance([0, 0, 10, 300][pick(4)])
      let (lock, owner) = (["report", "{t}cart"][pick(2)] as Bytes, ["a", "b c"][pick(2)] as Bytes)
      switch pick(6) {
      case 0: mark = try both(TakeLock(lock: lock, owner: owner, lease: 500, abandoned: pick(2) == 0 ? mark : nil)).mark
      case 1: try both(KeepLock(lock: lock, owner: owner))
      case 2: try both(FreeLock(lock: lock, owner: owner))
      case 3:
        try both(
          TakeRate(limiter: "bucket", client: owner, rule: .tokenBucket(7, refilledIn: .seconds(9)), cost: pick(4)))
      default:
        try both(TakeRate(limiter: "window", client: owner, rule: .slidingWindow(5, per: .seconds(2)), cost: pick(4)))
      }
    }
  }
}
