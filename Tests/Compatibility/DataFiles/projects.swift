// Leaves records with ids of two fields, and a paused queue, on the Redis Cluster at the given address: see make.sh.
// Without an address, it leaves them in the current folder, with unfinished imports, an aborted job and recurring
// tasks, and ends as a crash does.
import Foundation
import Tern
import TernServices

struct Star: Record {
  var member: Int, project: String, page: URL
  var id: PairID<Int, String> { PairID(member, project) }
  static let indexes = [index(\.project), unique(\.page)]
}

struct Vote: Record {
  var id: PairID<PairID<Int, String>, Int>
}

struct Note: Record {
  var id: Int, text: String
}

struct Label: Record {
  var id: Int, text: String
}

struct Build: Job {
  var project: String
}

struct Export: Job {
  var project: String
}

struct Interruption: Error {}

func fill(_ store: any KeyspaceLeading) async throws {
  let stars: RecordCollection<Star> = store.collection(Star.self)
  // The first name has all characters that a key escapes, and the second is decomposed.
  for (member, project) in ["a,{b}~", "e\u{301}", "tern"].enumerated() {
    guard let page = URL(string: "https://example.com/\(member)") else { throw Interruption() }
    try await stars.insert(Star(member: member, project: project, page: page))
  }
  try await store.collection(Vote.self).insert(Vote(id: PairID(PairID(2, "tern"), 7)))
  let page: RecordPage<Star> = try await stars.where(.all).page(1, .leader)
  try await store.set("cursor:star", page.next?.description ?? "")

  let builds: JobQueue<Build> = Services(store).jobs(Build.self)
  try await builds.pause()
  try await builds.enqueue(Build(project: "tern"))
}

/// Both stop after their first batch. The command is that of `tern-server --import`.
func beginImports(_ node: Node) async throws {
  let lines = AsyncStream<String> { stream in
    for number in 1...257 { stream.yield(#"{"text":"note \#(number)"}"#) }
    stream.finish()
  }
  let notes: RecordCollection<Note> = node.collection(Note.self)
  _ = try? await notes.importJSONLines(lines, migration: "notes", progress: { _ in throw Interruption() })
  _ = node.collection(Label.self)
  _ = try node.command("RECORDS", "IMPORT", "label", "abc", "AFTER", 0, "0", "f1", "ROWS", 1, #"{"text":"first"}"#)
}

/// Leaves an aborted job whose handler never returns, and a second job that waits for the worker's only slot.
func abortRunningJob(_ services: Services) async throws {
  let exports: JobQueue<Export> = services.jobs(Export.self)
  let id: Int = try await exports.enqueue(Export(project: "aborted"))
  try await exports.enqueue(Export(project: "waiting"))
  let worker: JobWorker<Export> = exports.worker(concurrency: 1) { _, _ in
    await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
  }
  Task { try await worker.run() }
  while try await exports.counts().running == 0 { try await Task.sleep(for: .milliseconds(10)) }
  _ = try await exports.abort(id)
}

if let address: String = CommandLine.arguments.dropFirst().first {
  try await fill(try await RedisClusterKeyspace([address]))
} else {
  let node = try Node(configuration: .init(directory: ".", persistence: .appendOnly(.always)))
  let services = Services(node)
  try node.start()
  try await fill(node.leader)
  try await beginImports(node)
  try await abortRunningJob(services)
  try await services.recurring("cleanup", .every(.seconds(1))) { _, _ in }.pause()
  // By its first slot, the task has stored its schedule.
  let report: RecurringTask = services.recurring("report", .every(.seconds(2)), missed: .runAll) { slot, _ in
    try node.set("written-at", Int(slot.timeIntervalSince1970))
  }
  Task { try await report.run() }
  while try !node.exists("written-at") { try await Task.sleep(for: .milliseconds(10)) }
  try await Task.sleep(for: .milliseconds(500))
  _exit(0)
}
