import Foundation
import Tern
import TernServices
import TestSupport
import Testing
import VirtualClock

/// The services continue with the keys that earlier versions left: Tests/Compatibility/DataFiles/services.swift wrote
/// them.
@Suite struct OlderKeysTests {
  private struct Mail: Job {
    var to: String
  }

  private struct Export: Job {
    var project: String
  }

  private static let versions: [String] = ["0161af38", "2de9dd34", "929bcfcd", "c48d2730", "ede58a99", "c7d93488"]

  private let clock: VirtualClock = VirtualClock()
  /// Keeps the files until the test has ended.
  private let folder: Shared<TemporaryDirectory?> = Shared(nil)

  /// A node with that version's keys, at the time when they were written.
  private func start(_ version: String, folder name: String = "services") throws -> (node: Node, services: Services) {
    let folder: TemporaryDirectory = try TemporaryDirectory(dataFiles: "\(version)/\(name)")
    self.folder.change { $0 = folder }
    let node: Node = try clock.startNode(.init(directory: folder.path, persistence: .appendOnly(.everySecond)))
    let services: Services = Services(node.keyspace)
    let writtenAt: Int = try #require(try node.standalone().get("written-at", as: Int.self))
    let now: Int64 = try node.standalone().read { $0.unixMilliseconds }
    clock.moveWallClock(by: .seconds(writtenAt) - .milliseconds(now))
    return (node, services)
  }

  @Test(arguments: versions) func `waiting, running, delayed and dead jobs are all there`(version: String) async throws
  {
    let (node, services) = try start(version)
    defer { node.stop() }
    let mails: JobQueue<Mail> = services.jobs(Mail.self)
    #expect(try await mails.counts() == JobCounts(waiting: 2, delayed: 1, running: 1, dead: 1))
    #expect(try await mails.deadLetters().map { $0.job?.to } == ["dead"])
    try await mails.enqueue(Mail(to: "twice"), unique: "only")
    let done: Shared<[String]> = Shared([])
    let worker: JobWorker<Mail> = mails.worker(concurrency: 1) { mail, _ in done.change { $0.append(mail.to) } }
    let task: Task<Void, any Error> = Task { try await worker.run() }
    defer { task.cancel() }
    try await clock.wait(for: "the jobs") { try await mails.counts() == JobCounts(dead: 1) }
    #expect(done.value == ["urgent", "waiting", "running", "delayed"])
  }

  /// accounts.swift ended during the slot at `written-at`.
  @Test(arguments: versions.suffix(2))
  func `a recurring task repeats its interrupted slot, and runs the missed ones`(version: String) async throws {
    let (node, services) = try start(version, folder: "accounts")
    defer { node.stop() }
    let interrupted = try #require(try await node.keyspace.get("written-at", as: Int.self))
    // The lease of the interrupted run is over.
    clock.moveWallClock(by: .seconds(20))
    let slots = Shared<[Int]>([])
    let interest = services.recurring("interest", .every(.seconds(1)), missed: .runAll) { slot, _ in
      slots.change { $0.append(Int(slot.timeIntervalSince1970) - interrupted) }
    }
    let task = Task { try await interest.run() }
    defer { task.cancel() }
    try await clock.wait(for: "the slots") { slots.value.contains(0) && slots.value.contains(6) }
    #expect(slots.value.filter { $0 <= 6 }.sorted() == Array(0...6))
  }

  /// projects.swift ran the task every two seconds, and ended after the slot at `written-at`.
  @Test func `a recurring task with a new schedule has missed only the slots of both`() async throws {
    let (node, services) = try start("ede58a99", folder: "projects")
    defer { node.stop() }
    let last = try #require(try await node.keyspace.get("written-at", as: Int.self))
    clock.moveWallClock(by: .seconds(20))
    let slots = Shared<[Int]>([])
    let report = services.recurring("report", .every(.seconds(1)), missed: .runAll) { slot, _ in
      slots.change { $0.append(Int(slot.timeIntervalSince1970) - last) }
    }
    let task = Task { try await report.run() }
    defer { task.cancel() }
    try await clock.wait(for: "the slots") { slots.value.contains(6) }
    #expect(slots.value.filter { $0 <= 6 }.sorted() == [2, 4, 6])
  }

  @Test func `a recurring task stays paused, and an aborted job does not return`() async throws {
    let (node, services) = try start("ede58a99", folder: "projects")
    defer { node.stop() }
    #expect(try await services.recurring("cleanup", .every(.seconds(1))) { _, _ in }.isPaused())
    let exports = services.jobs(Export.self)
    let done = Shared<[String]>([])
    let worker = exports.worker(concurrency: 1) { export, _ in done.change { $0.append(export.project) } }
    let task = Task { try await worker.run() }
    defer { task.cancel() }
    try await clock.wait(for: "the jobs") { try await exports.counts() == JobCounts() }
    #expect(done.value == ["waiting"])
  }

  @Test(arguments: versions) func `a lock is respected for its lease, and the next token is greater`(version: String)
    async throws
  {
    let (node, services) = try start(version)
    defer { node.stop() }
    #expect(await code { try await services.withLock("report", waiting: .seconds(15)) { _ in } } == .locked)
    let old: Int = try #require(try await node.keyspace.get("token", as: Int.self))
    #expect(try await services.withLock("report") { $0.token } > old)
  }

  @Test(arguments: versions) func `a session goes on, and a cached value lasts until its tag is invalidated`(
    version: String
  ) async throws {
    let (node, services) = try start(version)
    defer { node.stop() }
    let id: String = try #require(try await node.keyspace.get("session", as: String.self))
    #expect(try await services.sessions("web", of: String.self).use(id) == "ada")
    let prices: Cache<Int> = services.cache("prices", of: Int.self, lifetime: .seconds(60))
    #expect(try await prices.value(for: "pen", tags: ["shop"]) { 8 } == 7)
    try await prices.invalidate(tag: "shop")
    #expect(try await prices.value(for: "pen", tags: ["shop"]) { 8 } == 8)
  }
}
