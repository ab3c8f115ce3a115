import Foundation
import Synchronization
import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

/// A program continues with what earlier versions left: Tests/Compatibility/DataFiles/accounts.swift wrote it.
@Suite(.timeLimit(.minutes(5))) struct OlderAccountsTests {
  private typealias Decimal = Foundation.Decimal

  private struct Account: Record {
    var id: String, owner: String, rate: Double, balance: Decimal, card: UUID, opened: Date, bonus: Int = 0
    static let indexes = [unique(\.owner), index(\.rate), unique(\.balance), unique(\.card), index(\.opened)]
  }

  private struct Posting: Record {
    var id: UUID, account: String
    static let indexes = [partition(\.account)]
  }

  private struct Loan: Record {
    var id: String, account: String
    static let indexes = [reference(\.account, to: Account.self)]
  }

  private struct Branch: Record { var id: String, form: String }

  private struct Named: Codable { var id: Int, name: String }

  private struct Holder: Record, Reversible {
    var id: Int, names: [String]
    static let version: Int = 2
    init(migrating old: Named) { (id, names) = (old.id, old.name.components(separatedBy: " ")) }
    func reverted() -> Named { Named(id: id, name: names.joined(separator: " ")) }
  }

  private struct Clerk: Record, Reversible {
    var id: Int, login: String
    static let version: Int = 2
    init(migrating old: Named) { (id, login) = (old.id, old.name) }
    func reverted() -> Named { Named(id: id, name: login) }
  }

  private struct Payment: Codable, Equatable { var text: String, amount: Decimal, card: UUID, time: Date }

  private struct Pay: CustomCommand {
    static let name: String = "BANK.PAY"
    var payment: Payment, text: String, fee: Double, due: Date
    func run(_ db: borrowing Writer) throws -> Int { try db.increment("{pay}:count") }
  }

  private enum Statements {
    struct Send: Job { var account: String, due: Date }
  }

  private struct RanAgain: Error {}

  enum Subject: CaseIterable { case ids, indexes, versions, results, jobs }

  private static let versions = ["c48d2730", "ede58a99", "c7d93488"]

  private let decomposed = "e\u{301}"
  private let time = Date(timeIntervalSince1970: 1_780_000_000.25)
  private let amount = Decimal(sign: .plus, exponent: -2, significand: 150)

  private func card(_ number: UInt8) -> UUID {
    UUID(uuid: (0xAB, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, number))
  }

  /// Later releases store a new id with composed characters, which sort after "f".
  private func sortedIDs(of version: String) -> [String] {
    version == "c48d2730" ? [decomposed, "f", "\u{F6}"] : ["f", decomposed, "\u{F6}"]
  }

  private func withNode(_ version: String, _ body: (Node) async throws -> Void) async throws {
    let folder = try TemporaryDirectory(dataFiles: "\(version)/accounts")
    let node = try Node(configuration: .init(port: 0, directory: folder.path, persistence: .appendOnly(.everySecond)))
    node.keyspace.register(Pay.self)
    try node.start()
    defer { withExtendedLifetime(folder) { node.stop() } }
    try await body(node)
  }

  private func expect(_ subject: Subject, of version: String, in store: TernKeyspace) async throws {
    switch subject {
    case .ids: try await expectIDs(of: version, in: store)
    case .indexes: try await expectIndexes(of: version, in: store)
    case .versions: try await expectVersions(in: store)
    case .results: try await expectResults(in: store)
    case .jobs: try await expectJobs(in: store)
    }
  }

  private func expectIDs(of version: String, in store: TernKeyspace) async throws {
    let (accounts, postings, branches) = (
      store.records(Account.self), store.records(Posting.self), store.records(Branch.self)
    )
    #expect(try await accounts.get(decomposed)?.card == card(1))
    try await accounts.update(decomposed) { $0.bonus = 7 }
    #expect(try await accounts.all().map { $0.bonus == 7 } == sortedIDs(of: version).map { $0 == decomposed })
    #expect(try await postings.get(card(9))?.account == decomposed)
    #expect(try await postings.where(\.account == decomposed).count() == 1)
    #expect(try await store.get(Partition(decomposed)["limit"], as: Int.self) == 500)
    // These two ids are equal in Swift, but c48d2730 stored them as two records.
    let forms = version == "c48d2730" ? ["composed", "decomposed"] : ["decomposed"]
    #expect(try await branches.all().map(\.form).sorted() == forms)
    for id in [decomposed, "\u{E9}"].prefix(forms.count) { #expect(try await branches.delete(id)) }
    #expect(try await branches.count() == 0)
  }

  private func expectIndexes(of version: String, in store: TernKeyspace) async throws {
    let accounts = store.records(Account.self)
    let queries = [
      accounts.where(\.owner == "Zoe\u{308}"), accounts.where(\.owner == "Zo\u{EB}"),
      accounts.where(\.rate == Double.zero),
      accounts.where(\.balance == amount), accounts.where(\.card == card(1)), accounts.where(\.opened == time),
    ]
    for (number, query) in queries.enumerated() {
      #expect(try await query.all().map(\.id) == [decomposed], "query \(number)")
    }
    for (name, query) in [
      ("id", accounts.where(.all)), ("rate", accounts.order(by: \.rate)), ("balance", accounts.order(by: \.balance)),
    ] {
      let cursor = try #require(try await store.get("cursor:" + name, as: String.self).flatMap(RecordCursor.init))
      let rest = name == "id" ? Array(sortedIDs(of: version).dropFirst()) : ["f", "\u{F6}"]
      #expect(try await query.page(9, after: cursor).map(\.id) == rest, "by \(name)")
    }
    let taken: [(String, Decimal, UUID)] = [("Zo\u{EB}", 9, card(9)), ("new", 1.5, card(9)), ("new", 9, card(1))]
    for (owner, balance, card) in taken {
      let account = Account(id: "new", owner: owner, rate: 9, balance: balance, card: card, opened: time)
      let error = await #expect(throws: TernError.self) { try await accounts.insert(account) }
      #expect(error?.code == .duplicate)
    }
  }

  private func expectVersions(in store: TernKeyspace) async throws {
    let (holders, clerks) = (store.records(Holder.self), store.records(Clerk.self))
    #expect(try await holders.storedVersion() == 1)
    #expect(try await clerks.storedVersion() == 2)
    #expect(try await holders.get(1)?.names == ["Ada", "King"])
    #expect(try await clerks.all().map(\.login) == ["before", "after"])
  }

  private func expectResults(in store: TernKeyspace) async throws {
    func expect<Value: Codable & Sendable & Equatable>(_ id: String, _ expected: Value) async throws {
      let result: Value = try await store.transaction(once: id) { _ in throw RanAgain() }
      #expect(result == expected, "\(id)")
    }
    let payment = Payment(text: decomposed, amount: amount, card: card(1), time: time)
    try await expect("text", "12")
    try await expect("integer", 1)
    try await expect("flag", true)
    try await expect("real", 2.5)
    try await expect("decimal", amount)
    try await expect("uuid", card(1))
    try await expect("date", time)
    try await expect("exact date", Date(timeIntervalSinceReferenceDate: 800_000_000.0.nextUp))
    try await expect("bytes", Bytes([0, 255] as [UInt8]))
    try await expect("nil", Int?.none)
    try await expect("array", ["1", nil])
    try await expect("dictionary", ["a": 1])
    try await expect(decomposed, payment)
    try await store.transaction(once: "nothing") { _ in throw RanAgain() }
    // The record has a hash of the encoded arguments.
    let pay = Pay(payment: payment, text: decomposed, fee: -0.0, due: time)
    #expect(try await store.run(pay, once: "{pay}", rememberedFor: .seconds(60)) == 1)
  }

  private func expectJobs(in store: TernKeyspace) async throws {
    let statements = Services(store).jobs(Statements.Send.self)
    try await statements.enqueue(Statements.Send(account: "twice", due: time), unique: decomposed)
    try #require(try await statements.counts() == JobCounts(waiting: 2))
    let sent = Mutex<[String: Date]>([:])
    let worker = statements.worker { job, _ in sent.withLock { $0[job.account] = job.due } }
    let task = Task { try await worker.run() }
    defer { task.cancel() }
    try await waitUntil("both statements") { sent.withLock(\.count) == 2 }
    #expect(sent.withLock { $0 } == [decomposed: time, "f": time])
  }

  @Test(arguments: versions, Subject.allCases)
  func `stored values keep their meaning on a node`(version: String, subject: Subject) async throws {
    try await withNode(version) { try await expect(subject, of: version, in: $0.keyspace) }
  }

  @Test(arguments: versions) func `stored values keep their meaning in a Redis Cluster`(version: String) async throws {
    let cluster = try RedisCluster.restoring(dataFiles: "\(version)/redis-cluster")
    let store = try await RedisClusterKeyspace(cluster.addresses).keyspace
    for subject in Subject.allCases { try await expect(subject, of: version, in: store) }
    withExtendedLifetime(cluster) {}
  }

  @Test(arguments: versions) func `migrations continue where they stopped`(version: String) async throws {
    try await withNode(version) { node in
      let (accounts, loans) = (node.keyspace.records(Account.self), node.keyspace.records(Loan.self))
      #expect(try await node.keyspace.migrate("finished") { _ in throw RanAgain() } == false)
      #expect(try await accounts.sum(\.bonus) == 1)
      #expect(try await accounts.updateInBatches(migration: "bonus") { $0.bonus += 1 } == 3)
      #expect(try await accounts.all().map(\.bonus) == [1, 1, 1])
      let rows = (0...(try await loans.count())).map { Loan(id: "\(decomposed)\($0 + 1)", account: decomposed) }
      #expect(try await loans.insertInBatches(rows, migration: "loans") == rows.count)
      #expect(try await loans.count() == rows.count && rows.count > 1)
    }
  }

  @Test(arguments: versions) func `a reference to a decomposed id still holds`(version: String) async throws {
    try await withNode(version) { node in
      let (accounts, loans) = (node.keyspace.records(Account.self), node.keyspace.records(Loan.self))
      let problems = try await accounts.problems() + loans.problems()
      #expect(problems.isEmpty)
      let error = await #expect(throws: TernError.self) { try await accounts.delete(decomposed) }
      #expect(error?.code == .reference)
    }
  }

  @Test(arguments: versions, ["inquiry", "batch"])
  func `a receipt answers for its batch, which is not applied again`(version: String, request: String) async throws {
    try await withNode(version) { node in
      let packed = try #require(try await node.keyspace.get(request, as: Bytes.self))
      let client = try TestClient(port: try #require(node.port))
      let reply = try client.command([Array("TERN.COMMIT".utf8), Array("BATCH".utf8), Array(packed)])
      let verdicts = try #require(reply.bytes, "\(reply)")
      #expect(verdicts.contains(Array(":1\r\n".utf8)) && verdicts.contains(Array(":2\r\n".utf8)))
      #expect(try await node.keyspace.get("visits", as: Int.self) == 2)
    }
  }
}
