import Foundation
import TernEngine
import TestSupport
import Testing

@testable import Tern

/// Two programs in processes of their own, and this one as the third member, compare their data.
@Suite(.long, .timeLimit(.minutes(5))) struct ComparedMembersTests {
  @Test(.enabled(if: TransactionPlants.areCompiledIn))
  func `a follower that has removed a key outside the log is found, and copies the data again`() async throws {
    let first = try FreePorts.consecutive(6)
    let addresses = (first..<first + 3).map { "127.0.0.1:\($0)" }
    func settings(port: Int) -> [String] {
      [
        "tern-join " + addresses.joined(separator: " "), "tern-sentinel-port \(port + 3)", "appendonly yes",
        "tern-election-timeout 30000", "tern-check-interval 0", "repl-diskless-sync-delay 0",
      ]
    }
    let others = try [first, first + 1].map {
      try MemberProcess(name: "m\($0)", port: $0, configuration: settings(port: $0))
    }
    for member in others { try member.start() }
    defer { for member in others { member.signal(SIGKILL) } }
    let directory = try TemporaryDirectory()
    let text = (settings(port: first + 2) + ["shutdown-timeout 0"]).joined(separator: "\n")
    let node = try Node(configuration: .init(port: first + 2, directory: directory.path, text: text))
    try node.start()
    defer { withExtendedLifetime(directory) { node.stop() } }
    try await TestSupport.waitUntil("a cluster", within: .seconds(120)) { try node.health.tolerance == 1 }
    let own = try #require(try node.members.first { $0.endpoint?.port == first + 2 })
    if own.isLeader { try await node.handOver() }

    try await node.keyspace.set("hold", "ada", expiresIn: .seconds(1800))
    try await TestSupport.waitUntil("agreement", within: .seconds(120)) { try await node.compareMembers().allAgree }
    var isFirstRun = true
    try await TransactionPlants.$planted.withValue(.expiresOnFollower) {
      try await node.keyspace.transaction { db in
        // Stands for a follower that has not yet received a longer lifetime when the old one ends.
        if isFirstRun { db.database.engine.leaderClockOffset += 3_600_000 }
        // The planted bug has removed the key for good, so a second read would conflict for ever.
        if isFirstRun { _ = db.exists("hold") }
        isFirstRun = false
      }
    }
    #expect(try !node.localData.read { $0.exists("hold") })

    let comparison = try await node.compareMembers()
    #expect(comparison.differences.map(\.member) == [own.id])
    #expect(comparison.differences.map(\.keys) == [["hold"]])
    let otherInfo = try TestClient(port: first)
    try await TestSupport.waitUntil("the alarm of another member") {
      try otherInfo.info("persistence")["tern_check_difference0"] == "\(own.id) 'hold' (missing)"
    }
    try await TestSupport.waitUntil("the copy", within: .seconds(120)) { try await node.compareMembers().allAgree }
    #expect(try node.localData.read { $0.exists("hold") })
    try await TestSupport.waitUntil("files in tern-aside") {
      FileManager.default.fileExists(atPath: directory.file("tern-aside"))
    }
  }

  @Test func `a node without a cluster refuses to compare`() async throws {
    let node = try Node(configuration: .init())
    try node.start()
    defer { node.stop() }
    let error = await #expect(throws: TernError.self) { try await node.compareMembers() }
    #expect(error?.code == .refused)
  }
}
