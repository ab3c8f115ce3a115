import Tern
import TernServices
import TernTesting
import TestSupport
import Testing

private enum First {
  struct Customer: Record {
    struct Address: Codable { var zip: String? }
    var id: Int, name: String, email: String?, addresses: [Address]?
  }
  struct Mail: Job { var to: String, subject: String? }
}

private enum WithPhone {
  struct Customer: Record {
    struct Address: Codable { var zip: String?, city: String? }
    var id: Int, name: String, email: String?, addresses: [Address]?, phone: String?
  }
}

private enum RenamedField {
  struct Customer: Record { var id: Int, name: String, mail: String?, addresses: [First.Customer.Address]? }
  struct Mail: Job { var to: String, title: String? }
}

private enum RenamedNestedField {
  struct Customer: Record {
    struct Address: Codable { var postcode: String? }
    var id: Int, name: String, email: String?, addresses: [Address]?
  }
}

private enum KeptName {
  struct Client: Record {
    static let collectionName = "customer"
    enum CodingKeys: String, CodingKey {
      case id, name
      case mail = "email"
    }
    var id: Int, name: String, mail: String?
  }
}

private enum RemovedField {
  struct Customer: Record {
    var id: Int, name: String, mail: String?, addresses: [First.Customer.Address]?
    static let schemaChanges: [SchemaChange] = [.removedField("email")]
  }
}

private enum RequiredField {
  struct Customer: Record {
    var id: Int, name: String, email: String?, addresses: [First.Customer.Address]?, points = 0
  }
}

private enum DefaultedField {
  struct Customer: Record {
    var id: Int, name: String, email: String?, addresses: [First.Customer.Address]?
    @Default var points = 0
  }
}

private struct Client: Record { var id: Int, name: String, email: String? }
private struct Missive: Job { var to: String, subject: String? }
private struct Invoice: Record { var id: Int, total: Int }

private struct Supplier: Record {
  var id: Int, name: String, email: String?
  static let schemaChanges: [SchemaChange] = [.notRenamed(from: "customer")]
}

@Suite struct ChangedTypeTests {
  private let ada = First.Customer(id: 1, name: "Ada", email: "ada@example.com", addresses: [.init(zip: "N1")])

  private func restarts(with customer: First.Customer) async throws -> Restarts {
    let restarts = try Restarts()
    try await restarts.run(First.Customer.self) { store, _ in
      try await store.records(First.Customer.self).insert(customer)
    }
    return restarts
  }

  @Test func `a start that would miss stored values is refused, with the line to add`() async throws {
    let restarts = try await restarts(with: ada)
    let refused: [(any Record.Type, line: String)] = [
      (RenamedField.Customer.self, #"`case mail = "email"`"#), (RenamedField.Customer.self, #".removedField("email")"#),
      (RenamedNestedField.Customer.self, #".removedField("addresses.zip")"#),
      (Client.self, #"`static let collectionName = "customer"`"#), (RequiredField.Customer.self, "@Default"),
    ]
    for (type, line) in refused {
      let refusal = await failure { try restarts.node([type]).stop() }
      #expect(refusal.hasPrefix("configuration") && refusal.contains(line), "\(type)")
    }
    // Rollbacks and workers are among these.
    let accepted: [[any Record.Type]] = [
      [KeptName.Client.self], [Invoice.self], [Supplier.self], [Client.self, First.Customer.self],
      [DefaultedField.Customer.self], [RemovedField.Customer.self], [First.Customer.self], [WithPhone.Customer.self],
      [RemovedField.Customer.self], [],
    ]
    for types in accepted { #expect(await failure { try restarts.node(types).stop() } == "no error", "\(types)") }
  }

  @Test func `a rename is accepted if no value has the old name`() async throws {
    let restarts = try await restarts(with: .init(id: 1, name: "Ada", email: nil, addresses: nil))
    try await restarts.run(RenamedField.Customer.self) { store, _ in
      _ = try await store.records(RenamedField.Customer.self).delete(1)
    }
    try restarts.node([Client.self]).stop()
  }

  @Test func `a rename is noticed when the old release has stored values after it`() async throws {
    for renamed: any Record.Type in [RenamedField.Customer.self, Client.self] {
      let restarts = try Restarts()
      try await restarts.run(First.Customer.self) { store, _ in try await store.set("other", 1) }
      try restarts.node([renamed]).stop()
      try await restarts.run(First.Customer.self) { store, _ in try await store.records(First.Customer.self).insert(ada)
      }
      #expect(await failure { try restarts.node([renamed]).stop() }.contains("would not find"), "\(renamed)")
    }
  }

  @Test func `a renamed field of a dictionary's values is noticed`() async throws {
    struct Atlas: Record { var id: Int, places: [String: First.Customer.Address] }
    struct NewAtlas: Record {
      static let collectionName = "atlas"
      var id: Int, places: [String: RenamedNestedField.Customer.Address]
    }
    let restarts = try Restarts()
    try await restarts.run(Atlas.self) { store, _ in
      try await store.records(Atlas.self).insert(Atlas(id: 1, places: ["home": .init(zip: "N1")]))
    }
    #expect(await failure { try restarts.node([NewAtlas.self]).stop() }.contains("'places.*.zip'"))
  }

  @Test func `a type that is declared after the start throws instead`() async throws {
    let restarts = try await restarts(with: ada)
    let node = try restarts.node([])
    defer { withExtendedLifetime(restarts) { node.stop() } }
    let clients = node.keyspace.records(Client.self)
    #expect(await failure { _ = try await clients.count() }.hasPrefix("configuration: Client would not find"))
    #expect(await failure { _ = try await clients.get(1) }.hasPrefix("configuration"))
    #expect(
      await failure { _ = try await node.keyspace.read { try $0.get(Client.self, id: 1) } }.hasPrefix("configuration"))
    #expect(try !node.health.isReady)
    // The old type is still in use, so this is no rename.
    _ = node.keyspace.records(First.Customer.self)
    #expect(try await clients.count() == 0 && node.health.isReady)
  }

  @Test func `data without a catalog get it at the first start`() async throws {
    let restarts = try Restarts()
    try await restarts.run { store, _ in try await store.set("customer:1", #"{"id":1,"name":"Ada","email":"a"}"#) }
    try restarts.node([First.Customer.self]).stop()
    #expect(await failure { try restarts.node([Client.self]).stop() }.hasPrefix("configuration"))
  }

  @Test func `waiting jobs keep their type and its fields from being renamed`() async throws {
    let restarts = try Restarts()
    func start(_ type: (some Job).Type) throws -> Node {
      try restarts.node([]) { _ = Services($0.keyspace).jobs(type) }
    }
    let node = try start(First.Mail.self)
    let id = try await Services(node.keyspace).jobs(First.Mail.self).enqueue(.init(to: "ada", subject: "hello"))
    node.stop()
    #expect(await failure { try start(Missive.self).stop() }.contains(#"`static let queue = "Mail"`"#))
    #expect(await failure { try start(RenamedField.Mail.self).stop() }.contains(#"`case title = "subject"`"#))
    let again = try start(First.Mail.self)
    _ = try await Services(again.keyspace).jobs(First.Mail.self).cancel(id)
    again.stop()
    try start(Missive.self).stop()
  }

  @Test(arguments: [false, true], [false, true])
  func `an old instance's upsert keeps the fields that it does not know`(leads: Bool, inClosure: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let old = try #require(cluster.instances.first { $0.isLeader == leads }).keyspace
    let new = try #require(cluster.instances.last { !$0.isLeader }).keyspace.records(WithPhone.Customer.self)
    try await new.insert(
      .init(id: 1, name: "A", email: "a", addresses: [.init(zip: nil, city: "London")], phone: "555"))
    let changed = First.Customer(id: 1, name: "Ada", email: nil, addresses: [.init(zip: "N1")])
    if inClosure {
      try await old.transaction { try $0.upsert(changed) }
    } else {
      try await old.records(First.Customer.self).upsert(changed)
    }
    #expect(
      try await old.get("customer:1")
        == #"{"addresses":[{"city":"London","zip":"N1"}],"id":1,"name":"Ada","phone":"555"}"#)
  }
}
