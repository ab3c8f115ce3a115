/// Runs operations on a store, and throws if it contradicts a write that any instance has seen acknowledged.
struct CheckedStore<Store: TicketStore>: Sendable {
  let store: Store
  let tally: Tally
  /// Otherwise reads may be stale.
  let isLinearizable: Bool

  func get(_ id: Int) async throws {
    let least: Int = isLinearizable ? tally[.latestEdit, id] : 0
    guard let ticket: Store.Item = try await store.get(id), ticket.id == id else {
      throw Failure(reason: "ticket \(id) is missing")
    }
    guard ticket.edits >= least else {
      throw Failure(reason: "stale read: ticket \(id) has \(ticket.edits) of \(least) edits")
    }
  }

  func page(forOwnerOf id: Int, size: Int) async throws {
    let least: Int = isLinearizable ? tally[.newestTicket, id % Mix.ownerCount] : 0
    let page: [Store.Item] = try await store.page(of: Mix.owner(of: id), size: size)
    try expect(page.count, toBe: size, "the size of a page")
    guard page[0].id >= least else { throw Failure(reason: "stale read: a page lacks ticket \(least)") }
  }

  func insert(forOwnerOf id: Int) async throws {
    let new: Int = try await store.insert(for: Mix.owner(of: id))
    tally.raise(.newestTicket, id % Mix.ownerCount, to: new)
    tally.add(1, to: .inserts)
  }

  func edit(_ id: Int) async throws {
    let before: Int = tally[.latestEdit, id]
    guard let edits: Int = try await store.edit(id), edits > before else {
      throw Failure(reason: "ticket \(id) has lost an update")
    }
    tally.raise(.latestEdit, id, to: edits)
    tally.add(1, to: .edits, id)
  }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    try await store.transfer(amount, from: payer, to: payee)
    tally.add(-amount, to: .balanceChange, payer)
    tally.add(amount, to: .balanceChange, payee)
    tally.add(1, to: .transfers)
  }

  /// Checks that each write was applied once. No instance may write meanwhile.
  func audit() async throws {
    let found: Inventory = try await store.inventory()
    for (id, edits) in zip(1..., found.edits) {
      try expect(edits, toBe: tally[.edits, id], "the edit count of ticket \(id)")
    }
    try expect(
      found.balances.compactMap { $0 }.reduce(0, +), toBe: Wallet.count * Wallet.openingBalance, "the sum of the money")
    for (id, balance) in zip(1..., found.balances) {
      try expect(balance, toBe: Wallet.openingBalance + tally[.balanceChange, id], "the balance of wallet \(id)")
    }
    try expect(found.ticketCount, toBe: Mix.recordCount + tally[.inserts], "the number of tickets")
    try expect(found.rowCount, toBe: tally[.transfers], "the number of ledger rows")
    try expect(found.jobCount, toBe: tally[.transfers], "the number of jobs")
  }

  private func expect(_ found: Int?, toBe expected: Int, _ subject: @autoclosure () -> String) throws {
    guard found == expected else {
      throw Failure(reason: "\(subject()) is \(found?.description ?? "missing") instead of \(expected)")
    }
  }
}
