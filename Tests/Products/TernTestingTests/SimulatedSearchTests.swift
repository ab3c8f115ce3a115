import Foundation
import Tern
import TernDocuments
import TernQueryEngine
import TernTesting
import Testing

@Suite struct SimulatedSearchTests {
  /// `TERN_SEEDS=a-b` gives more.
  private static let seeds: [UInt64] = {
    let bounds: [UInt64] =
      ProcessInfo.processInfo.environment["TERN_SEEDS"]?.split(separator: "-").compactMap { UInt64($0) } ?? []
    return bounds.count == 2 ? Array(bounds[0]...bounds[1]) : [1, 2]
  }()

  @Test(arguments: seeds) func `acknowledged documents and indexes are found on every node after faults`(seed: UInt64)
    throws
  {
    let modules: [NodeModule] = [
      NodeModule(name: "ReJSON") { JSONCommands.all }, NodeModule(name: "search") { SearchCommands.make() },
    ]
    let cluster: SimulatedCluster = SimulatedCluster(
      seed: seed, clients: 0, durability: .quorum, storage: .always, modules: modules)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    var faults: SimulatedCluster.Faults = .mixed
    faults.wipeShare = 0.5
    cluster.sufferFaults(faults, for: .seconds(12))
    var acknowledged: [Int] = []
    for i in 0..<24 {
      let replies: [Reply?] = [
        try? cluster.redisClient.command("JSON.SET", "d\(i)", "$", "{\"n\":0}"),
        try? cluster.redisClient.command("FT.CREATE", "i\(i)", "ON", "JSON", "SCHEMA", "$.n", "AS", "n", "NUMERIC"),
        try? cluster.redisClient.command("JSON.NUMINCRBY", "d\(i)", "$.n", "\(i + 1)"),
      ]
      if replies.allSatisfy({ $0 != nil }) { acknowledged.append(i) }
      cluster.run(for: .milliseconds(500))
    }
    cluster.endFaults()
    #expect(cluster.run(for: .seconds(60), untilSettled: true) && !cluster.faultLog.isEmpty && !acknowledged.isEmpty)
    cluster.run(for: .seconds(1))
    #expect(cluster.disagreements == [])
    for name in cluster.nodeNames {
      for i in acknowledged {
        let reply: Reply = try cluster.read(on: name) {
          try $0.command("FT.SEARCH", "i\(i)", "@n:[\(i + 1) \(i + 1)]", "NOCONTENT")
        }
        #expect(reply["total_results"].integer == 1 && reply["results"][0]["id"].string == "d\(i)", "\(name): \(reply)")
      }
    }
  }
}
