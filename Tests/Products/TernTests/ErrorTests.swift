import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import Tern

/// The errors that a program sees.
@Suite(.serialized, .timeLimit(.minutes(3))) struct ErrorTests {
  private func withPair(_ body: (_ primary: Node, _ replica: Node) async throws -> Void) async throws {
    let primary = try started(.init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    let port = try #require(primary.port)
    let replica = try started(.init(port: 0, replicaOf: .init(host: "127.0.0.1", port: port)))
    defer { replica.stop() }
    try await waitUntil("no replica") { try primary.topology.replicas.count == 1 }
    try await body(primary, replica)
  }

  // MARK: the server's words

  @Test func `an error from a command contains the server's code word`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.xgroupCreate("jobs", group: "workers", idSelector: .newId, mkstream: true)
    let again = await failure { try data.xgroupCreate("jobs", group: "workers", idSelector: .newId) }
    #expect(again?.code == .other && again?.serverCode == "BUSYGROUP" && again?.isOutcomeUnknown == false)
    let group = await failure { _ = try data.command("XREADGROUP", "GROUP", "none", "me", "STREAMS", "jobs", ">") }
    #expect(group?.code == .other && group?.serverCode == "NOGROUP")
    try data.set("text", "no number")
    let dump = try #require(try data.dump("text"))
    #expect(await failure { _ = try data.command("RESTORE", "text", "0", dump) }?.serverCode == "BUSYKEY")
    let type = await failure { try data.rpush("text", elements: ["a"]) }
    #expect(type?.code == .wrongType && type?.serverCode == "WRONGTYPE")
    let number = await failure { try data.increment("text") }
    #expect(number?.code == .notAnInteger && number?.serverCode == "ERR")
    let closure = await failure {
      try data.write { db in try db.xgroupCreate("jobs", group: "workers", idSelector: .newId) }
    }
    #expect(closure?.serverCode == "BUSYGROUP")
    // Tern's own.
    #expect(await failure { _ = try data.get("text", as: Int.self) }.map { $0.serverCode == nil } == true)
    #expect(await failure { try Node().standalone().set("a", 1) }.map { $0.serverCode == nil } == true)
  }

  @Test func `a word is one that a server would use`() {
    #expect(TernError(line: "BUSYGROUP Consumer Group name already exists").serverCode == "BUSYGROUP")
    #expect(TernError(line: "NOSCRIPT").serverCode == "NOSCRIPT")
    for line in ["", " ERR", "no code", "Err x", "-ERR x"] {
      #expect(TernError(line: line).serverCode == nil, "\(line)")
    }
    #expect(TernError(.conflict, "").serverCode == nil)
    #expect(TernError(.other, "", serverCode: "BUSYKEY").serverCode == "BUSYKEY")
  }

  @Test func `an error from the leader has the same code word on every node`() async throws {
    try await withPair { primary, replica in
      try primary.standalone().xgroupCreate("jobs", group: "workers", idSelector: .newId, mkstream: true)
      for node in [primary, replica] {
        let error = await failure { try await node.keyspace.xgroupCreate("jobs", group: "workers", idSelector: .newId) }
        #expect(error?.code == .other && error?.serverCode == "BUSYGROUP" && error?.isOutcomeUnknown == false)
      }
    }
  }

  // MARK: outcomes of writes

  @Test func `an undecodable reply arrives after the write, and the error reports that`() async throws {
    try await withPair { primary, replica in
      let refused = TernError(.notConvertible, "no use for it")
      let counting = KeyspaceCommand<Int>.incr("n").map { (_: Int) throws(TernError) -> String in throw refused }
      let reading = KeyspaceCommand<Bytes?>.get("n").map { (_: Bytes?) throws(TernError) -> String in throw refused }
      for (round, node) in [replica, primary].enumerated() {
        let error = await failure { _ = try await node.keyspace.run(counting) }
        #expect(error?.code == .notConvertible && error?.message == refused.message && error?.isOutcomeUnknown == true)
        #expect(
          await failure { _ = try await withToken { try await node.keyspace.run(counting) } }?.isOutcomeUnknown == true)
        #expect(await failure { _ = try await node.keyspace.run(reading) } == refused)
        let (count, text) = try await node.keyspace.pipelineResults(counting, reading)
        #expect(throws: TernError.self) { try count.get() }
        if case .failure(let error) = count { #expect(error.isOutcomeUnknown) }
        #expect(text == .failure(refused))
        let all = try await node.keyspace.pipelineResults([counting, counting])
        #expect(all.count == 2)
        for result in all {
          if case .failure(let error) = result { #expect(error.isOutcomeUnknown) } else { Issue.record("\(result)") }
        }
        // All were run.
        #expect(try primary.standalone().get("n") == (round + 1) * 5)
      }
      // An error reply of the leader means that nothing changed.
      try primary.standalone().set("text", "no number")
      let answered = await failure { _ = try await replica.keyspace.incr("text") }
      #expect(answered?.code == .notAnInteger && answered?.isOutcomeUnknown == false)
    }
  }

  @Test func `a leader that disappears silently delays no call once another leads`() async throws {
    try await withPair { primary, replica in
      #expect(try await replica.keyspace.incr("n") == 1)
      try await waitUntil("the replica does not follow") { try replica.localData.get("n") == 1 }
      // Like a node that has lost power: it accepts data, and never answers.
      let client = try TestClient(port: try #require(primary.port))
      let sentinel = try TestClient(port: try #require(replica.port))
      #expect(try client.command("CLIENT", "PAUSE", "100000", "ALL").text == "OK")
      let began = ContinuousClock.now
      async let written = replica.keyspace.with(timeLimit: .seconds(90)).incr("n")
      try await waitUntil("the write was not sent") {
        primary.host.withCore { core in core.engine.sessions.values.contains { $0.gates.contains(.blocked) } }
      }
      async let read = replica.keyspace.with(timeLimit: .seconds(90)).get("n", as: Int.self)
      #expect(try sentinel.command("REPLICAOF", "NO", "ONE").text == "OK")
      let (sum, value) = try await (written, read)
      #expect(sum == 2 && [1, 2].contains(value))
      #expect(ContinuousClock.now - began < .seconds(60))
    }
  }

  @Test func `a leader whose EXEC answers something else may have run it`() throws {
    let node = try Node()
    let queued: [RESPValue] = [.simpleString(Array("OK".utf8)), .simpleString(Array("QUEUED".utf8))]
    for (command, isUnknown) in [
      (KeyspaceCommand<Int>.incr("n").request, true), (KeyspaceCommand<Bytes?>.get("n").request, false),
    ] {
      var batch = ForwardedBatch([command], node.commandTable)
      batch.isTransaction = true
      for answer in [[], queued + [.null], queued + [.array([])], queued + [.array([.integer(1), .integer(2)])]]
        as [[RESPValue]]
      {
        #expect {
          _ = try batch.verdict(on: answer)
        } throws: { error in
          let error = error as? TernError
          return error?.code == .other && error?.isOutcomeUnknown == isUnknown
        }
      }
      // Without MULTI, the command has run by itself.
      #expect {
        _ = try batch.verdict(on: [
          .error(Array("NOPERM no MULTI".utf8)), .integer(1), .error(Array("ERR EXEC without MULTI".utf8)),
        ])
      } throws: { error in
        (error as? TernError)?.isOutcomeUnknown == isUnknown
      }
      // If EXEC itself was refused, nothing was executed.
      #expect {
        _ = try batch.verdict(on: queued + [.error(Array("EXECABORT Transaction discarded".utf8))])
      } throws: { error in
        (error as? TernError)?.isOutcomeUnknown == false
      }
    }
  }
}
