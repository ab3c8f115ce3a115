import Tern
import TernWire

/// The writes when the program decides. Each takes two round trips: one reads and draws ids, and one commits and waits
/// for a replica. After a conflict, it starts again with the same ids.
extension ValkeyStore {
  func insertFromProgram(for owner: String) async throws -> Int {
    let newID: RESPValue = try await send([RESPCommand.encode("INCR", "tickets")], on: writes)[0]
    let ticket = Item(id: try number(in: newID), owner: owner)
    let key: String = "ticket:\(ticket.id)"
    let indexing: [UInt8] = RESPCommand.encode("ZADD", "owner:\(owner)", "\(ticket.opened)", key)
    _ = try await commit([try setting(key, to: ticket), indexing])
    return ticket.id
  }

  func editWithWatch(_ id: Int) async throws -> Int? {
    let key: String = "ticket:\(id)"
    let reading: [[UInt8]] = [RESPCommand.encode("WATCH", key), RESPCommand.encode("GET", key)]
    while true {
      let replies: [RESPValue] = try await send(reading, on: writes)
      var ticket: Item = try coder.decode(Item.self, from: replies[1].bytes ?? [])
      ticket.edits += 1
      if try await commit([try setting(key, to: ticket)]) { return ticket.edits }
    }
  }

  func transferWithWatch(_ amount: Int, from payer: Int, to payee: Int) async throws {
    let keys: [String] = ["wallet:\(payer)", "wallet:\(payee)"]
    let reading: [[UInt8]] =
      [RESPCommand.encode("WATCH", keys[0], keys[1])] + keys.map { RESPCommand.encode("GET", $0) }
    let drawingIDs: [[UInt8]] = [RESPCommand.encode("INCR", "rows"), RESPCommand.encode("INCR", "jobs")]
    var replies: [RESPValue] = try await send(reading + drawingIDs, on: writes)
    let row = LedgerRow(id: try number(in: replies[3]), payer: payer, payee: payee, amount: amount)
    let job: String = "\(try number(in: replies[4]))"
    let additions: [[UInt8]] = [
      RESPCommand.encode(["HSET", "ledger", "\(row.id)"].map { Array($0.utf8) } + [try coder.encode(row)]),
      RESPCommand.encode("HSET", "jobs:data", job, "{\"row\":\(row.id)}"),
      RESPCommand.encode("RPUSH", "jobs:waiting", job),
    ]
    while true {
      var wallets: [Wallet] = try replies[1...2].map { try coder.decode(Wallet.self, from: $0.bytes ?? []) }
      wallets[0].balance -= amount
      wallets[1].balance += amount
      if try await commit(try zip(keys, wallets).map(setting) + additions) { return }
      replies = try await send(reading, on: writes)
    }
  }

  /// Returns false if a watched key has changed.
  private func commit(_ commands: [[UInt8]]) async throws -> Bool {
    let transaction: [[UInt8]] = [RESPCommand.encode("MULTI")] + commands + [RESPCommand.encode("EXEC")]
    return try await send(transaction + [waitForQuorum], on: writes)[transaction.count - 1].elements != nil
  }

  private func setting(_ key: String, to value: some Encodable) throws -> [UInt8] {
    RESPCommand.encode([Array("SET".utf8), Array(key.utf8), try coder.encode(value)])
  }

  private func number(in reply: RESPValue) throws -> Int {
    guard let number: Int64 = reply.integerValue else { throw Failure(reason: "INCR has returned no number") }
    return Int(number)
  }
}
