import Foundation
import TernDrivers
import TernEngine
import TernFormats
import TestSupport
import Testing

@testable import TernNode

/// A node starts with all the data in its directory, or not at all.
@Suite struct IgnoredFilesTests {
  enum Storage: Sendable { case defaultLog, statedLog, snapshots, memory }

  private let folder: TemporaryDirectory
  private let files = PosixFileSystem()
  /// Snapshots that are taken at this time are older than every file.
  private static let past: Int64 = 1_700_000_000_000
  private static let future: Int64 = 4_000_000_000_000

  init() throws { folder = try TemporaryDirectory() }

  private func start(
    _ storage: Storage, in folder: TemporaryDirectory? = nil, at now: Int64 = past,
    _ edit: (inout Configuration) -> Void = { _ in }
  ) throws -> SteppedNode {
    let path = (folder ?? self.folder).path
    // The seed decides the replication id, which must differ from run to run.
    let node = try SteppedNode(files, now: now, seed: .random(in: 1 ... .max)) {
      $0.dir.path = path
      $0.appendonly = storage == .defaultLog || storage == .statedLog
      $0.isLogByDefault = storage == .defaultLog
      if storage == .snapshots { $0.savePoints = SavePoints([.init(seconds: 3600, changes: 1)]) }
      edit(&$0)
    }
    try node.start()
    return node
  }

  /// Runs the commands one by one, and ends the node without a final save. Returns the digest of its data.
  @discardableResult
  private func run(_ node: SteppedNode, _ commands: String...) throws -> String {
    let client = try SteppedNode.Client(node)
    for command in commands {
      client.send([command.split(separator: " ").map(String.init)])
      node.settle(turns: 4, milliseconds: 1)
    }
    defer { node.driver.shutdown() }
    return node.digest
  }

  private func refusal(_ storage: Storage, _ edit: (inout Configuration) -> Void = { _ in }) throws -> String {
    let before = try files.everything(below: folder.path).filter { !$0.key.hasSuffix(".lock") }
    let error = #expect(throws: StartError.self) { try start(storage, edit) }
    #expect(try files.everything(below: folder.path).filter { !$0.key.hasSuffix(".lock") } == before)
    return error?.message ?? ""
  }

  private func remove(_ name: String) throws { try FileManager.default.removeItem(atPath: folder.file(name)) }

  @Test(arguments: [Storage.snapshots, .memory], [true, false])
  func `a log with later writes than the snapshot is not switched off`(storage: Storage, saves: Bool) throws {
    let digest = try run(start(.defaultLog), "SET a 1", saves ? "SAVE" : "PING", "SET b 2")
    #expect(try refusal(storage).contains("set 'appendonly yes'"))
    #expect(try run(start(.statedLog)) == digest)
  }

  @Test func `the log of Redis 6 counts, too`() throws {
    try folder.write(RESPCommand.encode("SET", "a", "1"), to: "appendonly.aof")
    #expect(try refusal(.snapshots).contains("appendonly.aof away"))
  }

  @Test func `after a save the log may be switched off, and is then not loaded over later snapshots`() throws {
    let logged = try run(start(.defaultLog, at: Self.future), "SET a 1", "SAVE")
    let node = try start(.snapshots, at: Self.future)
    #expect(node.digest == logged)
    let saved = try run(node, "SET b 2", "SAVE")
    for storage in [Storage.defaultLog, .statedLog] { #expect(try refusal(storage).contains("move the snapshot away")) }
    try remove("appendonlydir")
    #expect(try run(start(.defaultLog)) == saved)
    #expect(try run(start(.defaultLog)) == saved)
  }

  @Test func `a log that was switched off while the node ran is outdated`() throws {
    try run(start(.defaultLog), "SET a 1", "CONFIG SET appendonly no", "SET b 2", "SAVE")
    #expect(try refusal(.defaultLog).contains("saved while the log was off"))
  }

  @Test func `a log that was switched on again has the data of the snapshot`() throws {
    let digest = try run(
      start(.defaultLog), "CONFIG SET appendonly no", "SET a 1", "SAVE", "CONFIG SET appendonly yes", "SET b 2")
    for _ in 0..<2 { #expect(try run(start(.defaultLog)) == digest) }
  }

  @Test(arguments: [true, false])
  func `the old log stays outdated until the rewrite that switches it on again is complete`(savesFirst: Bool) throws {
    let node = try start(.defaultLog)
    let client = try SteppedNode.Client(node)
    let switchOn = ["CONFIG", "SET", "appendonly", "yes"]
    let commands = [["SET", "a", "1"], ["CONFIG", "SET", "appendonly", "no"], ["SET", "b", "2"]]
    for command in commands + (savesFirst ? [["SAVE"], switchOn] : [switchOn, ["SAVE"]]) {
      client.send([command])
      // The base is never written.
      for part in [PersistenceDriver.Part.log, .save, .log, .save] { node.step(part) }
    }
    let afterCrash = try TemporaryDirectory()
    for name in try folder.names("") {
      try FileManager.default.copyItem(atPath: folder.file(name), toPath: afterCrash.file(name))
    }
    node.driver.shutdown()
    let error = #expect(throws: StartError.self) { try start(.defaultLog, in: afterCrash) }
    #expect(error?.message.contains("saved while the log was off") == true)
    // The shutdown has completed the rewrite.
    #expect(try run(start(.defaultLog)) == node.digest)
  }

  @Test func `the files of BGREWRITEAOF are no log while the log is off`() throws {
    try run(start(.memory), "SET a 1", "BGREWRITEAOF")
    #expect(try folder.names("appendonlydir").contains("appendonly.aof.manifest"))
    try run(start(.memory))
  }

  @Test func `a server without files may start beside the log of one that runs`() throws {
    let owner = try start(.defaultLog)
    try run(start(.memory))
    try run(owner)
  }

  @Test(arguments: [true, false]) func `a snapshot that is copied in is not ignored`(isOwn: Bool) throws {
    let other = try TemporaryDirectory()
    try run(start(.snapshots, in: other), "SET other 1", "SAVE")
    try run(start(.defaultLog), "SET a 1", "SAVE")
    let copy = try (isOwn ? folder : other).read("dump.rdb")
    let digest = try run(start(.defaultLog, at: Self.past + 5000), "SET b 2", "SAVE")
    try folder.write(copy, to: "dump.rdb")
    #expect(try refusal(.statedLog).contains("it was copied there"))
    try remove("dump.rdb")
    #expect(try run(start(.defaultLog)) == digest)
  }

  @Test func `a snapshot that is copied beside a log without data is loaded`() throws {
    let other = try TemporaryDirectory()
    let digest = try run(start(.snapshots, in: other), "SET other 1", "SAVE")
    try run(start(.defaultLog))
    try folder.write(try other.read("dump.rdb"), to: "dump.rdb")
    for _ in 0..<2 { #expect(try run(start(.defaultLog)) == digest) }
  }

  @Test func `without the list, a snapshot of an earlier run needs a stated log`() throws {
    try run(start(.statedLog), "SET a 1", "SAVE")
    let digest = try run(start(.statedLog), "SET b 2")
    try remove(".dump.rdb.logged")
    #expect(try refusal(.defaultLog).contains("This node would ignore the snapshot"))
    #expect(try run(start(.statedLog)) == digest)
    #expect(try run(start(.defaultLog)) == digest)
  }

  @Test func `without the list, a snapshot at a position of the log is known to be in it`() throws {
    let digest = try run(start(.statedLog), "SET a 1", "SAVE", "SET b 2")
    try remove(".dump.rdb.logged")
    #expect(try run(start(.defaultLog)) == digest)
  }

  @Test func `a log without its manifest is not replaced by an empty one`() throws {
    try run(start(.defaultLog), "SET a 1")
    try remove("appendonlydir/appendonly.aof.manifest")
    try remove("appendonlydir/.appendonly.aof.seal")
    #expect(try refusal(.defaultLog).contains("has lost appendonly.aof.manifest"))
  }

  @Test func `a log whose files were removed is missed`() throws {
    try run(start(.defaultLog), "SET a 1")
    for name in try folder.names("appendonlydir") where !name.hasPrefix(".") { try remove("appendonlydir/" + name) }
    #expect(try refusal(.defaultLog).contains(".appendonly.aof.seal to start without them"))
    try remove("appendonlydir/.appendonly.aof.seal")
    try run(start(.defaultLog))
  }

  @Test func `a program does not start empty beside its log under another name`() throws {
    try run(start(.statedLog), "SET a 1")
    let text = "dir \(folder.path)\nappendonly yes\nappenddirname other"
    var renamed = try Configuration.parse(text.utf8, environment: .init())
    renamed.isEmbedded = true
    #expect(try refusal(.statedLog) { $0 = renamed }.contains("under other names"))
  }
}
