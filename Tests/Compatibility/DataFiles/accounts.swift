// Leaves values that have several forms, `once:` records, reversible records and jobs on the Redis Cluster at the given
// address: see make.sh. Without an address, it leaves them in the current folder, with migrations, a batch's receipt
// and a recurring task, and ends as a crash does.
import Foundation
import TernServices

@testable import Tern

struct Account: Record {
  var id: String, owner: String, rate: Double, balance: Decimal, card: UUID, opened: Date, bonus: Int = 0
  static let indexes = [unique(\.owner), index(\.rate), unique(\.balance), unique(\.card), index(\.opened)]
}

struct Posting: Record {
  var id: UUID, account: String
  static let indexes = [partition(\.account)]
}

struct Loan: Record {
  var id: String, account: String
  static let indexes = [reference(\.account, to: Account.self)]
}

struct Branch: Record { var id: String, form: String }

struct Named: Codable { var id: Int, name: String }

struct Holder: Record, Reversible {
  var id: Int, names: [String]
  static let version: Int = 2
  init(migrating old: Named) { (id, names) = (old.id, old.name.components(separatedBy: " ")) }
  func reverted() -> Named { Named(id: id, name: names.joined(separator: " ")) }
}

struct Clerk: Record, Reversible {
  var id: Int, login: String
  static let version: Int = 2
  init(migrating old: Named) { (id, login) = (old.id, old.name) }
  func reverted() -> Named { Named(id: id, name: login) }
}

struct Payment: Codable, Equatable { var text: String, amount: Decimal, card: UUID, time: Date }

struct Pay: CustomCommand {
  static let name: String = "BANK.PAY"
  var payment: Payment, text: String, fee: Double, due: Date
  func run(_ db: borrowing Writer) throws -> Int { try db.increment("{pay}:count") }
}

enum Statements {
  struct Send: Job { var account: String, due: Date }
}

struct Interruption: Error {}

// A century, since tests load the files at any later time.
let lifetime: Duration = .seconds(100 * 365 * 86_400)
let decomposed: String = "e\u{301}"
let time = Date(timeIntervalSince1970: 1_780_000_000.25)
let amount = Decimal(sign: .plus, exponent: -2, significand: 150)

func card(_ number: UInt8) -> UUID { UUID(uuid: (0xAB, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, number)) }

func fillRecords(_ store: any KeyspaceLeading) async throws {
  let accounts: RecordCollection<Account> = store.collection(Account.self)
  try await accounts.insert(
    Account(id: decomposed, owner: "Zoe\u{308}", rate: -0.0, balance: amount, card: card(1), opened: time))
  try await accounts.insert(Account(id: "f", owner: "Zo\u{F6}", rate: 1, balance: 2, card: card(2), opened: time + 1))
  try await accounts.insert(
    Account(id: "\u{F6}", owner: "Zu\u{308}", rate: 2, balance: 100, card: card(3), opened: time + 2))
  for (name, query) in [
    ("id", accounts.where(.all)), ("rate", accounts.order(by: \.rate)), ("balance", accounts.order(by: \.balance)),
  ] {
    try await store.set("cursor:" + name, try await query.page(1, .leader).next?.description ?? "")
  }
  try await store.collection(Posting.self).insert(Posting(id: card(9), account: decomposed))
  try await store.set(Partition(decomposed)["limit"], 500)
  try await store.collection(Branch.self).insert(Branch(id: decomposed, form: "decomposed"))
  // Only releases up to c48d2730 take this for another id.
  try? await store.collection(Branch.self).insert(Branch(id: "\u{E9}", form: "composed"))

  try await store.collection(Holder.self).insert(Holder(migrating: Named(id: 1, name: "Ada King")))
  let clerks: RecordCollection<Clerk> = store.collection(Clerk.self)
  try await clerks.insert(Clerk(migrating: Named(id: 1, name: "before")))
  try await clerks.finalizeVersion(force: true)
  try await clerks.insert(Clerk(migrating: Named(id: 2, name: "after")))
}

func fillResults(_ store: any KeyspaceLeading) async throws {
  func keep(_ id: String, _ result: some Codable & Sendable) async throws {
    _ = try await store.transaction(once: id, rememberedFor: lifetime) { _ in result }
  }
  let payment = Payment(text: decomposed, amount: amount, card: card(1), time: time)
  try await keep("text", "12")
  try await keep("integer", 1)
  try await keep("flag", true)
  try await keep("real", 2.5)
  try await keep("decimal", amount)
  try await keep("uuid", card(1))
  try await keep("date", time)
  try await keep("exact date", Date(timeIntervalSinceReferenceDate: 800_000_000.0.nextUp))
  try await keep("bytes", Bytes([0, 255] as [UInt8]))
  try await keep("nil", Int?.none)
  try await keep("array", ["1", nil])
  try await keep("dictionary", ["a": 1])
  try await keep(decomposed, payment)
  try await store.transaction(once: "nothing", rememberedFor: lifetime) { _ in }
  _ = try await store.run(
    Pay(payment: payment, text: decomposed, fee: -0.0, due: time), once: "{pay}", rememberedFor: lifetime)
}

func fill(_ store: any KeyspaceLeading) async throws {
  try await fillRecords(store)
  try await fillResults(store)
  let statements: JobQueue<Statements.Send> = Services(store).jobs(Statements.Send.self)
  try await statements.enqueue(Statements.Send(account: decomposed, due: time), unique: decomposed)
  try await statements.enqueue(Statements.Send(account: "f", due: time))
}

/// One finishes. The others stop after their first batch, which ends with a decomposed id.
func beginMigrations(_ node: Node) async throws {
  _ = try await node.migrate("finished") { db in try db.set("migrated", 1) }
  _ = try? await node.collection(Account.self).updateInBatches(
    migration: "bonus", progress: { _ in throw Interruption() }
  ) {
    $0.bonus += 1
    // This uses up the batch's time.
    usleep(50_000)
  }
  let loans: [Loan] = (1...257).map { Loan(id: "\(decomposed)\($0)", account: decomposed) }
  _ = try? await node.collection(Loan.self).insertInBatches(
    loans, migration: "loans", progress: { _ in throw Interruption() })
}

/// Commits a batch as a follower does, and keeps its bytes and those of its inquiry.
func commitBatch(_ node: Node) throws {
  let receipt = Receipt(key: "__tern:commit:recorded", number: 7)
  let entries: [CommitEntry] = (1...2).map { _ in
    CommitEntry(.commands(Array("*2\r\n$4\r\nINCR\r\n$6\r\nvisits\r\n".utf8)))
  }
  let batch = Bytes(CommitBatch(sender: 1, receipt: receipt, entries: entries).packed)
  try node.set("batch", batch)
  try node.set("inquiry", Bytes(CommitBatch(sender: 1, receipt: receipt, entries: []).packed))
  _ = try node.command("TERN.COMMIT", "BATCH", batch)
}

if let address: String = CommandLine.arguments.dropFirst().first {
  try await fill(try await RedisClusterKeyspace([address]))
} else {
  let node: Node = try Node(configuration: .init(directory: ".", persistence: .appendOnly(.always)))
  node.register(Pay.self)
  try node.start()
  try await fill(node.leader)
  try await beginMigrations(node)
  try commitBatch(node)
  // The first slot finishes, and the second does not.
  let task: RecurringTask = Services(node).recurring("interest", .every(.seconds(1)), missed: .runAll) { slot, _ in
    try node.set("written-at", Int(slot.timeIntervalSince1970))
    if try node.increment("slots") == 2 { _exit(0) }
  }
  try await task.run()
}
