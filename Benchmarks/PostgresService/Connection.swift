import CLibPQ
import Foundation

typealias Statement = (sql: String, parameters: [String])

/// A non-blocking libpq connection, which opens on first use. Only one task may use it at a time.
final class Connection: @unchecked Sendable {
  private let address: String
  private let poller: Poller
  private var handle: OpaquePointer?
  /// The names of the prepared statements, by their SQL.
  private var names: [String: String] = [:]

  /// `address` is a libpq connection string. Use `hostaddr` in it, since resolving a name would block.
  init(address: String, poller: Poller) {
    self.address = address
    self.poller = poller
  }

  deinit { PQfinish(handle) }

  /// Runs statements without preparing them.
  func execute(_ script: String) async throws {
    if handle == nil { try await open() }
    try check(PQsendQuery(handle, script) == 1)
    _ = try await result()
  }

  /// Prepares the statement on first use. After that, it takes one round trip, including the commit.
  @discardableResult
  func query(_ sql: String, _ parameters: [String] = []) async throws -> Rows {
    try send(try await prepare(sql), parameters)
    return try await result()
  }

  /// Runs prepared statements in one round trip, and returns the result of each.
  func pipeline(_ statements: [Statement]) async throws -> [Rows] {
    var preparedNames: [String] = []
    for statement in statements { preparedNames.append(try await prepare(statement.sql)) }
    try check(PQenterPipelineMode(handle) == 1)
    for (name, statement) in zip(preparedNames, statements) { try send(name, statement.parameters) }
    try check(PQpipelineSync(handle) == 1)
    var results: [Rows] = []
    for _ in statements { results.append(try await result()) }
    // The last result only marks the end of the pipeline.
    while PQisBusy(handle) == 1 { try await receive(after: Poller.readable) }
    PQclear(PQgetResult(handle))
    try check(PQexitPipelineMode(handle) == 1)
    return results
  }

  private func send(_ name: String, _ parameters: [String]) throws {
    let values: [UnsafeMutablePointer<CChar>?] = parameters.map { strdup($0) }
    defer { for value in values { free(value) } }
    let binaryFormat: Int32 = 1
    try check(
      PQsendQueryPrepared(handle, name, Int32(values.count), values.map { UnsafePointer($0) }, nil, nil, binaryFormat)
        == 1)
  }

  private func open() async throws {
    handle = PQconnectStart(address)
    var status: PostgresPollingStatusType = PGRES_POLLING_WRITING
    while status != PGRES_POLLING_OK {
      try check(status != PGRES_POLLING_FAILED && PQstatus(handle) != CONNECTION_BAD)
      try await poller.wait(
        for: status == PGRES_POLLING_READING ? Poller.readable : Poller.writable, on: PQsocket(handle))
      status = PQconnectPoll(handle)
    }
    try check(PQsetnonblocking(handle, 1) == 0)
  }

  /// Returns the statement's name.
  private func prepare(_ sql: String) async throws -> String {
    if let known: String = names[sql] { return known }
    if handle == nil { try await open() }
    let name: String = "s\(names.count)"
    try check(PQsendPrepare(handle, name, sql, 0, nil) == 1)
    _ = try await result()
    names[sql] = name
    return name
  }

  /// Reads all results and returns the last. The rows of a write may arrive before its commit, so the first result is
  /// not enough.
  private func result() async throws -> Rows {
    while case let status = PQflush(handle), status != 0 {
      try check(status == 1)
      try await receive(after: Poller.readable | Poller.writable)
    }
    var last: Rows?
    while true {
      while PQisBusy(handle) == 1 { try await receive(after: Poller.readable) }
      guard let next: OpaquePointer = PQgetResult(handle) else { break }
      last = Rows(owning: next)
    }
    guard let last, last.isSuccess else { throw failure }
    return last
  }

  private func receive(after events: UInt32) async throws {
    try await poller.wait(for: events, on: PQsocket(handle))
    try check(PQconsumeInput(handle) == 1)
  }

  private var failure: Failure { Failure(reason: String(cString: PQerrorMessage(handle))) }

  private func check(_ isSuccess: Bool) throws {
    guard isSuccess else { throw failure }
  }
}
