import Foundation
import Synchronization
import Tern
import TestSupport
import Testing

@Suite struct BackupTests {
  private func started(_ directory: TemporaryDirectory? = nil, _ edit: (inout Node.Configuration) -> Void) throws
    -> Node
  {
    var configuration: Node.Configuration = Node.Configuration(directory: directory?.path)
    edit(&configuration)
    let node: Node = try Node(configuration: configuration)
    try node.start()
    return node
  }

  private func restored(_ key: String, from location: BackupLocation, at moment: Date? = nil) throws -> String? {
    let node: Node = try started { $0.restore = .init(from: location, at: moment) }
    defer { node.stop() }
    return try node.standalone().get(key, as: String.self)
  }

  private func info(_ node: Node) throws -> String {
    try node.standalone().command("INFO", "persistence").as(String.self) ?? ""
  }

  private func awaitBackup(_ node: Node) async throws {
    try await waitUntil("a verified backup") { try node.figures["tern.backup.verified_age.seconds"] != nil }
  }

  @Test func `a backup continues over restarts, and gives the state before a FLUSHALL`() async throws {
    let (directory, backups): (TemporaryDirectory, TemporaryDirectory) = (
      try TemporaryDirectory(), try TemporaryDirectory()
    )
    let location: BackupLocation = .folder(backups.file("new"))
    var moments: [Date] = []
    for round in 0..<3 {
      let node: Node = try started(directory) { $0.backup = .init(to: location, restoresWhenEmpty: true) }
      try await awaitBackup(node)
      if round == 2 {
        _ = try node.standalone().command("FLUSHALL")
      } else {
        try node.standalone().set("key", "round \(round)")
      }
      try await Task.sleep(for: .milliseconds(3))
      moments.append(Date())
      node.stop()
    }
    #expect(try moments.map { try restored("key", from: location, at: $0) } == ["round 0", "round 1", nil])
    #expect(try await location.periods().count == 1)
    #expect(#expect(throws: TernError.self) { try restored("key", from: location, at: .distantPast) }?.code == .storage)
  }

  /// Runs a node that writes `value`, until its backup has that.
  private func write(_ value: String, in directory: TemporaryDirectory, backingUpTo backup: String) async throws {
    let node: Node = try started(directory) { $0.backup = .init(to: .folder(backup)) }
    defer { node.stop() }
    try await awaitBackup(node)
    try await node.keyspace.set("key", value)
  }

  @Test func `a node without its files does not start empty if its backup is gone, too`() async throws {
    let (directory, volume) = (try TemporaryDirectory(), try TemporaryDirectory())
    let (backup, unmounted) = (volume.file("backup"), volume.file("unmounted"))
    try await write("kept", in: directory, backingUpTo: backup)
    try FileManager.default.moveItem(atPath: backup, toPath: unmounted)
    for name in try directory.names() where !name.hasPrefix(".") {
      try FileManager.default.removeItem(atPath: directory.file(name))
    }
    let error = #expect(throws: TernError.self) { try started(directory) { $0.backup = .init(to: .folder(backup)) } }
    #expect(error?.message.contains("Mount its volume again") == true)
    try FileManager.default.moveItem(atPath: unmounted, toPath: backup)
    let node: Node = try started(directory) { $0.backup = .init(to: .folder(backup)) }
    defer { node.stop() }
    #expect(try await node.keyspace.get("key", as: String.self) == "kept")
  }

  @Test func `the files of BGREWRITEAOF do not keep a node without a log from restoring`() async throws {
    let (directory, volume) = (try TemporaryDirectory(), try TemporaryDirectory())
    func start() throws -> Node {
      try started(directory) {
        $0.backup = .init(to: .folder(volume.path))
        $0.persistence = .snapshots
      }
    }
    let first: Node = try start()
    try await awaitBackup(first)
    try await first.keyspace.set("key", "kept")
    first.stop()
    try FileManager.default.moveItem(atPath: directory.file("dump.rdb"), toPath: directory.file("base"))
    try directory.write(try directory.read("base"), to: "appendonlydir/appendonly.aof.1.base.rdb")
    let manifest = "file appendonly.aof.1.base.rdb seq 1 type b\n"
    try directory.write(Array(manifest.utf8), to: "appendonlydir/appendonly.aof.manifest")
    let node: Node = try start()
    defer { node.stop() }
    #expect(try await node.keyspace.get("key", as: String.self) == "kept")
  }

  @Test func `the own backup is not restored beside a log under another name`() async throws {
    let (directory, volume) = (try TemporaryDirectory(), try TemporaryDirectory())
    try await write("kept", in: directory, backingUpTo: volume.path)
    let error = #expect(throws: TernError.self) {
      try started(directory) {
        $0.backup = .init(to: .folder(volume.path))
        $0.text = "appenddirname other"
      }
    }
    #expect(error?.message.contains("under other names") == true)
  }

  @Test(arguments: [true, false])
  func `older files give way to the backup, unless they are a deliberate rollback`(isDeliberate: Bool) async throws {
    let (directory, volume) = (try TemporaryDirectory(), try TemporaryDirectory())
    let copy = try TemporaryDirectory()
    let first: Node = try started(directory) { $0.backup = .init(to: .folder(volume.path)) }
    try await awaitBackup(first)
    try await first.keyspace.set("key", "earlier")
    for name in try directory.names() {
      try FileManager.default.copyItem(atPath: directory.file(name), toPath: copy.file(name))
    }
    try await first.keyspace.set("key", "later")
    first.stop()
    let node: Node = try started(copy) {
      $0.backup = .init(to: .folder(volume.path))
      if isDeliberate { $0.text = "tern-safe-start no" }
    }
    defer { node.stop() }
    #expect(try await node.keyspace.get("key", as: String.self) == (isDeliberate ? "earlier" : "later"))
  }

  @Test(arguments: ["real/new/", "./real//new", "real/../real/new/.", "link/new"])
  func `a first start recognizes its own backup under another spelling`(spelling: String) throws {
    let folder: TemporaryDirectory = try TemporaryDirectory()
    try folder.write([], to: "real/other")
    try FileManager.default.createSymbolicLink(atPath: folder.file("link"), withDestinationPath: "real")
    func start(restoring name: String) throws {
      try started {
        $0.backup = .init(to: .folder(folder.file("real/new")))
        $0.restore = .init(from: .folder(folder.file(name)))
      }.stop()
    }
    #expect(code { try start(restoring: "real/old/") } == .storage)
    try start(restoring: spelling)
  }

  @Test(arguments: [Node.Configuration.Persistence.snapshots, .appendOnly(.always)])
  func `a restored node keeps the data, continues the backup, and is never overwritten`(
    _ persistence: Node.Configuration.Persistence
  )
    async throws
  {
    let store: MemoryStore = MemoryStore()
    let first: Node = try started { $0.backup = .init(to: .store(store)) }
    try first.standalone().write(database: 3) { try $0.set("key", "other database") }
    try first.standalone().set("key", "first")
    first.stop()
    let directory: TemporaryDirectory = try TemporaryDirectory()
    let second: Node = try started(directory) {
      ($0.persistence, $0.backup) = (persistence, .init(to: .store(store), restoresWhenEmpty: true))
    }
    #expect(try second.standalone().read(database: 3) { try $0.get("key", as: String.self) } == "other database")
    // Its own files have the data before any save.
    #expect(try restored("key", from: .folder(directory.path)) == "first")
    try second.standalone().set("key", "second")
    second.stop()
    #expect(try restored("key", from: .store(store)) == "second")
    let third: Node = try started(directory) {
      ($0.persistence, $0.restore) = (persistence, .init(from: .folder("/nonexistent")))
    }
    #expect(try third.standalone().get("key", as: String.self) == "second")
    third.stop()
  }

  @Test func `a failing or hanging store delays no write, raises an alarm, and catches up`() async throws {
    let store: MemoryStore = MemoryStore()
    let node: Node = try started { $0.backup = .init(to: .store(store)) }
    try await awaitBackup(node)
    store.fails.store(true, ordering: .relaxed)
    try node.standalone().set("during", "failure")
    try await waitUntil("an alarm") { try info(node).contains("tern_backup_status:err") }
    #expect(try node.health.lines.joined().contains("cannot write its backup"))
    store.hangs.store(true, ordering: .relaxed)
    store.fails.store(false, ordering: .relaxed)
    for _ in 0..<1000 { try node.standalone().write { _ = try $0.increment("n") } }
    store.hangs.store(false, ordering: .relaxed)
    try await waitUntil("the end of the alarm") { try info(node).contains("tern_backup_status:ok") }
    node.stop()
    #expect(try restored("during", from: .store(store)) == "failure" && restored("n", from: .store(store)) == "1000")
    #expect(try await BackupLocation.store(store).periods().count == 1)
  }

  @Test func `an empty node does not bury the backup of another`() async throws {
    let store: MemoryStore = MemoryStore()
    let owner: Node = try started { $0.backup = .init(to: .store(store)) }
    try owner.standalone().set("key", "owner")
    owner.stop()
    let before: [String: Int] = try await store.list()
    let stranger: Node = try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: false) }
    try await waitUntil("a refusal") { try info(stranger).contains("the backup of another node or cluster") }
    stranger.stop()
    #expect(try await store.list() == before)
  }

  @Test func `a staging copy with the same configuration never writes, also after production has stopped`() async throws
  {
    let store: MemoryStore = MemoryStore()
    let production: Node = try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: true) }
    try production.standalone().set("key", "one")
    try await waitUntil("the write") { (try? restored("key", from: .store(store))) == "one" }
    let staging: Node = try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: true) }
    _ = try staging.standalone().command("FLUSHALL")
    try production.standalone().set("key", "two")
    production.stop()
    try await waitUntil("a refusal") { try info(staging).contains("tern_backup_status:err") }
    #expect(try restored("key", from: .store(store)) == "two")
    let timeline: String = try #require(try await BackupLocation.store(store).periods().last).timeline
    #expect(try info(staging).contains("tern-backup-replaces \(timeline)"))
    staging.stop()
    let successor: Node = try started {
      $0.backup = .init(to: .store(store), restoresWhenEmpty: false)
      $0.text = "tern-backup-replaces \(timeline)"
    }
    try await waitUntil("the takeover") { try info(successor).contains("tern_backup_status:ok") }
    successor.stop()
    #expect(try restored("key", from: .store(store)) == nil)
  }

  @Test(arguments: [Node.Configuration.Persistence.snapshots, .appendOnly(.always)], [false, true])
  func `a directory from an older copy is restored, or raises an alarm`(
    _ persistence: Node.Configuration.Persistence, restores: Bool
  )
    async throws
  {
    let (store, home): (MemoryStore, TemporaryDirectory) = (MemoryStore(), try TemporaryDirectory())
    func start(in name: String) throws -> Node {
      try started {
        ($0.directory, $0.persistence, $0.backup) = (
          home.file(name), persistence, .init(to: .store(store), restoresWhenEmpty: restores)
        )
      }
    }
    for value in ["old", "new"] {
      let node: Node = try start(in: "node")
      try node.standalone().set("key", value)
      node.stop()
      if value == "old" { try FileManager.default.copyItem(atPath: home.file("node"), toPath: home.file("copy")) }
    }
    for _ in 0..<2 {
      let node: Node = try start(in: "copy")
      try await waitUntil("a status") {
        try info(node).contains(restores ? "tern_backup_status:ok" : "tern_backup_status:err")
      }
      #expect(try node.standalone().get("key", as: String.self) == (restores ? "new" : "old"))
      node.stop()
    }
    #expect(try restored("key", from: .store(store)) == "new")
    #expect(FileManager.default.fileExists(atPath: home.file("copy/tern-aside")) == restores)
  }

  @Test func `a staging copy does not take over when an idle production restarts`() async throws {
    let store: MemoryStore = MemoryStore()
    let production: Node = try started { $0.backup = .init(to: .store(store)) }
    try await awaitBackup(production)
    let staging: Node = try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: true) }
    try await waitUntil("a second of watching") { try staging.figures["tern.backup.lag.seconds"] ?? 0 > 0 }
    production.stop()
    try await waitUntil("a refusal") { try info(staging).contains("another node has gone on writing it") }
    staging.stop()
  }

  @Test func `a read-only node shows a moment beside the running one, with its configuration`() async throws {
    let (store, directory): (MemoryStore, TemporaryDirectory) = (MemoryStore(), try TemporaryDirectory())
    let node: Node = try started(directory) { $0.backup = .init(to: .store(store)) }
    try await awaitBackup(node)
    try node.standalone().set("key", "precious")
    try await Task.sleep(for: .milliseconds(3))
    let moment: Date = Date()
    try await Task.sleep(for: .milliseconds(3))
    _ = try node.standalone().command("FLUSHALL")
    try await waitUntil("the mistake") {
      try await BackupLocation.store(store).periods().last?.moments.upperBound ?? moment > moment
    }
    let past: Node = try started(directory) {
      ($0.backup, $0.restore) = (.init(to: .store(store)), .readOnly(from: .store(store), at: moment))
    }
    #expect(try past.standalone().get("key", as: String.self) == "precious" && !info(past).contains("tern_backup"))
    #expect(throws: TernError.self) { try past.standalone().set("key", "other") }
    past.stop()
    node.stop()
    #expect(try restored("key", from: .store(store)) == nil && restored("key", from: .folder(directory.path)) == nil)
  }

  @Test func `a write that is larger than the log in memory leaves no gap, and is verified`() async throws {
    let store: MemoryStore = MemoryStore()
    let node: Node = try started { $0.backup = .init(to: .store(store)) }
    try await awaitBackup(node)
    try node.standalone().set("large", String(repeating: "x", count: 70 << 20))
    try node.standalone().set("key", "after")
    try await waitUntil("the write") { try await store.list().keys.count { $0.hasSuffix(".log") } > 17 }
    node.stop()
    #expect(try await BackupLocation.store(store).periods().count == 1)
    let again: Node = try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: true) }
    try await awaitBackup(again)
    #expect(
      try again.standalone().get("key", as: String.self) == "after"
        && again.standalone().command("STRLEN", "large").as(Int.self) == 70 << 20)
    again.stop()
  }

  @Test func `a backup wins over a dump in its folder, and a remote is not taken for a folder`() async throws {
    let (directory, place): (TemporaryDirectory, TemporaryDirectory) = (
      try TemporaryDirectory(), try TemporaryDirectory()
    )
    let stray: Node = try started(directory) { $0.persistence = .snapshots }
    try stray.standalone().set("key", "stray")
    stray.stop()
    try FileManager.default.copyItem(atPath: directory.file("dump.rdb"), toPath: place.file("dump.rdb"))
    let node: Node = try started { $0.backup = .init(to: .folder(place.path)) }
    try node.standalone().set("key", "value")
    node.stop()
    #expect(try restored("key", from: .folder(place.path)) == "value")
    let error: TernError? = #expect(throws: TernError.self) {
      try started { $0.backup = .init(to: .folder("s3://bucket")) }
    }
    #expect(error?.description.contains("does not look like a folder") == true)
  }

  @Test func `verification notices a damaged object, and a new snapshot repairs the backup`() async throws {
    let store: MemoryStore = MemoryStore()
    let node: Node = try started { ($0.backup, $0.text) = (.init(to: .store(store)), "tern-backup-verify-interval 1") }
    try node.standalone().set("key", "value")
    try await awaitBackup(node)
    let damaged: [String] = store.objects.withLock {
      $0 = $0.mapValues { Array($0.dropLast()) }
      return Array($0.keys)
    }
    try await waitUntil("another snapshot") {
      try await store.list().keys.contains { $0.hasSuffix(".snapshot") && !damaged.contains($0) }
    }
    node.stop()
    #expect(try restored("key", from: .store(store)) == "value")
  }

  @Test func `a store that returns other bytes, as with a wrong key, is not taken for an empty one`() async throws {
    let store: MemoryStore = MemoryStore()
    let node: Node = try started { $0.backup = .init(to: .store(store)) }
    try await awaitBackup(node)
    try node.standalone().set("key", "value")
    node.stop()
    store.objects.withLock { $0 = $0.mapValues { $0.map { $0 ^ 0x55 } } }
    #expect(throws: TernError.self) { try started { $0.backup = .init(to: .store(store), restoresWhenEmpty: true) } }
  }

  @Test func `a size limit gives up old moments, and keeps the latest`() async throws {
    let store: MemoryStore = MemoryStore()
    let node: Node = try started { $0.backup = .init(to: .store(store), keep: .seconds(4), byteLimit: 20_000) }
    try await awaitBackup(node)
    let oldest: [String] = Array(try await store.list().keys)
    var last: String = ""
    try await waitUntil("the removal of the first snapshot") {
      last = (0..<100).map { _ in UUID().uuidString }.joined()
      try node.standalone().set("key", last)
      return try await store.list().keys.allSatisfy { !oldest.contains($0) }
    }
    node.stop()
    #expect(try restored("key", from: .store(store)) == last)
  }

  @Test func `a place without a backup is an error, and so is a recovery without a quorum`() async throws {
    let empty: TemporaryDirectory = try TemporaryDirectory()
    #expect(
      #expect(throws: TernError.self) { try restored("key", from: .folder(empty.path)) }?.description.contains(
        "no complete snapshot")
        == true)
    let node: Node = try started { _ in }
    #expect(#expect(throws: TernError.self) { try node.recoveryReport() }?.code == .refused)
    await #expect(throws: TernError.self) { try await node.recoverAlone() }
    node.stop()
  }
}
