import Tern
import TernTesting
import Testing

/// One voter runs a program with fewer types than the others.
@Suite struct SecondProgramTests {
  private struct Kennel: Record { var id: Int }

  private struct Hound: Record {
    var id: Int
    var kennel: Int
    static let indexes = [reference(\.kennel, to: Kennel.self, onDelete: .cascade)]
  }

  private struct Feed: CustomCommand {
    static let name = "KENNEL.FEED"
    func run(_ db: borrowing Writer) throws -> Int { try db.increment("meals") }
  }

  @Test func `the doctor names what an instance lacks`() throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    func diagnosis() throws -> String {
      cluster.advance(by: .seconds(2))
      return try cluster.instances[0].health.lines.joined(separator: "\n")
    }
    for instance in cluster.instances.prefix(2) {
      _ = instance.keyspace.records(Kennel.self)
      instance.keyspace.register(Feed.self)
    }
    #expect(
      try diagnosis().hasPrefix("SAFE")
        && diagnosis().contains("lacks the collection 'kennel' and the command 'KENNEL.FEED'"))
    for instance in cluster.instances.prefix(2) { _ = instance.keyspace.records(Hound.self) }
    #expect(try diagnosis().hasPrefix("SAFE") && diagnosis().contains("'hound', 'kennel'"))
    _ = cluster.instances[2].keyspace.records(Hound.self)
    #expect(try !diagnosis().contains("'hound'"))
  }
}
