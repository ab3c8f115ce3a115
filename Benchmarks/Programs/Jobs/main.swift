import Foundation
import Synchronization
import Tern
import TernServices

// Measures jobs and locks per second, in this process. Benchmarks/Scripts/jobs.py compares the jobs with a job queue on
// redis-server.
//
//   tern-jobs [jobs] [waiting]      runs 100000 jobs by default, while `waiting` others stay in the queue
//                                   (by default none)
//   tern-jobs --cluster host:port [commands] [tasks]      measures the client of a cluster instead
//   tern-jobs --records host:port                         serves Benchmarks/Scripts/shards.py

struct Work: Job {
  var number: Int
}

/// Enqueues jobs with a low priority, which stay in the queue while the others run.
struct Rest: CustomCommand {
  var first: Int
  var count: Int
  func run(_ db: borrowing Writer) throws -> Int {
    for number in first..<first + count { try db.enqueue(Work(number: number), priority: -1) }
    return count
  }
}

if CommandLine.arguments.dropFirst().first == "--cluster" {
  try await ClusterClient.measure(Array(CommandLine.arguments.dropFirst(2)))
  exit(0)
}

if CommandLine.arguments.dropFirst().first == "--records" {
  try await ClusterRecords.serve(CommandLine.arguments.last ?? "")
  exit(0)
}

let count = CommandLine.arguments.count > 1 ? Int(CommandLine.arguments[1]) ?? 100_000 : 100_000
let waiting = CommandLine.arguments.count > 2 ? Int(CommandLine.arguments[2]) ?? 0 : 0
let directory = FileManager.default.temporaryDirectory.appendingPathComponent("tern-jobs-\(getpid())").path
let node = try Node(configuration: .init(directory: directory, persistence: .appendOnly(.everySecond)))
try node.start()
let store = node.keyspace
store.register(Rest.self)
let services = Services(store)
let jobs = services.jobs(Work.self)
let clock = ContinuousClock()

func report(_ name: String, _ count: Int, _ time: Duration) {
  print("\(name) \(Int(Double(count) / (time / .seconds(1))))")
}

for first in stride(from: 0, to: waiting, by: 1000) {
  try await store.run(Rest(first: first, count: min(1000, waiting - first)))
}

let enqueuing = try await clock.measure {
  try await withThrowingTaskGroup(of: Void.self) { group in
    for part in 0..<16 {
      group.addTask {
        for number in stride(from: part, to: count, by: 16) { try await jobs.enqueue(Work(number: number)) }
      }
    }
    try await group.waitForAll()
  }
}
report("enqueued", count, enqueuing)

let done = Atomic(0)
let worker = jobs.worker(concurrency: 64) { _, _ in done.add(1, ordering: .relaxed) }
let working = try await clock.measure {
  let task = Task { try await worker.run() }
  while done.load(ordering: .relaxed) < count { try await Task.sleep(for: .milliseconds(1)) }
  task.cancel()
  try await task.value
}
report("worked", count, working)
report("both", count, enqueuing + working)

let locking = try await clock.measure {
  for _ in 0..<count / 10 { try await services.withLock("lock") { _ in } }
}
report("locked", count / 10, locking)

let data = try node.standalone()
let plain = try clock.measure {
  for _ in 0..<count {
    try data.write { db in
      _ = try db.run(TakeLock(lock: "plain", owner: "a", lease: 1000))
    }
    try data.write { db in
      _ = try db.run(FreeLock(lock: "plain", owner: "a"))
    }
  }
}
report("transactions", count, plain)
node.stop()
try FileManager.default.removeItem(atPath: directory)
