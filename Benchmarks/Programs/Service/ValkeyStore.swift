import Tern
import TernDrivers
import TernWire

/// Changing the number in the text avoids decoding and encoding the whole record.
private let library: String = """
  #!lua name=service
  local function add(key, pattern, amount)
    local text = redis.call('GET', key)
    local first, old, rest = string.match(text, pattern)
    local new = old + amount
    redis.call('SET', key, string.sub(text, 1, first - 1) .. new .. string.sub(text, rest))
    return new
  end
  redis.register_function('edit', function(keys) return add(keys[1], '"edits":()(%d+)()', 1) end)
  redis.register_function('insert', function(keys, args)
    local text, draft_id, draft_opened = unpack(args)
    local id = redis.call('INCR', 'tickets')
    local key, opened = 'ticket:' .. id, draft_opened - draft_id + id
    redis.call('SET', key, (text:gsub(draft_id, id):gsub(draft_opened, opened, 1)))
    redis.call('ZADD', keys[1], opened, key)
    return id
  end)
  redis.register_function('transfer', function(keys, args)
    add(keys[1], '"balance":()(%-?%d+)()', -args[1])
    add(keys[2], '"balance":()(%-?%d+)()', args[1])
    local row = redis.call('INCR', 'rows')
    redis.call('HSET', 'ledger', row, string.format('{"amount":%s,"id":%d,"payee":%s,"payer":%s}', args[1], row, \
  args[3], args[2]))
    local job = redis.call('INCR', 'jobs')
    redis.call('HSET', 'jobs:data', job, '{"row":' .. row .. '}')
    return redis.call('RPUSH', 'jobs:waiting', job)
  end)
  """

/// WAITAOF would wait for a later write, or up to a second. With `appendfsync always`, a server syncs before it sends
/// its replies anyway.
let waitForQuorum: [UInt8] = RESPCommand.encode("WAIT", "1", "0")

/// The same on a Valkey primary, with a sorted set for each owner. Each script is one round trip to the primary.
struct ValkeyStore<Item: ServiceTicket>: TicketStore {
  /// All tasks of the instance pipeline their reads on it.
  let reads: ServerConnection
  /// The task's own, since WAIT blocks it.
  let writes: ServerConnection
  let decider: Decider

  let coder: JSONValueCoder = JSONValueCoder()

  static func connection(to address: ServerAddress) -> ServerConnection {
    ServerConnection(address, onPush: { _ in }, onEnd: { _ in })
  }

  func get(_ id: Int) async throws -> Item? { try await stored(id).map { try coder.decode(Item.self, from: $0) } }

  func page(of owner: String, size: Int) async throws -> [Item] {
    let sort: [UInt8] = RESPCommand.encode(
      "SORT_RO", "owner:\(owner)", "BY", "nosort", "LIMIT", "0", "\(size)", "GET", "*", "DESC")
    let values: RESPValue = try await send([sort], on: reads)[0]
    return try (values.elements ?? []).compactMap(\.bytes).map { try coder.decode(Item.self, from: $0) }
  }

  func insert(for owner: String) async throws -> Int {
    if decider == .program { return try await insertFromProgram(for: owner) }
    // The script replaces this id, whose digits occur nowhere else in the text.
    let draft = Item(id: 7_654_321_987, owner: owner)
    let text = String(decoding: try coder.encode(draft), as: UTF8.self)
    let call: [UInt8] = RESPCommand.encode(
      "FCALL", "insert", "1", "owner:\(owner)", text, "\(draft.id)", "\(draft.opened)")
    return Int(try await send([call, waitForQuorum], on: writes)[0].integerValue ?? 0)
  }

  func edit(_ id: Int) async throws -> Int? {
    if decider == .program { return try await editWithWatch(id) }
    let call: [UInt8] = RESPCommand.encode("FCALL", "edit", "1", "ticket:\(id)")
    return try await send([call, waitForQuorum], on: writes)[0].integerValue.map { Int($0) }
  }

  func transfer(_ amount: Int, from payer: Int, to payee: Int) async throws {
    if decider == .program { return try await transferWithWatch(amount, from: payer, to: payee) }
    let call: [UInt8] = RESPCommand.encode(
      "FCALL", "transfer", "2", "wallet:\(payer)", "wallet:\(payee)", "\(amount)", "\(payer)", "\(payee)")
    _ = try await send([call, waitForQuorum], on: writes)
  }

  func beginLoading() async throws {
    _ = try await send([RESPCommand.encode("FUNCTION", "LOAD", "REPLACE", library)], on: writes)
  }

  func load(_ new: [Item]) async throws {
    var commands: [[UInt8]] = [RESPCommand.encode("MULTI"), RESPCommand.encode("INCRBY", "tickets", "\(new.count)")]
    for ticket in new {
      commands.append(
        RESPCommand.encode([Array("SET".utf8), Array("ticket:\(ticket.id)".utf8), try coder.encode(ticket)]))
      commands.append(RESPCommand.encode("ZADD", "owner:\(ticket.owner)", "\(ticket.opened)", "ticket:\(ticket.id)"))
    }
    _ = try await send(commands + [RESPCommand.encode("EXEC")], on: writes)
  }

  func load(_ new: [Wallet]) async throws {
    let pairs: [[UInt8]] = try new.flatMap { [Array("wallet:\($0.id)".utf8), try coder.encode($0)] }
    _ = try await send([RESPCommand.encode([Array("MSET".utf8)] + pairs)], on: writes)
  }

  func finishLoading() async throws { _ = try await send([RESPCommand.encode("WAIT", "2", "0")], on: writes) }

  func inventory() async throws -> Inventory {
    try await Inventory(
      edits: records(Item.self, prefix: "ticket", count: Mix.recordCount).map { $0?.edits },
      balances: records(Wallet.self, prefix: "wallet", count: Wallet.count).map { $0?.balance },
      ticketCount: sum(of: (0..<Mix.ownerCount).map { RESPCommand.encode("ZCARD", "owner:\(Mix.owner(of: $0))") }),
      rowCount: sum(of: [RESPCommand.encode("HLEN", "ledger")]),
      jobCount: sum(of: [RESPCommand.encode("LLEN", "jobs:waiting")]))
  }

  private func records<Value: Decodable>(_ type: Value.Type, prefix: String, count: Int) async throws -> [Value?] {
    let replies: [RESPValue] = try await send(
      (1...count).map { RESPCommand.encode("GET", "\(prefix):\($0)") }, on: reads)
    return try replies.map { reply in try reply.bytes.map { try coder.decode(type, from: $0) } }
  }

  private func sum(of commands: [[UInt8]]) async throws -> Int {
    Int(try await send(commands, on: reads).compactMap(\.integerValue).reduce(0, +))
  }

  private func stored(_ id: Int) async throws -> [UInt8]? {
    try await send([RESPCommand.encode("GET", "ticket:\(id)")], on: reads)[0].bytes
  }

  /// Returns a reply for each command.
  func send(_ commands: [[UInt8]], on connection: ServerConnection) async throws -> [RESPValue] {
    let replies: [RESPValue] = try await withCheckedThrowingContinuation { continuation in
      connection.send(Array(commands.joined()), replies: commands.count, withinMilliseconds: 30_000) { result, _ in
        continuation.resume(with: result.mapError { Failure(reason: "\($0)") })
      }
    }
    if let error: RESPValue = replies.first(where: \.isError) { throw Failure(reason: error.text ?? "") }
    return replies
  }
}
