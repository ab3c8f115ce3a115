import Tern
import TernWire
import TestSupport
import Testing

@testable import TernQuorum
@testable import TernSimulation
@testable import TernTesting

@Suite(.long, .timeLimit(.minutes(5))) struct FinalVersionTests {
  private let cluster = SimulatedCluster(seed: 1, instances: 3)

  private func doctor(_ number: Int) throws -> String {
    try cluster.instances[number].health.lines.joined(separator: "\n")
  }

  private func declare(_ types: any Record.Type...) {
    func declare(_ type: (some Record).Type, on instance: SimulatedInstance) { _ = instance.keyspace.records(type) }
    for (type, instance) in zip(types, cluster.instances) { declare(type, on: instance) }
    cluster.advance(by: .seconds(2))
  }

  @Test
  func `a version cannot become final while a member is old or down, and an old instance is not ready afterwards`()
    async throws
  {
    declare(Patron2.self, Patron2.self, Patron1.self)
    let patrons = cluster.instances[1].keyspace.records(Patron2.self)
    #expect(
      try doctor(2).hasPrefix("SAFE")
        && doctor(2).contains("'patron' is stored in version 1, so version 2 can be rolled back"))
    #expect(await failure { try await patrons.finalizeVersion() }.hasSuffix("cannot read it. Finish the deploy first"))
    try cluster.crash("node-2")
    cluster.advance(by: .seconds(2))
    #expect(await failure { try await patrons.finalizeVersion() }.contains("does not answer"))
    try cluster.deploy(Patron2.program, to: "node-2")
    try await patrons.finalizeVersion()
    cluster.advance(by: .seconds(1))
    #expect(
      await failure { try cluster.deploy(Patron1.program, to: "node-2") }.hasSuffix(
        "version 2 of 'patron', which is final"))
    #expect(try cluster.instances.map { try $0.health.isReady } == [true, true, false])
    #expect(
      try doctor(0).hasPrefix("AT RISK") && doctor(0).contains("cannot read version 2 of 'patron', which is final"))
  }

  @Test func `a Redis client cannot store the new form before it is final`() async throws {
    declare(Patron2.self, Patron2.self, Patron2.self)
    let patrons = cluster.instances[0].keyspace.records(Patron2.self)
    try await patrons.finalizeVersion()
    try await patrons.upsert(.irreversible(1))
    let json = try #require(try cluster.readAndWait { try $0.get("patron:1", as: String.self) })
    let leader = try cluster.running(try #require(cluster.instances.first { $0.isLeader }).name)
    let write = RESPCommand.encode("SET", "patron:1", json)
    let replies = try #require(leader.ask(write + RESPCommand.encode("FLUSHALL") + write, replies: 3))
    #expect(replies.map(\.isError) == [false, false, true] && replies[2].text?.contains("which is not final") == true)
  }

  @Test(arguments: [false, true]) func `a follower that lags writes by the leader's final version`(inTransaction: Bool)
    async throws
  {
    declare(Patron2.self, Patron2.self, Patron2.self)
    let follower = try #require(cluster.instances.last { !$0.isLeader })
    try cluster.setLag(.milliseconds(200), of: follower.name)
    func write(_ patron: Patron2, afterSettingFinalTo version: Int?) async throws -> Bool {
      try cluster.writeUncommitted { db in
        try db.forcing {
          db.delete("patron:1")
          if let version { try db.set("tern:version:patron", version) } else { db.delete("tern:version:patron") }
        }
      }
      #expect(try follower.readLocally { try $0.get("tern:version:patron", as: Int.self) } != version)
      if inTransaction {
        try await follower.keyspace.transaction { try $0.upsert(patron) }
      } else {
        try await follower.keyspace.records(Patron2.self).upsert(patron)
      }
      return try cluster.readAndWait { try $0.get("patron:1", as: String.self)?.contains("tern:version") == true }
    }
    let ada = Patron2(id: 1, email: "a", name: "Ada")
    #expect(try await write(ada, afterSettingFinalTo: 2))
    #expect(try await !write(ada, afterSettingFinalTo: nil))
    #expect(try await write(.irreversible(1), afterSettingFinalTo: 2))
  }

  @Test func `a unique index holds under an old leader whose index of that name has other values`() async throws {
    struct Lowercased: Record, Reversible {
      static let collectionName = "patron"
      static let version = 2
      static let indexes = [unique(\.email)]
      var id: Int, email: String
      init(migrating old: Patron1) { (id, email) = (old.id, old.email.lowercased()) }
      func reverted() -> Patron1 { Patron1(id: id, email: email, name: "") }
    }
    // It keeps the follower from taking over.
    struct Other: Record, Versioned {
      static let version = 2
      var id: Int
      init(migrating old: Patron1) { id = old.id }
    }
    let leader = try #require(cluster.instances.first { $0.isLeader })
    _ = leader.keyspace.records(Other.self)
    let new = try #require(cluster.instances.first { !$0.isLeader }).keyspace.records(Lowercased.self)
    try await leader.keyspace.records(Patron1.self).insert(Patron1(id: 1, email: "ADA", name: ""))
    #expect(
      await failure { try await new.insert(Lowercased(migrating: Patron1(id: 2, email: "ada", name: ""))) }.hasPrefix(
        "duplicate"))
    try await new.insert(Lowercased(migrating: Patron1(id: 2, email: "bob", name: "")))
    #expect(leader.isLeader)
  }

  @Test func `every doctor names the instance that cannot read a version without a way back`() async throws {
    struct OneWay: Record, Versioned {
      static let collectionName = "patron"
      static let version = 2
      var id: Int
      init(migrating old: Patron1) { id = old.id }
    }
    declare(OneWay.self, OneWay.self, Patron1.self)
    let member = try #require(cluster.world.nodes[2].memberName)
    #expect(try doctor(0).contains(Regex("\n\(member) \\S+ cannot read version 2 of 'patron', which is stored by")))
    try await cluster.instances[0].keyspace.records(OneWay.self).insert(
      OneWay(migrating: Patron1(id: 1, email: "", name: "")))
    cluster.advance(by: .seconds(2))
    for number in 0..<3 {
      #expect(
        try doctor(number).contains(Regex("Queries of 'patron' fail on \(member) \\S+ because of 1 unreadable key")))
    }
  }

  @Test func `the doctor does not say SAFE until an unreadable record is repaired`() async throws {
    try await cluster.keyspace.transaction { db in
      try db.set("patron:1", #"{"id":1}"#)
      try db.set("patron:2", "text")
    }
    declare(Patron1.self, Patron1.self)
    #expect(
      try doctor(2).hasPrefix(
        "AT RISK: the cluster takes writes, and not every instance can read all records of 'patron'"))
    try await cluster.instances[0].keyspace.records(Patron1.self).delete(1)
    cluster.advance(by: .seconds(2))
    #expect(try doctor(2).hasPrefix("SAFE") && doctor(2).contains("Queries of 'patron' leave out 1 unreadable key"))
  }

  @Test func `a wrong final version leaves all instances ready`() async throws {
    declare(Patron1.self, Patron1.self, Patron1.self)
    try await cluster.keyspace.transaction { try $0.set("tern:version:patron", 9) }
    cluster.advance(by: .seconds(2))
    #expect(try cluster.instances.allSatisfy { try $0.health.isReady } && doctor(0).contains("cannot read version 9"))
  }
}

@Suite struct CollectionStatusTests {
  @Test func `any name survives the wire, and a malformed or long list counts as missing`() {
    let list = ["a b,c", "zwölf\n", ""].map {
      CollectionStatus(name: $0, version: 3, storedVersion: 2, finalVersion: 1)
    }
    #expect(CollectionStatus.text(of: list).flatMap(CollectionStatus.list) == list)
    for text in ["a", "1,2 a", "1,1,1,x,0 a"] { #expect(CollectionStatus.list(in: text) == nil) }
    #expect(CollectionStatus.text(of: Array(repeating: list[0], count: 2000)) == nil)
  }

  @Test
  func `a member of an earlier release keeps a version from becoming final, and one without collections does not`()
    throws
  {
    let members = QuorumMembership(names: ["a", "b"], copies: 2)
    let answer = FenceAnswer(
      position: .init(historyEpoch: 1, offset: 0), isTrusted: true, boots: 1, membership: members, keys: 0, lastLed: nil
    )
    var coordinator = Coordinator(
      CoordinatorSettings(Instance(port: 1)), run: "1", LocalState(MemberState(name: "a", report: answer)))
    let earlier = PeerStatus(run: "2", instance: Instance(port: 2), state: MemberState(name: "b", report: answer)).words
    func obstacle(_ words: [String]) throws -> String? {
      let status = try #require(PeerStatus(words: words))
      coordinator.present = [
        Peer(address: ServerAddress(host: "b", port: 2), status: status, repliedAt: 0, askedAt: 0, busyAt: 0)
      ]
      return coordinator.recordReport(own: []).obstacle(toVersion: 2, of: "patron")
    }
    #expect(try obstacle(earlier)?.hasPrefix("b (b:2) does not report its versions") == true)
    #expect(try obstacle(earlier + ["collections="]) == nil)
  }
}
