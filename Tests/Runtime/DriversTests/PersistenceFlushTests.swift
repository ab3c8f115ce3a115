import TernDrivers
import TernEngine
import TernFormats
import Testing

@testable import TernNode

/// FLUSHALL on a server with save points: flushed keys must not return with the file.
@Suite struct PersistenceFlushTests {
  static func node(_ disk: TestDisk) -> PersistenceNode {
    PersistenceNode(disk) { $0.savePoints = SavePoints([.init(seconds: 3600, changes: 1)]) }
  }

  static func info(_ client: PersistenceNode.Client) throws -> InfoText {
    InfoText(try client.call("INFO", "persistence"))
  }

  /// Keys enough for a save that lasts until it is stopped.
  static func fill(_ client: PersistenceNode.Client) throws {
    for i in 0..<300 { _ = try client.call("SET", "key:\(i)", "1") }
    _ = try client.call("CONFIG", "SET", "rdb-key-save-delay", "10000000")
  }

  @Test(arguments: [["FLUSHALL"], ["FLUSHALL", "SYNC"], ["FLUSHALL", "ASYNC"], ["MULTI", "FLUSHALL", "EXEC"]])
  func `flushed data do not return after a crash`(commands: [String]) throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let client = try node.connect()
    _ = try client.call("SET", "a", "1")
    #expect(try client.call("SAVE") == "+OK\r\n")
    _ = try client.call("SET", "b", "1")
    if commands.first == "MULTI" {
      client.send(bytes: commands.flatMap { RESPCommand.encode($0) })
      var replies = ""
      try node.wait("the transaction's replies") {
        replies += client.reply() ?? ""
        return replies == "+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n"
      }
    } else {
      client.send(bytes: RESPCommand.encode(commands.map { Array($0.utf8) }))
      try node.wait("the reply") { client.reply() == "+OK\r\n" }
    }
    // The reply is there, so the file is.
    #expect(node.get { $0.engine.dirty } == 0)
    node.losePower(disk)
    let again = Self.node(disk)
    try again.start()
    #expect(again.contents.isEmpty)
  }

  @Test func `a transaction's later writes are in the file that FLUSHALL leaves`() throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let client = try node.connect()
    client.send(
      bytes: [["MULTI"], ["SET", "a", "1"], ["FLUSHALL"], ["SET", "b", "2"], ["EXEC"]].flatMap {
        RESPCommand.encode($0.map { Array($0.utf8) })
      })
    var replies = ""
    try node.wait("the transaction's replies") {
      replies += client.reply() ?? ""
      return replies.hasSuffix("*3\r\n+OK\r\n+OK\r\n+OK\r\n")
    }
    node.losePower(disk)
    let again = Self.node(disk)
    try again.start()
    #expect(again.contents == [0: [Array("b".utf8): .init("2")]])
  }

  @Test func `a disk that takes no file does not keep the reply`() throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let client = try node.connect()
    _ = try client.call("SET", "a", "1")
    disk.plan { _, operation, path in operation == .write && path.contains("dump.rdb") ? .error(28) : nil }
    #expect(try client.call("FLUSHALL") == "+OK\r\n")
    #expect(node.hasLogged("Error saving DB on disk"))
    // Nor does it refuse writes: only a failed BGSAVE does.
    #expect(try client.call("SET", "b", "1") == "+OK\r\n")
  }

  @Test func `FLUSHALL stops a save, and writes no file without save points`() throws {
    let disk = try memoryDisk()
    let node = PersistenceNode(disk)
    try node.start()
    let client = try node.connect()
    try Self.fill(client)
    _ = try client.call("BGSAVE")
    #expect(try Self.info(client)["rdb_bgsave_in_progress"] == "1")
    #expect(try client.call("FLUSHALL") == "+OK\r\n")
    try node.wait("the end of the save") { !node.get { $0.persistence.isSaving } }
    let info = try Self.info(client)
    #expect(info["rdb_last_bgsave_status"] == "ok")
    #expect(info["rdb_changes_since_last_save"] == "600")
    #expect(try disk.status(of: "/data/dump.rdb") == nil)
  }

  @Test func `with save points a save that is stopped leaves its place to the empty file`() throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let client = try node.connect()
    try Self.fill(client)
    _ = try client.call("BGSAVE")
    #expect(try client.call("FLUSHALL") == "+OK\r\n")
    #expect(try Self.info(client)["rdb_bgsave_in_progress"] == "0")
    node.losePower(disk)
    let again = Self.node(disk)
    try again.start()
    #expect(again.contents.isEmpty)
  }

  @Test func `SAVE writes its file even if another client flushes during the save`() throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let (saver, flusher) = (try node.connect(), try node.connect())
    for i in 0..<300 { _ = try saver.call("SET", "key:\(i)", "1") }
    saver.send("SAVE")
    flusher.send("FLUSHALL")
    try node.wait("both replies") { saver.reply() == "+OK\r\n" }
    try node.wait("both replies") { flusher.reply() == "+OK\r\n" }
    node.losePower(disk)
    let again = Self.node(disk)
    try again.start()
    #expect(again.contents.isEmpty)
  }

  // MARK: failures

  @Test func `a failed SAVE refuses no writes, a failed BGSAVE does`() throws {
    let disk = try memoryDisk()
    let node = Self.node(disk)
    try node.start()
    let client = try node.connect()
    _ = try client.call("SET", "a", "1")
    disk.plan { _, operation, path in operation == .write && path.contains("dump.rdb") ? .error(28) : nil }
    #expect(try client.call("SAVE").hasPrefix("-ERR"))
    #expect(try client.call("SET", "a", "2") == "+OK\r\n")
    #expect(try Self.info(client)["rdb_last_bgsave_status"] == "ok")
    _ = try client.call("BGSAVE")
    try node.wait("the end of the save") { !node.get { $0.persistence.isSaving } }
    #expect(try client.call("SET", "a", "3").hasPrefix("-MISCONF"))
    disk.plan(nil)
    #expect(try client.call("SAVE") == "+OK\r\n")
    #expect(try client.call("SET", "a", "3") == "+OK\r\n")
  }

  @Test func `BGREWRITEAOF waits for a save in the background`() throws {
    let node = PersistenceNode(try memoryDisk()) { $0.appendonly = true }
    try node.start()
    let client = try node.connect()
    try Self.fill(client)
    _ = try client.call("BGSAVE")
    #expect(try client.call("BGREWRITEAOF") == "+Background append only file rewriting scheduled\r\n")
    #expect(try Self.info(client)["aof_rewrite_scheduled"] == "1")
    // The waiting save is informed.
    _ = try client.call("CONFIG", "SET", "rdb-key-save-delay", "0")
    try node.wait("the rewrite") {
      node.tick()
      return node.get { $0.aof.rewrites == 1 }
    }
    #expect(try Self.info(client)["aof_rewrite_scheduled"] == "0")
  }

  @Test func `switching appendonly off during a rewrite is not a failure`() throws {
    let node = PersistenceNode(try memoryDisk()) { $0.appendonly = true }
    try node.start()
    let client = try node.connect()
    try Self.fill(client)
    _ = try client.call("BGREWRITEAOF")
    #expect(try client.call("CONFIG", "SET", "appendonly", "no") == "+OK\r\n")
    try node.wait("the end of the log") { !node.get { $0.aof.isOn || $0.aof.isRewriting } }
    let info = try Self.info(client)
    #expect(info["aof_last_bgrewrite_status"] == "ok")
    #expect(info["aof_rewrites_consecutive_failures"] == "0")
  }
}
