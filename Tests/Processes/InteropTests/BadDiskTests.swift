import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Three server processes whose files are damaged or lost. `Tests/Processes/Faults/restore.py` does more of it under
/// load.
@Suite(.long, .timeLimit(.minutes(10))) struct BadDiskTests {
  @Test func `two members that are damaged at different places repair themselves from the third`() async throws {
    let cluster: EmbeddedCluster = try await EmbeddedCluster()
    try await cluster.write("first", "EUR 0100")
    try await cluster.write("second", "EUR 0200")
    try await ServerProcess.kill(cluster.nodes)
    // The others would be waited for if they had got further than the one that stays intact.
    let ends: [[Int]] = try cluster.nodes.map { node in
      let line: ArraySlice<UInt8> =
        try node.directory.read(".appendonlydir.appendonly.aof.seal").split(separator: 10).last ?? []
      return String(decoding: line, as: UTF8.self).split(separator: " ").prefix(2).compactMap { Int($0) }
    }
    let intact: Int = try #require(ends.indices.max { ends[$0].lexicographicallyPrecedes(ends[$1]) })
    let hurt: [Int] = (0..<3).filter { $0 != intact }
    for (member, value) in zip(hurt, ["EUR 0100", "EUR 0200"]) {
      let directory: TemporaryDirectory = cluster.nodes[member].directory
      for name in try directory.names("appendonlydir") {
        let bytes: [UInt8] = try directory.read("appendonlydir/\(name)")
        try directory.write(bytes.replacing(value.utf8, with: "EUR 9999".utf8), to: "appendonlydir/\(name)")
      }
      try await cluster.restart(member)
      #expect(try await cluster.nodes[member].info()["tern_trusted"] == "0")
      #expect(try !directory.names("tern-aside").isEmpty)
    }
    try await cluster.restart(intact)
    #expect(try await [cluster.read("first"), cluster.read("second")] == ["EUR 0100", "EUR 0200"])
    try await cluster.expectSameData()
    try await ServerProcess.kill(cluster.nodes)
  }

  @Test func `a member whose directory is a copy is not trusted, and one with a damaged sentinel state starts`()
    async throws
  {
    let cluster: EmbeddedCluster = try await EmbeddedCluster()
    try await cluster.write("key", "value")
    for node in cluster.nodes { try await node.waitForInfo("tern_trusted", "1") }
    try await ServerProcess.kill(cluster.nodes)
    let directory: TemporaryDirectory = cluster.nodes[0].directory
    for name in try directory.names() where name.hasPrefix("tern-quorum") {
      let bytes: [UInt8] = try directory.read(name)
      try FileManager.default.removeItem(atPath: directory.file(name))
      try directory.write(bytes, to: name)
    }
    try directory.write(Array("sentinel nonsense\n".utf8), to: "tern-sentinel-\(cluster.sentinel(0).port).state")
    try await cluster.restart(0)
    try await cluster.nodes[0].waitForLog("has been copied or restored")
    #expect(try await cluster.nodes[0].info()["tern_trusted"] == "0")
    for member in 1..<3 { try await cluster.restart(member) }
    #expect(try await cluster.read("key") == "value")
    #expect(!cluster.nodes[1].log.contains("has been copied"))
    try await ServerProcess.kill(cluster.nodes)
  }

  @Test func `a backup continues across a failover, and restores a new cluster`() async throws {
    let backups: TemporaryDirectory = try TemporaryDirectory()
    let lines: [String] = ["tern-backup-dir \(backups.path)", "tern-restore \(backups.path)"]
    let lost: EmbeddedCluster = try await EmbeddedCluster(lines: lines)
    try await lost.write("before", "1")
    try await awaitBackup(of: lost, in: backups)
    try await lost.nodes[try await lost.write("last", "2")].kill()
    try await lost.write("after", "3")
    try await awaitBackup(of: lost, in: backups)
    #expect(lost.nodes.contains { $0.log.contains("The backup continues") })
    try await ServerProcess.kill(lost.nodes.filter(\.isRunning))

    let new: EmbeddedCluster = try await EmbeddedCluster(lines: lines)
    #expect(try await [new.read("before"), new.read("last"), new.read("after")] == ["1", "2", "3"])
    try await new.expectSameData()
    try await new.nodes[0].wait("a new timeline", within: .seconds(60)) {
      new.nodes.contains { $0.log.contains("The backup has a new snapshot") } ? nil : "none yet"
    }
    try await ServerProcess.kill(new.nodes)
  }

  /// Waits until the backup has the log up to now, after a complete snapshot.
  private func awaitBackup(of cluster: EmbeddedCluster, in backups: TemporaryDirectory) async throws {
    let leader: ServerProcess = cluster.nodes[try await cluster.settle()]
    let offset: Int = Int(try await leader.info()["master_repl_offset"]) ?? .max
    try await leader.wait("the log in the backup", within: .seconds(60)) {
      try await cluster.write("more", "4")
      let ends: [Int] = try backups.names().filter { $0.hasSuffix(".log") }.compactMap {
        Int($0.split(separator: "-")[7])
      }
      return ends.contains { $0 >= offset } ? nil : "\(ends) of \(offset)"
    }
  }
}
