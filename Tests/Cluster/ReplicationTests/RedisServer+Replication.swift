import Foundation
import TernEngine
import TestSupport

extension RedisServer {
  /// A server with a port, as replication needs it, that begins a full sync at once.
  static func withPort(_ options: String...) throws -> RedisServer {
    try RedisServer(["--repl-diskless-sync-delay", "0"] + options, port: FreePorts.one())
  }

  /// A field of INFO replication; empty if it is missing.
  func info(_ field: String) throws -> String {
    try control.info("replication")[field] ?? ""
  }
}

func milliseconds() -> Int64 { Int64(Date().timeIntervalSince1970 * 1000) }
