import Foundation
import Logging
import ServiceLifecycle
import Tern
import TernServices
import UnixSignals

// Three instances of a program share their work: a task that one of them runs every second, a lookout that only one
// keeps, and a number that only one may change at a time.
//
//   TERN_PORT=7001 TERN_DIRECTORY=data/1 TERN_CLUSTER_JOIN=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 Trio
//
// redis-cli shows what they did: LRANGE ticks 0 -1, LRANGE lookouts 0 -1, MGET number steps.

/// Records a tick and completes its job, in one transaction.
struct Tick: CustomCommand {
  var second: Int
  var job: JobTicket

  func run(_ db: borrowing Writer) throws -> Int {
    try db.complete(job)
    return try db.rpush("ticks", elements: [second])
  }
}

/// Records the token of the current lookout. A former lookout that has not noticed its successor is refused.
struct Look: CustomCommand {
  var fence: Fence

  func run(_ db: borrowing Writer) throws -> Int {
    try db.require(fence)
    return try db.rpush("lookouts", elements: [fence.token])
  }
}

/// Writes a number that was computed from the previous one. The lock prevents other changes in between.
struct Count: CustomCommand {
  var number: Int
  var fence: Fence

  func run(_ db: borrowing Writer) throws -> Int {
    try db.require(fence)
    try db.set("number", number)
    return try db.increment("steps")
  }
}

struct Counting: Service {
  let store: TernKeyspace
  let services: Services

  func run() async throws {
    await cancelWhenGracefulShutdown {
      while !Task.isCancelled {
        try? await services.withLock("number") { fence in
          let number = try await store.get("number", as: Int.self) ?? 0
          try await store.run(Count(number: number + 1, fence: fence))
        }
        try? await Task.sleep(for: .milliseconds(50))
      }
    }
  }
}

let logger = Logger(label: "trio")

do {
  let configuration = try Node.Configuration(environment: ProcessInfo.processInfo.environment)
  let node = try Node(configuration: configuration, logger: logger)
  let store = node.keyspace
  let services = Services(store, logger: logger)
  store.register(Tick.self, Look.self, Count.self)

  let ticks = try services.recurring("tick", .cron("* * * * * *"), missed: .runAll) { second, job in
    try await store.run(Tick(second: Int(second.timeIntervalSince1970), job: job.ticket))
  }

  let lookout = services.leading("lookout") { fence in
    while true {
      try await store.run(Look(fence: fence))
      try await Task.sleep(for: .milliseconds(200))
    }
  }

  let counting = Counting(store: store, services: services)
  let group = ServiceGroup(
    services: [node, ticks, lookout, counting], gracefulShutdownSignals: [.sigint, .sigterm], logger: logger)
  try await group.run()
} catch {
  // An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
