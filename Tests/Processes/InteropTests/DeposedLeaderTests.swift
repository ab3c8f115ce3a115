import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

@Suite(.long, .timeLimit(.minutes(5))) struct DeposedLeaderTests {
  @Test(arguments: [false, true])
  func `its last writes never reach its Redis replica, leave its data, and are set aside`(restarts: Bool) async throws {
    var (old, others) = try await BusyLeaderTests.startCluster(["tern-election-timeout 3000"])
    let replica = try await ServerProcess.start(.redis)
    try await replica.follow(old.port)
    for command in [["HSET", "h", "f", "1"], ["SET", "k", "kept"]] { #expect(try await !old.ask(command).isError) }
    for other in others { try await other.waitForTrustOnDisk() }
    try await replica.wait("the committed writes", within: .seconds(60)) {
      try await replica.ask("GET", "k").text == "kept" ? nil : "not yet"
    }
    try await ServerProcess.kill(others)
    let tail = [
      ["CLIENT", "DURABILITY", "async"], ["SET", "k", "undone"], ["DEL", "h"], ["WAITAOF", "1", "0", "0"],
    ]
    #expect(try await !old.connect(commandTimeout: .seconds(60)).pipeline(tail).contains { $0.isError })
    #expect(try await replica.ask("GET", "k").text == "kept")
    if restarts { try await old.kill() } else { old.signal(SIGSTOP) }
    others = [try await others[0].restarted(), try await others[1].restarted()]
    try await others[0].wait("a leader", within: .seconds(60)) {
      (try? await others[0].ask("GET", "k").text) == "kept" ? nil : "none"
    }
    if restarts { old = try await old.restarted() } else { old.signal(SIGCONT) }

    for server in [old, replica] {
      try await server.wait("the old value", within: .seconds(60)) {
        (try? await server.ask("GET", "k").text) == "kept" ? nil : "another"
      }
      #expect(try await server.ask("HGET", "h", "f").text == "1")
    }
    #expect(try await old.info()["tern_log_cuts"] == "1")
    if restarts { #expect(try await old.info()["tern_reloads"] == "0") }
    try await old.waitForLog("Truncated the AOF")
    for other in others { #expect(try await other.info("stats")["sync_full"] == "0") }
    try await old.waitForLog("The removed commands are kept")
    let folder = old.directory.file("tern-aside/tails")
    let name = try #require(try FileManager.default.contentsOfDirectory(atPath: folder).first)
    #expect(try String(contentsOfFile: folder + "/" + name, encoding: .utf8).contains("undone"))
    try await ServerProcess.kill([old, replica] + others)
  }
}

extension ServerProcess {
  /// Afterwards, a member that syncs each write counts in elections even after a crash.
  func waitForTrustOnDisk() async throws {
    try await wait("its trust on disk", within: .seconds(60)) {
      let state = try String(contentsOfFile: directory.file("tern-quorum.state"), encoding: .utf8)
      return state.contains("disk 1") && !state.contains("learner") ? nil : state
    }
  }
}
