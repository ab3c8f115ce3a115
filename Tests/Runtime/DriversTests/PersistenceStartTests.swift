import TernDrivers
import TernEngine
import TernFormats
import TernReplication
import Testing

@testable import TernNode

/// How a node starts with different files.
@Suite struct PersistenceStartTests {
  static let directory = "/data/appendonlydir"
  static let increment = directory + "/appendonly.aof.1.incr.aof"

  static func on(_ configuration: inout Configuration) { configuration.appendonly = true }

  /// A directory with `commands` as its log.
  static func disk(_ commands: [UInt8]) throws -> TestDisk {
    let disk = try memoryDisk()
    try disk.write(commands, to: increment)
    try disk.write(
      Array("file appendonly.aof.1.incr.aof seq 1 type i\n".utf8), to: directory + "/appendonly.aof.manifest")
    return disk
  }

  static let whole =
    RESPCommand.encode("SELECT", "0") + RESPCommand.encode("SET", "a", "1") + RESPCommand.encode("SET", "b", "2")

  @Test func `a log that ends in the midst of a command loses that command, and no more`() throws {
    let disk = try Self.disk(Self.whole + RESPCommand.encode("SET", "c", "3").dropLast(5))
    let node = PersistenceNode(disk, Self.on)
    try node.start()
    #expect(node.contents[0]?.count == 2)
    #expect(node.hasLogged("Truncating the AOF appendonly.aof.1.incr.aof at offset \(Self.whole.count)"))
    #expect(try node.connect().call("SET", "d", "4") == "+OK\r\n")
    node.stop()
    let again = PersistenceNode(disk, Self.on)
    try again.start()
    #expect(again.contents[0]?.count == 3)
  }

  @Test func `a value that was written under a higher proto-max-bulk-len is there under a lower one`() throws {
    let long = String(repeating: "x", count: 2 << 20)
    let node = PersistenceNode(try Self.disk(Self.whole + RESPCommand.encode("SET", "long", long))) {
      $0.appendonly = true
      $0.protoMaxBulkLen = 1 << 20
    }
    try node.start()
    #expect(node.value("long") == long)
  }

  @Test(
    arguments: [
      ["EVAL", "return (", "0"], ["EVALSHA", String(repeating: "a", count: 40), "0"], ["FCALL", "f", "0"],
      ["SET", "a", "1", "FROM", "THE", "FUTURE"], ["JSON.SET", "a", "$", "1"], ["RESTORE", "new", "0", "\u{1c}\u{1}"],
    ]) func `a log with a command that cannot be executed is refused, with its place and its name`(command: [String])
    throws
  {
    let log = Self.whole + RESPCommand.encode(command.map { Array($0.utf8) }) + RESPCommand.encode("SET", "c", "3")
    let disk = try Self.disk(log)
    let error = try #require(throws: StartError.self) { try PersistenceNode(disk, Self.on).start() }
    #expect(error.file == "appendonly.aof.1.incr.aof" && error.offset == Self.whole.count)
    #expect(error.description.lowercased().contains(command[0].lowercased()), "\(error)")
    #expect(try disk.bytes(Self.increment) == log)
  }

  @Test func `scripts of an old log run again`() throws {
    let load = RESPCommand.encode("SCRIPT", "LOAD", "return redis.call('INCRBY', KEYS[1], ARGV[1])")
    let calls =
      RESPCommand.encode("EVALSHA", "8cd00688c05c46bde4a2e60658ef20a2e5c0b248", "1", "n", "2")
      + RESPCommand.encode("EVAL", "redis.call('SET', 'a', ARGV[1])", "0", "of a script")
    let node = PersistenceNode(try Self.disk(Self.whole + load + calls), Self.on)
    try node.start()
    #expect(node.value("n") == "2" && node.value("a") == "of a script")
  }

  @Test func `a transaction without its EXEC is not applied`() throws {
    let transaction =
      RESPCommand.encode("MULTI") + RESPCommand.encode("SET", "a", "9") + RESPCommand.encode("SET", "b", "9")
    let torn = PersistenceNode(try Self.disk(Self.whole + transaction), Self.on)
    try torn.start()
    #expect(torn.value("a") == "1" && torn.value("b") == "2")
    #expect(torn.hasLogged("Revert incomplete MULTI/EXEC transaction"))
    let complete = PersistenceNode(try Self.disk(Self.whole + transaction + RESPCommand.encode("EXEC")), Self.on)
    try complete.start()
    #expect(complete.value("a") == "9" && complete.value("b") == "9")
  }

  @Test func `with aof-load-truncated no, a torn end refuses the start and names the place`() throws {
    let disk = try Self.disk(Self.whole + [UInt8(ascii: "*"), UInt8(ascii: "3")])
    let node = PersistenceNode(disk) {
      $0.appendonly = true
      $0.aofLoadTruncated = false
    }
    let error = try #require(throws: StartError.self) { try node.start() }
    #expect(error.offset == Self.whole.count)
    #expect(error.file == "appendonly.aof.1.incr.aof")
    #expect(error.description.contains("Unexpected end of file reading the append only file"))
  }

  @Test(arguments: [
    (Array("*x\r\n".utf8), "Bad file format reading the append only file"),
    (RESPCommand.encode("NOSUCHTHING", "1"), "Unknown command 'NOSUCHTHING'"),
    (RESPCommand.encode("INCR", "text"), "not an integer"),
    (RESPCommand.encode("SELECT", "4711"), "selects database '4711'"),
  ])
  func `what cannot be applied refuses the start, names the place, and leaves the files as they are`(
    bad: [UInt8], text: String
  ) throws {
    let good = Self.whole + RESPCommand.encode("SET", "text", "no number")
    // A torn end after it would be cut off if the start continued.
    let bytes = good + bad + RESPCommand.encode("SET", "x", "1").dropLast(3)
    let disk = try Self.disk(bytes)
    let node = PersistenceNode(disk) {
      Self.on(&$0)
      $0.propagationErrorBehavior = .panic
    }
    let error = try #require(throws: StartError.self) { try node.start() }
    #expect(error.message.contains(text))
    #expect(error.offset == good.count)
    #expect(error.file == "appendonly.aof.1.incr.aof")
    #expect(try disk.bytes(Self.increment) == bytes)
    #expect(try disk.entries(of: Self.directory) == ["appendonly.aof.1.incr.aof", "appendonly.aof.manifest"])
    // The files are free for the next one.
    try #require(try disk.lock("/data/.appendonlydir.appendonly.aof.lock", owner: "")).release()
  }

  @Test func `an old single file becomes the base`() throws {
    let disk = try memoryDisk()
    try disk.write(Self.whole, to: "/data/appendonly.aof")
    let node = PersistenceNode(disk, Self.on)
    try node.start()
    #expect(node.contents[0]?.count == 2)
    #expect(node.hasLogged("Successfully migrated an old-style AOF file"))
    #expect(try disk.status(of: "/data/appendonly.aof") == nil)
  }

  @Test func `two servers cannot write the same files`() throws {
    let disk = try memoryDisk()
    func saving(_ configuration: inout Configuration) { configuration.savePoints = Configuration().savePoints }
    let cases: [((inout Configuration) -> Void, String)] = [
      (Self.on, "appendonlydir/appendonly.aof"), (saving, "dump.rdb"),
    ]
    for (edit, file) in cases {
      let disk = try memoryDisk()
      let first = PersistenceNode(disk, edit)
      try first.start()
      let second = PersistenceNode(disk, edit)
      let error = try #require(throws: StartError.self) { try second.start() }
      #expect(error.message.contains("/data/\(file) is in use by another node of this process (pid "))
      first.stop()
    }
    let first = PersistenceNode(disk, saving)
    try first.start()
    // Servers without persistence may have the same names, until they save.
    let second = PersistenceNode(disk)
    try second.start()
    let client = try second.connect()
    #expect(try client.call("SAVE").hasPrefix("-ERR"))
    try second.wait("the reason") { second.hasLogged("/data/dump.rdb is in use by") }
    first.stop()
    #expect(try client.call("SAVE") == "+OK\r\n")
  }

  @Test(arguments: [FileSystemError.Operation.lock, .open])
  func `an unwritable directory is refused with the user and the remedy`(denied: FileSystemError.Operation) throws {
    let disk = try memoryDisk()
    disk.plan { _, operation, _ in operation == denied ? .error(13) : nil }
    let error = try #require(throws: StartError.self) { try PersistenceNode(disk, Self.on).start() }
    #expect(error.description.contains("/data"))
    #expect(error.message.contains("process runs as user \(CurrentProcess.user). "))
    #expect(error.message.hasSuffix("set `dir` (--dir) to a directory that this user can write"))
  }

  @Test func `servers whose files have names of their own share a directory`() throws {
    let disk = try memoryDisk()
    for isFirst in [true, false] {
      var nodes: [PersistenceNode] = []
      for name in ["a", "b", "c"] {
        let node = PersistenceNode(disk) {
          $0.dbfilename = name + ".rdb"
          $0.appendfilename = name + ".aof"
          $0.savePoints = Configuration().savePoints
          $0.appendonly = name != "c"
        }
        nodes.append(node)
        try node.start()
        let client = try node.connect()
        if isFirst { #expect(try client.call("SET", "name", name) == "+OK\r\n") }
        #expect(try client.call("SAVE") == "+OK\r\n")
        if name != "c" { try node.rewriteAOF() }
        #expect(node.value("name") == name)
      }
      for node in nodes { node.stop() }
    }
  }

  @Test func `clients are told that the server is loading`() throws {
    let disk = try memoryDisk()
    let node = PersistenceNode(disk)
    try node.start()
    _ = try node.connect().call("SET", "a", "1")
    _ = try node.connect().call("SAVE")
    node.stop()
    let again = PersistenceNode(disk)
    var answers: [String] = []
    again.onLog = { line in
      guard line.hasPrefix("Loading RDB produced by version") else { return }
      answers = ["GET", "LASTSAVE"].map { name in
        let client = try? again.connect()
        return (try? name == "GET" ? client?.call("GET", "a") : client?.call(name)) ?? ""
      }
    }
    try again.start()
    #expect(answers.first == "-LOADING Redis is loading the dataset in memory\r\n")
    #expect(answers.last?.hasPrefix(":") == true)
    #expect(try again.connect().call("GET", "a") == "$1\r\n1\r\n")
  }

  // MARK: RDB

  /// Keys, one of which has expired, and the position in the history.
  static func rdb(expiredAt: Int64) -> [UInt8] {
    var writer = RDBWriter()
    writer.header(
      .init(
        createdAt: 1, usedMemoryBytes: 1_000_000,
        replication: .init(streamDB: 3, id: String(repeating: "b", count: 40), offset: 777)))
    writer.selectDB(3, keys: 2, expires: 1)
    writer.string(key: Array("lives".utf8), value: [65])
    writer.string(key: Array("over".utf8), value: [65], expireAt: expiredAt)
    writer.end()
    return writer.takeChunk()
  }

  @Test func `a primary continues the saved history, and logs DEL for expired keys`() throws {
    let disk = try memoryDisk()
    try disk.write(Self.rdb(expiredAt: 1000), to: "/data/dump.rdb")
    let node = PersistenceNode(disk)
    try node.start()
    #expect(node.contents[3]?.count == 1)
    #expect(node.value("lives", database: 3) == "A")
    let history = node.get { $0.history }
    #expect("\(history.replid2)" == String(repeating: "b", count: 40))
    #expect(history.secondReplidOffset == 778)
    let logged = node.get { $0.engine.log.bytes(from: 777) }
    #expect(logged == RESPCommand.encode("SELECT", "3") + RESPCommand.encode("DEL", "over") || logged?.count ?? 0 > 50)
    #expect(String(decoding: logged ?? [], as: UTF8.self).contains("DEL\r\n$4\r\nover"))
    for line in [
      "Loading RDB produced by version 7.0.15", "RDB memory usage when created 0.95 Mb",
      "Done loading RDB, keys loaded: 1, keys expired: 1.", "DB loaded from disk: 0.",
    ] { #expect(node.hasLogged(line)) }
    #expect(try node.connect().call("INFO", "persistence").contains("rdb_last_load_keys_expired:1\r\n"))
  }

  @Test func `a replica keeps expired keys, and asks to continue from its position`() throws {
    let disk = try memoryDisk()
    try disk.write(Self.rdb(expiredAt: 1000), to: "/data/dump.rdb")
    let node = PersistenceNode(disk) { $0.replicaof = ReplicationSource(.init(host: "primary", port: 1)) }
    try node.start()
    #expect(node.contents[3]?.count == 2)
    #expect(node.get { $0.engine.log.endOffset } == 777)
    #expect(node.get { $0.upstream.appliedOffset } == 777)
    #expect(node.get { $0.stream.databaseIndex } == 3)
  }

  @Test func `an RDB with a flipped bit refuses the start and names the place`() throws {
    let disk = try memoryDisk()
    var bytes = Self.rdb(expiredAt: 1000)
    bytes[bytes.count - 12] ^= 0x40
    try disk.write(bytes, to: "/data/dump.rdb")
    let node = PersistenceNode(disk)
    let error = try #require(throws: StartError.self) { try node.start() }
    #expect(error.file == "/data/dump.rdb")
    #expect(error.offset != nil)
    #expect(try disk.bytes("/data/dump.rdb") == bytes)
  }

  @Test func `a saved file comes back whole, from a snapshot taken beside writes`() throws {
    let disk = try memoryDisk()
    let node = PersistenceNode(disk)
    try node.start()
    let client = try node.connect(database: 5)
    for i in 0..<5000 { client.send("SET", "key:\(i)", String(i)) }
    let expected = node.contents
    client.send("BGSAVE")
    for i in 0..<5000 { client.send("SET", "key:\(i)", "changed") }
    try node.wait("the save") { node.get { $0.persistence.saves == 1 } }
    node.stop()
    let again = PersistenceNode(disk)
    try again.start()
    #expect(again.contents == expected)
    #expect(try disk.entries(of: "/data") == [".dump.rdb.lock", "dump.rdb"])
  }
}
