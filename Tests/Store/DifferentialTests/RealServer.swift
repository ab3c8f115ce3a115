import Foundation
import TernEngine
import TestSupport

/// A redis-server that runs one script after the other, with numbered clients.
final class RealServer {
  private let server: RedisServer
  private var clients: [Int: TestClient] = [:]
  private var defaults: [String: String] = [:]

  init() throws {
    server = try RedisServer()
    control = try server.control
  }

  /// Never in a transaction, never blocked, always RESP2.
  let control: TestClient

  func client(_ number: Int) throws -> TestClient {
    if let client = clients[number] { return client }
    let client = try server.connect()
    clients[number] = client
    return client
  }

  var connected: [(number: Int, client: TestClient)] { clients.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }

  /// No data, no clients, and the settings as they were at the start.
  func reset() throws {
    try disconnectClients()
    for (name, value) in defaults { try control.expectOK("CONFIG", "SET", name, value) }
    defaults = [:]
    // FLUSHALL keeps functions, statistics and the eviction clock, but no reply shows them.
    try control.expectOK("FLUSHALL", "SYNC")
    try control.expectOK("SCRIPT", "FLUSH")
    try control.expectOK("CONFIG", "RESETSTAT")
    try control.expectOK("DEBUG", "SET-ACTIVE-EXPIRE", "0")
  }

  /// Blocked clients disappear when the server notices their closed sockets.
  func disconnectClients() throws {
    clients = [:]
    for _ in 0..<1000 where try blockedClients() != 0 { usleep(1000) }
  }

  /// A setting that a script is about to change is put back by `reset`.
  func remember(setting name: String) throws {
    guard defaults[name] == nil else { return }
    let pair = try control.command("CONFIG", "GET", name).elements ?? []
    if pair.count == 2, let value = pair[1].text { defaults[name] = value }
  }

  func blockedClients() throws -> Int {
    let info = String(decoding: try control.ask("INFO", "clients"), as: UTF8.self)
    return info.split(whereSeparator: \.isNewline).first { $0.hasPrefix("blocked_clients:") }
      .flatMap { Int($0.dropFirst("blocked_clients:".count)) } ?? 0
  }
}
