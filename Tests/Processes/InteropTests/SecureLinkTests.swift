import SampleSupport
import TernEngine
import TestSupport
import Testing

/// TLS between processes, with Debian's Redis as one of them.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct SecureLinkTests {
  private static let key = "key-46283"
  private static let value = "value-73625"

  @Test(arguments: [true, false])
  func `keys, values and passwords are unreadable on the network`(isEncrypted: Bool) async throws {
    let company = try await SecureCompany(
      nodes: [.tern, .tern, .redis], sentinels: [.tern, .redis], isEncrypted: isEncrypted)
    _ = try await company.primary(replicas: 2)
    if isEncrypted {
      #expect(try company.app(0, "SET", Self.key, Self.value) == "OK")
    } else {
      #expect(try await company.ask(company.nodes[0], "SET", Self.key, Self.value).text == "OK")
    }
    for node in company.nodes[1...] {
      try await node.wait("the value", within: .seconds(30)) {
        let found = try await company.ask(node, "GET", Self.key)
        return found.text == Self.value ? nil : "\(found)"
      }
    }
    let secrets = [Self.key, Self.value, SecureCompany.passwords.replica, SecureCompany.passwords.sentinel]
    // Without TLS all of them are there, so the recording would show them.
    #expect(company.recorded(secrets + [SecureCompany.passwords.app]) == (isEncrypted ? [] : secrets))
    #expect(company.transcript.bytes.count > 10_000)
    try await company.end()
  }

  @Test(arguments: [[ServerProgram.tern, .tern, .tern], [.redis, .tern, .redis]])
  func `a company with TLS on every link survives a kill and a partition`(programs: [ServerProgram]) async throws {
    let company = try await SecureCompany(nodes: programs, sentinels: [.tern, .tern, .redis])
    var leader = try await company.primary(replicas: 2)
    #expect(try company.app(leader, "SET", "a", "1") == "OK")
    #expect(try company.app(leader, "WAIT", "2", "10000") == "2")

    let killed = leader
    try await company.nodes[killed].kill()
    leader = try await company.primary(besides: killed, replicas: 1)
    #expect(try company.app(leader, "GET", "a") == "1")
    #expect(try company.app(leader, "SET", "b", "2") == "OK")
    #expect(try company.app(leader, "WAIT", "1", "10000") == "1")

    // Back as a replica.
    let back = try await company.nodes[killed].restarted()
    _ = try await company.primary(replicas: 2)
    #expect(try company.app(leader, "WAIT", "2", "10000") == "2")

    let partitioned = leader
    company.proxies[partitioned].shut()
    leader = try await company.primary(besides: partitioned, replicas: 1)
    #expect(try company.app(leader, "SET", "c", "3") == "OK")
    company.proxies[partitioned].open()
    #expect(try await company.primary(replicas: 2) == leader)
    #expect(try company.app(leader, "WAIT", "2", "10000") == "2")
    #expect(try company.app(partitioned, "MGET", "a", "b", "c") == "1\n2\n3")
    try await back.kill()
    try await company.end()
  }

  @Test func `a rolling restart with TLS on every link loses nothing`() async throws {
    let company = try await SecureCompany(nodes: [.tern, .tern, .tern], sentinels: [.tern, .tern, .redis])
    var leader = try await company.primary(replicas: 2)
    var restarted: [ServerProcess] = []
    // The leader comes last, after it has handed over.
    for n in company.nodes.indices.filter({ $0 != leader }) + [leader] {
      if n == leader {
        let sentinel = try await company.sentinels[0].connect(commandTimeout: .seconds(20))
        try await company.sentinels[0].wait("a failover on demand", within: .seconds(60)) {
          let reply = try await sentinel.send("SENTINEL", "FAILOVER", "mymaster")
          return reply.text == "OK" ? nil : "\(reply)"
        }
        leader = try await company.primary(besides: n, replicas: 2)
      }
      #expect(try company.app(leader, "INCR", "restarts") == "\(restarted.count + 1)")
      #expect(try company.app(leader, "WAIT", "2", "10000") == "2")
      #expect(await company.nodes[n].stop() == .exited(0))
      restarted.append(try await company.nodes[n].restarted())
      #expect(try await company.primary(replicas: 2) == leader)
    }
    #expect(try company.app(leader, "WAIT", "2", "10000") == "2")
    for n in company.nodes.indices { #expect(try company.app(n, "GET", "restarts") == "3") }
    try await ServerProcess.kill(restarted)
    try await company.end()
  }
}
