import TernEngine
import Testing

@testable import TernNode

extension FailoverTests.Host {
  fileprivate func send(_ session: Session, _ words: [String]) -> String {
    RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { _ = core.receive(session, $0, now: now) }
    return String(decoding: core.takeOutput(of: session), as: UTF8.self)
  }
}

/// `CLIENT CAPA redirect`. The expected replies are Valkey's.
struct ReplicaReferralTests {
  private static let redirect = "-REDIRECT 10.0.0.1:6379\r\n"

  private func willing(_ host: FailoverTests.Host) -> Session {
    let client = host.connect()
    #expect(host.send(client, "CLIENT", "CAPA", "another", "Redirect") == "+OK\r\n")
    return client
  }

  private func replica(_ change: (inout Configuration) -> Void = { _ in }) -> FailoverTests.Host {
    let host = FailoverTests.Host(change)
    _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
    return host
  }

  @Test func `reads and writes are redirected to the primary, and commands about the server are answered`() {
    for isReadOnly in [true, false] {
      let host = replica { $0.replicaReadOnly = isReadOnly }
      let client = willing(host)
      for words in [["GET", "a"], ["SET", "a", "1"], ["DBSIZE"], ["KEYS", "*"]] {
        #expect(host.send(client, words) == Self.redirect, "\(words)")
      }
      #expect(host.send(client, "PING") == "+PONG\r\n")
      #expect(host.send(client, "PUBLISH", "a", "b") == ":0\r\n")
    }
  }

  @Test func `after READONLY a client reads here, until READWRITE or RESET`() {
    let host = replica()
    let client = willing(host)
    #expect(host.send(client, "READONLY") == "+OK\r\n" && host.send(client, "GET", "a") == "$-1\r\n")
    #expect(host.send(client, "SET", "a", "1") == Self.redirect)
    #expect(host.send(client, "READWRITE") == "+OK\r\n" && host.send(client, "GET", "a") == Self.redirect)
    #expect(host.send(client, "READONLY") == "+OK\r\n" && host.send(client, "RESET") == "+RESET\r\n")
    #expect(host.send(client, "GET", "a") == Self.redirect)
    let other = host.connect()
    #expect(host.send(other, "READONLY") == "+OK\r\n")
    #expect(host.send(other, "GET", "a") == "$-1\r\n" && host.send(other, "SET", "a", "1").hasPrefix("-READONLY"))
  }

  /// valkey-swift opens its connections to replicas in this order.
  @Test func `READONLY also counts before the capability`() {
    let host = replica()
    let client = host.connect()
    #expect(host.send(client, "READONLY") == "+OK\r\n")
    #expect(host.send(client, "CLIENT", "CAPA", "redirect") == "+OK\r\n")
    #expect(host.send(client, "GET", "a") == "$-1\r\n")
    #expect(host.send(client, "SET", "a", "1") == Self.redirect)
  }

  @Test func `a transaction is refused where it is queued, or by EXEC if the role has changed since`() {
    let host = replica()
    let client = willing(host)
    #expect(host.send(client, "MULTI") == "+OK\r\n" && host.send(client, "GET", "a") == Self.redirect)
    #expect(host.send(client, "EXEC").hasPrefix("-EXECABORT"))
    _ = host.send(host.connect(), "REPLICAOF", "NO", "ONE")
    for words in [["GET", "a"], ["INCR", "a"]] {
      #expect(host.send(client, "MULTI") == "+OK\r\n" && host.send(client, words[0], words[1]) == "+QUEUED\r\n")
      _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
      #expect(host.send(client, "EXEC") == Self.redirect)
      _ = host.send(host.connect(), "REPLICAOF", "NO", "ONE")
      #expect(host.send(client, "EXEC") == "-ERR EXEC without MULTI\r\n")
    }
  }

  @Test func `clients that wait when the node becomes a replica are sent on, and those that may read here wait on`() {
    let host = FailoverTests.Host()
    let (popper, reader, plain) = (willing(host), willing(host), host.connect())
    _ = host.send(reader, "READONLY")
    for client in [popper, plain] { #expect(host.send(client, "BLPOP", "l", "0") == "") }
    #expect(host.send(reader, "XREAD", "BLOCK", "0", "STREAMS", "s", "$") == "")
    _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
    func output(_ session: Session) -> String { String(decoding: host.core.takeOutput(of: session), as: UTF8.self) }
    #expect(output(popper) == Self.redirect && !popper.gates.contains(.closing))
    #expect(output(reader) == "" && reader.gates.contains(.blocked))
    #expect(output(plain).hasPrefix("-UNBLOCKED") && plain.gates.contains(.closing))
  }

  @Test func `a client's write after its own FAILOVER waits until the roles have changed`() throws {
    let host = FailoverTests.Host()
    let (client, replica) = (willing(host), host.attachReplica())
    _ = host.sentToPrimary()
    #expect(host.send(client, "FAILOVER", "TO", "127.0.0.1", "7000") == "+OK\r\n")
    #expect(host.send(client, "SET", "a", "1") == "")
    host.acknowledge(replica)
    let link = try #require(host.sentToPrimary().link)
    #expect(host.shakeHands(link).hasSuffix("FAILOVER\r\n"))
    host.receive(link: link, "+CONTINUE \(String(repeating: "b", count: 40))\r\n")
    #expect(host.core.isReplica)
    #expect(!client.gates.contains(.blocked))
  }

  @Test(arguments: [false, true])
  func `a blocked client is sent on only when FAILOVER has succeeded`(isAborted: Bool) throws {
    let host = FailoverTests.Host()
    let (popper, admin, replica) = (willing(host), willing(host), host.attachReplica())
    func output() -> String { String(decoding: host.core.takeOutput(of: popper), as: UTF8.self) }
    _ = host.sentToPrimary()
    #expect(host.send(popper, "BLPOP", "l", "0") == "")
    #expect(host.send(admin, "FAILOVER", "TO", "127.0.0.1", "7000") == "+OK\r\n")
    host.acknowledge(replica)
    let link = try #require(host.sentToPrimary().link)
    #expect(host.shakeHands(link).hasSuffix("FAILOVER\r\n"))
    #expect(output() == "")
    if isAborted {
      #expect(host.send(admin, "FAILOVER", "ABORT") == "+OK\r\n" && host.send(admin, "RPUSH", "l", "a") == ":1\r\n")
      #expect(output() == "*2\r\n$1\r\nl\r\n$1\r\na\r\n")
    } else {
      let push = String(decoding: RESPCommand.encode("RPUSH", "l", "a"), as: UTF8.self)
      host.receive(link: link, "+CONTINUE \(String(repeating: "b", count: 40))\r\n" + push)
      #expect(output() == "-REDIRECT 127.0.0.1:7000\r\n")
    }
  }

  @Test func `CLIENT LIST shows the capability, and other clients see no difference`() {
    let host = FailoverTests.Host()
    let client = willing(host)
    #expect(host.send(client, "CLIENT", "INFO").contains(" flags=N capa=r db=0 "))
    #expect(host.send(client, "GET", "a") == "$-1\r\n")
    #expect(!host.send(host.connect(), "CLIENT", "INFO").contains("capa"))
    #expect(host.send(client, "CLIENT", "CAPA").hasPrefix("-ERR wrong number of arguments"))
  }
}
