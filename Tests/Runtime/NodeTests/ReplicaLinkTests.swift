import TernEngine
import TernFormats
import Testing

@testable import TernNode
@testable import TernReplication

/// Effects of a replica's link to the primary on its clients and its own replicas.
struct ReplicaLinkTests {
  private static let theirs = String(repeating: "c", count: 40)

  private static func rdb(keys: Int) -> [UInt8] {
    var writer = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 0))
    writer.selectDB(0, keys: keys, expires: 0)
    for i in 0..<keys { writer.string(key: Array("new:\(i)".utf8), value: Array("\(i)".utf8)) }
    writer.end()
    return writer.takeChunk()
  }

  private static func receive(_ host: FailoverTests.Host, _ link: Int, _ bytes: ArraySlice<UInt8>) {
    bytes.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
  }

  /// Runs a full sync of three keys under `id`; returns the link, and the result of `midway` after half of it.
  private static func sync(
    _ host: FailoverTests.Host, _ client: Session, to primary: String = "10.0.0.1", id: String = theirs,
    midway: () -> Void = {}
  ) throws -> Int {
    _ = host.send(client, "REPLICAOF", primary, "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    let rdb = rdb(keys: 3)
    host.receive(link: link, "+FULLRESYNC \(id) 700\r\n$\(rdb.count)\r\n")
    receive(host, link, rdb[..<(rdb.count / 2)])
    midway()
    receive(host, link, rdb[(rdb.count / 2)...])
    return link
  }

  private func field(_ host: FailoverTests.Host, _ name: String) -> String? {
    InfoText(host.core.info(InfoSections(["everything"])))[name]
  }

  @Test func `a node's own replicas stay until its new primary's data are here`() throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    _ = host.send(client, "SET", "a", "1")
    _ = host.attachReplica()
    _ = host.sentToPrimary()
    _ = try Self.sync(host, client) { #expect(field(host, "connected_slaves") == "1") }
    #expect(field(host, "connected_slaves") == "0")
  }

  @Test(arguments: ["nothing", "a pause", "a promotion", "a disconnect"])
  func `a compressed stream is applied in steps`(interruptedBy event: String) throws {
    let host: FailoverTests.Host = FailoverTests.Host()
    let client: Session = host.connect()
    let link: Int = try Self.sync(host, client)
    let compressor: LinkCompressor = try #require(LinkCompressor())
    var wire: [UInt8] = []
    _ = Array(String(repeating: "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n", count: 90_000).utf8).withUnsafeBytes {
      compressor.compress($0, into: &wire)
    }
    Self.receive(host, link, wire[...])
    let firstStep: String = "$4\r\n\(LinkExpander.pieceBytes / 21)\r\n"
    #expect(host.send(client, "GET", "a") == firstStep)
    if event == "a pause" { _ = host.send(client, "CLIENT", "PAUSE", "5000", "WRITE") }
    if event == "a promotion" { _ = host.send(client, "REPLICAOF", "NO", "ONE") }
    if event == "a disconnect" { host.core.primaryDisconnected(link: link, reason: nil, now: host.now) }
    while host.core.hasUnappliedInput { host.core.continueInput(now: host.now) }
    if event != "nothing" { #expect(host.send(client, "GET", "a") == firstStep) }
    guard event == "nothing" || event == "a pause" else { return }
    for _ in 0..<3 { host.tick(5000) }
    #expect(host.send(client, "GET", "a") == "$5\r\n90000\r\n")
    #expect(field(host, "slave_repl_offset") == field(host, "slave_read_repl_offset"))
  }

  @Test(arguments: ["WRITE", "ALL"])
  func `a pause of the clients holds the primary's stream as well`(mode: String) throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    let link = try Self.sync(host, client)
    #expect(host.send(client, "CLIENT", "PAUSE", "5000", mode) == "+OK\r\n")
    let writes = "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"
    let increment = "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n"
    host.receive(link: link, writes)
    host.receive(link: link, increment)
    host.tick()
    #expect(field(host, "slave_repl_offset") == "700")
    #expect(field(host, "slave_read_repl_offset") == "\(700 + writes.utf8.count + increment.utf8.count)")
    #expect(host.core.engine.database(0).count == 3)
    host.tick(5000)
    #expect(field(host, "slave_repl_offset") == field(host, "slave_read_repl_offset"))
    #expect(host.send(host.connect(), "GET", "a") == "$1\r\n2\r\n")
    // Later commands are executed at once.
    host.receive(link: link, "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n")
    #expect(host.send(host.connect(), "GET", "a") == "$1\r\n3\r\n")
  }

  @Test func `requests that a pause delayed are sent again when the link breaks`() throws {
    let host = FailoverTests.Host()
    let client = host.connect()
    let link = try Self.sync(host, client)
    _ = host.send(client, "CLIENT", "PAUSE", "5000", "WRITE")
    host.receive(link: link, "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n")
    _ = host.sentToPrimary()
    host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    host.tick(6000)
    let next = try #require(host.sentToPrimary().link)
    #expect(host.shakeHands(next).hasSuffix("$5\r\nPSYNC\r\n$40\r\n\(Self.theirs)\r\n$3\r\n701\r\n"))
    #expect(host.core.engine.database(0).count == 3)
  }

  @Test func `swapdb shows the old data during a sync only if they belong to the same history`() throws {
    let host = FailoverTests.Host { $0.replDisklessLoad = .swapdb }
    let client = host.connect()
    _ = host.send(client, "SET", "old", "1")
    _ = try Self.sync(host, client) {
      #expect(host.send(client, "GET", "old").hasPrefix("-LOADING"))
      #expect(field(host, "loading") == "1" && field(host, "async_loading") == "0")
    }
    #expect(host.send(client, "GET", "new:2") == "$1\r\n2\r\n")
    #expect(field(host, "loading") == "0")
    _ = try Self.sync(host, client, to: "10.0.0.2") {
      #expect(host.send(client, "GET", "new:2") == "$1\r\n2\r\n")
      #expect(host.send(client, "REPLICAOF", "NO", "ONE").hasPrefix("-LOADING"))
      #expect(field(host, "loading") == "0" && field(host, "async_loading") == "1")
    }
    // A failed sync restores the old data.
    _ = host.send(client, "REPLICAOF", "10.0.0.3", "6379")
    let link = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(link)
    host.receive(link: link, "+FULLRESYNC \(String(repeating: "d", count: 40)) 700\r\n$100\r\nREDIS")
    #expect(host.send(client, "GET", "new:2").hasPrefix("-LOADING"))
    host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    #expect(host.send(client, "GET", "new:2") == "$1\r\n2\r\n")
  }

  @Test(arguments: [
    ["PING"], ["GET", "a"], ["SET", "a", "2"], ["FLUSHALL"], ["MULTI"], ["NOSUCH"], ["XINFO", "HELP"],
    ["REPLCONF", "listening-port", "1"],
  ])
  func `a replica that sends ordinary commands is disconnected, and nothing is executed`(words: [String]) {
    let host = FailoverTests.Host()
    _ = host.send(host.connect(), "SET", "a", "1")
    let replica = host.attachReplica()
    _ = host.core.takeEffects()
    RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes {
      _ = host.core.receive(replica, $0, now: host.now)
    }
    let lines = host.core.takeEffects().compactMap { if case .log(_, let line) = $0 { line } else { nil } }
    let name = words == ["NOSUCH"] ? "<unknown>" : words == ["XINFO", "HELP"] ? "xinfo|help" : words[0].lowercased()
    #expect(
      lines.contains {
        $0.hasPrefix("Replica generated a reply to command '\(name)', disconnecting it: 127.0.0.1:7000")
      }, "\(lines)")
    #expect(replica.gates.contains(.closing))
    #expect(field(host, "connected_slaves") == "0")
    #expect(host.send(host.connect(), "GET", "a") == "$1\r\n1\r\n")
  }
}
