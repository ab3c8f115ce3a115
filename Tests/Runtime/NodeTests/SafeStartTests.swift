import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernReplication

/// The design's rule 8 without a quorum: emptiness is not replicated, and a primary stops serving only where that
/// helps.
@Suite struct SafeStartTests {
  /// A primary at the same place at each start, unless it is another's.
  private final class Host {
    let core: NodeCore
    var now: Int64 = 1_700_000_000_000

    init(start: Character = "b", isPersistent: Bool = false, machine: Character = "1") {
      var configuration = Configuration()
      if !isPersistent { configuration.savePoints.points = [] }
      let identity = NodeCore.Identity(
        runID: String(repeating: start, count: 32) + String(repeating: machine, count: 8))
      let clock = FollowingClock(start: now)
      core = NodeCore(
        configuration: configuration, identity: identity, random: SplitMix64(seed: UInt64(start.asciiValue ?? 0)),
        now: now,
        monotonicNanoseconds: clock.reader)
      clock.engine = core.engine
      core.beginLoading(totalBytes: 0, now: now)
      core.finishLoading(now: now)
    }

    func connect() throws -> Session {
      try core.openSession(address: "127.0.0.1:1000", localAddress: "", now: now).get()
    }

    func ask(_ session: Session, _ words: String...) -> String {
      RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { _ = core.receive(session, $0, now: now) }
      return String(decoding: core.takeOutput(of: session), as: UTF8.self)
    }

    func ask(_ words: String...) -> String { ask(words) }
    func ask(_ words: [String]) -> String {
      guard let session = try? connect() else { return "" }
      RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { _ = core.receive(session, $0, now: now) }
      defer { core.closeSession(session, now: now) }
      return String(decoding: core.takeOutput(of: session), as: UTF8.self)
    }

    /// Lets time pass, while the replica asks every second.
    func pass(seconds: Int64, _ replica: () -> Void = {}) {
      for _ in 0..<seconds {
        now += 1000
        core.tick(now: now)
        replica()
      }
    }

    var historyID: String { core.history.replid.description }
  }

  /// The history that a replica of the node's earlier run asks to continue.
  private static let lost = Host(start: "a").historyID
  private static let refusal =
    "-NOMASTERLINK this primary started empty, and the replica at 127.0.0.1 has data of the history "

  @Test(arguments: [true, false])
  func `a primary with a new host name keeps only a replica waiting that returns to its address`(returns: Bool) throws {
    let host = Host(isPersistent: true, machine: "2")
    let replica = try host.connect()
    #expect(host.ask(replica, "REPLCONF", "capa", returns ? "tern-returning" : "psync2") == "+OK\r\n")
    #expect(host.ask(replica, "PSYNC", Self.lost, "1000").hasPrefix(Self.refusal) == returns)
  }

  struct Row: Sendable, CustomTestStringConvertible {
    var hasKeys: Bool
    var isWatched: Bool
    var hasLostFiles: Bool
    /// Clients, and the PINGs of sentinels.
    var serves: (clients: Bool, sentinels: Bool)
    var testDescription: String {
      """
      \(hasKeys ? "keys" : "no keys"), \(isWatched ? "a sentinel" : "no sentinel"), files \
      \(hasLostFiles ? "lost" : "never kept")
      """
    }
  }

  @Test(arguments: [
    Row(hasKeys: false, isWatched: true, hasLostFiles: false, serves: (false, false)),
    Row(hasKeys: false, isWatched: true, hasLostFiles: true, serves: (false, false)),
    Row(hasKeys: false, isWatched: false, hasLostFiles: true, serves: (false, false)),
    Row(hasKeys: false, isWatched: false, hasLostFiles: false, serves: (true, true)),
    Row(hasKeys: true, isWatched: true, hasLostFiles: false, serves: (false, false)),
    Row(hasKeys: true, isWatched: true, hasLostFiles: true, serves: (false, false)),
    Row(hasKeys: true, isWatched: false, hasLostFiles: true, serves: (true, true)),
    Row(hasKeys: true, isWatched: false, hasLostFiles: false, serves: (true, true)),
  ])
  func `a replica that has the lost data waits, and clients are refused only if the data can be recovered`(row: Row)
    throws
  {
    let host = Host(isPersistent: row.hasLostFiles)
    if row.hasKeys { #expect(host.ask("SET", "early", "1") == "+OK\r\n") }
    let sentinel = try host.connect()
    _ = host.ask(sentinel, "CLIENT", "SETNAME", "sentinel-0123abcd-cmd")
    let listener = try host.connect()
    if row.isWatched { _ = host.ask(listener, "SUBSCRIBE", "__sentinel__:hello") }
    #expect(host.ask("PSYNC", Self.lost, "501").hasPrefix(Self.refusal + Self.lost + " up to offset 500"))
    #expect(host.ask("INFO", "replication").contains("tern_refusal:this primary started empty"))
    #expect(host.ask("GET", "early").hasPrefix(row.serves.clients ? "$" : "-EMPTYSTART this primary started empty"))
    #expect(host.ask("PING").hasPrefix(row.serves.clients ? "+PONG" : "-EMPTYSTART "))
    #expect(host.ask(sentinel, "PING").hasPrefix(row.serves.sentinels ? "+PONG" : "-EMPTYSTART "))

    var answer = ""
    host.pass(seconds: 90) { answer = host.ask("PSYNC", Self.lost, "501") }
    #expect(answer.hasPrefix("-NOMASTERLINK"), "\(answer)")
    #expect(host.ask("PING").hasPrefix("+PONG") == row.serves.clients)

    // The reason disappears when no replica asks any more.
    host.pass(seconds: 20)
    #expect(host.ask("PING") == "+PONG\r\n" && host.ask(sentinel, "PING") == "+PONG\r\n")
    #expect(!host.ask("INFO", "replication").contains("tern_refusal"))
    // A replica that was away for a while is not emptied when it returns.
    #expect(host.ask("PSYNC", Self.lost, "501").hasPrefix("-NOMASTERLINK"))
  }

  @Test func `a primary with keys serves again if the sentinels cannot promote the replica`() throws {
    let host = Host()
    #expect(host.ask("SET", "early", "1") == "+OK\r\n")
    _ = host.ask(try host.connect(), "SUBSCRIBE", "__sentinel__:hello")
    var answer: String = ""
    host.pass(seconds: 170) { answer = host.ask("PSYNC", Self.lost, "501") }
    #expect(host.ask("GET", "early").hasPrefix("-EMPTYSTART "))
    host.pass(seconds: 20) { answer = host.ask("PSYNC", Self.lost, "501") }
    #expect(host.ask("GET", "early") == "$1\r\n1\r\n")
    #expect(answer.hasPrefix("-NOMASTERLINK"))
  }

  @Test(arguments: 501...514)
  func `with a sentinel, a replica keeps its data whatever the length of its history`(offset: Int) throws {
    let host: Host = Host()
    _ = host.ask(try host.connect(), "SUBSCRIBE", "__sentinel__:hello")
    var answer: String = ""
    host.pass(seconds: 10) { answer = host.ask("PSYNC", Self.lost, "\(offset)") }
    #expect(answer.hasPrefix("-NOMASTERLINK"))
    #expect(host.ask("PING").hasPrefix("-EMPTYSTART"))
  }

  @Test func `a replica of another primary is synced at once, and no client is refused`() {
    let another = Host(start: "a", machine: "2").historyID
    for isPersistent in [true, false] {
      for (id, offset) in [("?", "-1"), (another, "501"), (String(repeating: "c", count: 40), "501"), (Self.lost, "1")]
      {
        let host = Host(isPersistent: isPersistent)
        #expect(!host.ask("PSYNC", id, offset).hasPrefix("-"), "\(id) \(offset)")
        #expect(host.ask("PING") == "+PONG\r\n")
      }
    }
  }

  @Test
  func `a replica without keys, or with only keepalives after its position, does not stop clients from being served`()
    throws
  {
    for isSaid in [true, false] {
      let host = Host(isPersistent: true)
      let replica = try host.connect()
      if isSaid { #expect(host.ask(replica, "REPLCONF", "capa", "tern-empty") == "+OK\r\n") }
      _ = host.ask(replica, "PSYNC", Self.lost, isSaid ? "501" : "141")
      #expect(host.ask("PING") == "+PONG\r\n")
      host.pass(seconds: 6)
      _ = host.ask(replica, "REPLCONF", "capa", isSaid ? "tern-empty" : "eof")
      #expect(!host.ask(replica, "PSYNC", Self.lost, isSaid ? "501" : "141").hasPrefix("-"))
    }
  }

  @Test func `a replica of this start comes back under a name that this start gave`() {
    let host = Host(isPersistent: true)
    let first = host.historyID
    host.core.renewHistory()
    #expect(host.historyID != first)
    #expect(!host.ask("PSYNC", first, "501").hasPrefix("-"))
    #expect(host.ask("PING") == "+PONG\r\n")
  }

  /// One of Redis's begins with PING, and tries again a second later if that is refused.
  @Test(arguments: [true, false])
  func `a replica that is refused PING still keeps an empty primary from serving`(isWatched: Bool) throws {
    let host = Host(isPersistent: true)
    if isWatched { _ = host.ask(try host.connect(), "SUBSCRIBE", "__sentinel__:hello") }
    let sentinel = try host.connect()
    _ = host.ask(sentinel, "CLIENT", "SETNAME", "sentinel-0123abcd-cmd")
    _ = host.ask("PSYNC", Self.lost, "501")
    var questions = 0
    host.pass(seconds: 60) {
      #expect(host.ask("GET", "a").hasPrefix("-EMPTYSTART "))
      #expect(host.ask(sentinel, "PING").hasPrefix("-EMPTYSTART "))
      if host.ask("PING") == "+PONG\r\n" {
        questions += 1
        #expect(host.ask("PSYNC", Self.lost, "501").hasPrefix("-NOMASTERLINK "))
      }
    }
    #expect(questions > 3)
  }

  @Test
  func `after the replica's promotion sentinels get their PING, and clients wait until this primary is a replica`()
    throws
  {
    let host = Host(isPersistent: true)
    _ = host.ask(try host.connect(), "SUBSCRIBE", "__sentinel__:hello")
    _ = host.ask("PSYNC", Self.lost, "501")
    host.pass(seconds: 6)
    #expect(host.ask("PING") == "+PONG\r\n")
    #expect(host.ask("SET", "a", "1").hasPrefix("-EMPTYSTART "))
    host.pass(seconds: 8)
    #expect(host.ask("SET", "a", "1").hasPrefix("-EMPTYSTART "))
    // No sentinel has sent an order: the replica was not promoted, but is gone.
    host.pass(seconds: 5)
    #expect(host.ask("SET", "a", "1") == "+OK\r\n")
  }

  @Test func `an operator's word ends it`() {
    for words in [["CONFIG", "SET", "tern-safe-start", "no"], ["REPLICAOF", "127.0.0.1", "7000"]] {
      let host = Host(isPersistent: true)
      _ = host.ask("PSYNC", Self.lost, "501")
      #expect(host.ask("PING").hasPrefix("-EMPTYSTART "))
      #expect(host.ask(words) == "+OK\r\n")
      #expect(host.ask("PING") == "+PONG\r\n")
      if words.count == 4 { #expect(!host.ask("PSYNC", Self.lost, "501").hasPrefix("-")) }
    }
  }

  @Test func `a sentinel that goes away leaves a cache that serves`() throws {
    let host = Host()
    let listener = try host.connect()
    _ = host.ask(listener, "SUBSCRIBE", "__sentinel__:hello")
    _ = host.ask("PSYNC", Self.lost, "501")
    #expect(host.ask("PING").hasPrefix("-EMPTYSTART "))
    host.core.closeSession(listener, now: host.now)
    // It reconnects from time to time.
    host.pass(seconds: 1) { _ = host.ask("PSYNC", Self.lost, "501") }
    #expect(host.ask("PING").hasPrefix("-EMPTYSTART "))
    host.pass(seconds: 5) { _ = host.ask("PSYNC", Self.lost, "501") }
    #expect(host.ask("PING") == "+PONG\r\n")
    #expect(host.ask("PSYNC", Self.lost, "501").hasPrefix("-NOMASTERLINK"))
  }

  @Test func `a replica that gets data gets a past with them`() throws {
    let host = Host()
    #expect(host.ask("PSYNC", "?", "-1").contains(#/FULLRESYNC [0-9a-f]{40} 0\r\n/#))
    let other = Host()
    #expect(other.ask("SET", "a", "1") == "+OK\r\n")
    let answer = other.ask("PSYNC", "?", "-1")
    let offset = try #require(answer.firstMatch(of: #/FULLRESYNC [0-9a-f]{40} (\d+)\r\n/#)?.1)
    #expect(try #require(Int(offset)) > 0)
  }
}
