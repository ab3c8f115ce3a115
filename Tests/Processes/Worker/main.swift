import Foundation
import Logging
import ServiceLifecycle
import Synchronization
import Tern
import TernServices
import UnixSignals

// A service that computes, blocks and traps on request, for Tests/Processes/Faults/program.py. The `TERN_` variables
// configure it. All the time, it updates one record, takes one lock, and enqueues and runs jobs.
//
//   < compute    enqueues a job that takes the lock and keeps every thread of its instance's pool busy
//   < block      runs a transaction that blocks, beside a thread that computes
//   < linger     makes this service hang in its shutdown
//   < release    ends these three
//   < trap       enqueues a job that traps
//   < dead       lists the dead letters
//
// Each event is one line of standard output. Times are nanoseconds of the machine's steady clock.

struct Total: Record {
  var id: Int
  var count: Int
}

enum Chore: Job {
  case note(String)
  case compute, trap
}

func tell(_ event: String) { FileHandle.standardOutput.write(Data("\(event)\n".utf8)) }

final class Instance: Service {
  private let node: Node
  private let services: Services
  private let totals: TernRecords<Total>
  private let chores: JobQueue<Chore>
  private let isHeld: Atomic<Bool> = Atomic(false)
  private static let lease: Duration = .seconds(5)

  init(_ node: Node, logger: Logger) {
    self.node = node
    services = Services(node.keyspace, logger: logger)
    totals = node.keyspace.records(Total.self)
    chores = services.jobs(Chore.self)
  }

  var worker: JobWorker<Chore> {
    chores.worker(lease: Self.lease) { [self] chore, _ in
      switch chore {
      case .note(let name):
        // So that some are running when their instance crashes.
        try await Task.sleep(for: .milliseconds(200))
        tell("ran \(name)")
      case .compute: try await occupyPool()
      case .trap: fatalError("this job traps on purpose")
      }
    }
  }

  func run() async {
    await withDiscardingTaskGroup { group in
      for _ in 0..<3 {
        group.addTask { await self.repeating("update", every: .milliseconds(50)) { try await self.update() } }
      }
      group.addTask {
        await self.repeating("lock", every: .milliseconds(200)) {
          try await self.holdingLock(waiting: .seconds(1)) { try await Task.sleep(for: .milliseconds(10)) }
        }
      }
      await repeating("enqueue", every: .milliseconds(300)) {
        let name: String = UUID().uuidString
        try await chores.enqueue(.note(name))
        tell("enqueued \(name)")
      }
    }
    while isHeld.load(ordering: .relaxed), !Task.isCancelled { try? await Task.sleep(for: .milliseconds(100)) }
  }

  func obey(_ order: String) {
    // The pool may be occupied, so this needs no task.
    if order == "release" { return isHeld.store(false, ordering: .relaxed) }
    if order == "linger" {
      isHeld.store(true, ordering: .relaxed)
      return tell("lingering")
    }
    Task {
      await reporting(order) {
        switch order {
        case "compute": try await chores.enqueue(.compute)
        case "trap": try await chores.enqueue(.trap)
        case "block": try await block()
        case "dead":
          for letter in try await chores.deadLetters() { tell("letter \(letter.job.map { "\($0)" } ?? "unreadable")") }
        default: tell("unknown \(order)")
        }
      }
    }
  }

  private func repeating(_ name: String, every pause: Duration, _ body: () async throws -> Void) async {
    while !Task.isShuttingDownGracefully, !Task.isCancelled {
      await reporting(name, body)
      try? await Task.sleep(for: pause)
    }
  }

  private func reporting(_ name: String, _ body: () async throws -> Void) async {
    tell("began \(name)")
    do {
      try await body()
      tell("ended \(name) ok")
    } catch {
      tell("ended \(name) \((error as? TernError)?.code.rawValue ?? "\(error)")")
    }
  }

  private func update() async throws {
    if try await totals.get(1) == nil {
      try await totals.insert(Total(id: 1, count: 1))
    } else {
      try await totals.update(1) { $0.count += 1 }
    }
  }

  private func holdingLock(waiting: Duration?, _ body: () async throws -> Void) async throws {
    let times: String = try await services.withLock("shared", lease: Self.lease, waiting: waiting) { _ in
      let began: UInt64 = DispatchTime.now().uptimeNanoseconds
      try await body()
      return "\(began) \(DispatchTime.now().uptimeNanoseconds)"
    }
    tell("held \(times)")
  }

  private func compute() { while isHeld.load(ordering: .relaxed) {} }

  private func occupyPool() async throws {
    tell("attempt")
    try await holdingLock(waiting: nil) {
      isHeld.store(true, ordering: .relaxed)
      tell("computing")
      await withDiscardingTaskGroup { group in
        for _ in 0..<4 * ProcessInfo.processInfo.activeProcessorCount { group.addTask { self.compute() } }
      }
    }
    tell("computed")
  }

  private func block() async throws {
    isHeld.store(true, ordering: .relaxed)
    Thread.detachNewThread { self.compute() }
    try await node.keyspace.transaction { db in
      tell("blocking")
      while isHeld.load(ordering: .relaxed) { Thread.sleep(forTimeInterval: 0.1) }
      try db.set("unblocked", 1)
    }
  }
}

LoggingSystem.bootstrap(StreamLogHandler.standardError)
let logger: Logger = Logger(label: "worker")
let node: Node = try Node(
  configuration: Node.Configuration(environment: ProcessInfo.processInfo.environment), logger: logger)
let instance: Instance = Instance(node, logger: logger)
Thread.detachNewThread { [instance] in
  while let order: String = readLine() { instance.obey(order) }
}
try await ServiceGroup(
  services: [node, instance.worker, instance], gracefulShutdownSignals: [.sigterm], logger: logger
).run()
