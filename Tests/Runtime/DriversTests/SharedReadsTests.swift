import Dispatch
import Foundation
import Synchronization
import TernEngine
import TernNode
import Testing

@testable import TernDrivers

/// Readers without the lock, beside writers. `Tests/Scripts/sanitizers.sh` runs these under ThreadSanitizer.
@Suite(.timeLimit(.minutes(5))) struct SharedReadsTests {
  private final class Tally: Sendable {
    let shared = Atomic<Int>(0)
    let locked = Atomic<Int>(0)
    let torn = Atomic<Int>(0)
    let stale = Atomic<Int>(0)
    /// The last version that has been written to all keys.
    let version = Atomic<Int>(0)
    let isOver = Atomic<Bool>(false)
  }

  private static let keys: [[UInt8]] = (0..<8).map { Array("key\($0)".utf8) }

  /// Equal bytes. Two versions in a row have the same length, so values are both overwritten in place and freed.
  private static func value(_ version: Int) -> [UInt8] {
    [UInt8](repeating: UInt8(version), count: 40 + 100 * (version / 2 % 4))
  }

  private static func write(_ version: Int, to host: NodeHost) throws {
    for key in keys {
      let database: Database = try #require(host.beginOperation(writes: true, isTimed: false))
      defer { _ = host.endOperation() }
      try key.withUnsafeBytes { key in try value(version).withUnsafeBytes { try database.set(key, $0, expiry: nil) } }
    }
  }

  /// Reads as `Node.get` does. Returns whether it needed no lock.
  @discardableResult
  private static func read(_ key: [UInt8], from host: NodeHost, _ body: (StringView?) -> Void = { _ in }) -> Bool {
    key.withUnsafeBytes { key in
      let database: Database?
      switch host.beginRead(key, .string) {
      case .shared(let read)?:
        body(read.entry?.string)
        read.end()
        return true
      case .locked(let begun)?: database = begun
      case nil: database = host.beginOperation(writes: false, isTimed: false)
      }
      body(try? database?.string(at: key))
      if database != nil { host.endRead() }
      return false
    }
  }

  private static func keepReading(_ host: NodeHost, _ tally: Tally) {
    while !tally.isOver.load(ordering: .relaxed) {
      for key in keys {
        let known: Int = tally.version.load(ordering: .acquiring)
        let isShared: Bool = read(key, from: host) { string in
          guard case .bytes(let bytes)? = string, let first: UInt8 = bytes.first else {
            tally.torn.add(1, ordering: .relaxed)
            return
          }
          // Gives a writer that does not wait the time to change the value.
          if host.lock.sharedReads.includes(HostThread.current) { usleep(1) }
          if Array(bytes) != value(Int(first)) { tally.torn.add(1, ordering: .relaxed) }
          if first < known { tally.stale.add(1, ordering: .relaxed) }
        }
        if isShared { tally.shared.add(1, ordering: .relaxed) } else { tally.locked.add(1, ordering: .relaxed) }
      }
    }
  }

  @Test(arguments: [3, 80]) func `readers see whole and current values, and each read is counted`(threads: Int) throws {
    let server = try TestHost()
    let host: NodeHost = server.host
    host.gate.setServing(true)
    try Self.write(0, to: host)
    let tally = Tally()
    let readers = DispatchGroup()
    for _ in 0..<threads {
      readers.enter()
      Thread.detachNewThread {
        Self.keepReading(host, tally)
        readers.leave()
      }
    }
    for version in 1...(threads < 10 ? 100 : 5) {
      // Writes only when readers are inside.
      let before: Int = tally.shared.load(ordering: .relaxed)
      while tally.shared.load(ordering: .relaxed) < before + 20, !Task.isCancelled { usleep(100) }
      try Self.write(version, to: host)
      tally.version.store(version, ordering: .releasing)
    }
    tally.isOver.store(true, ordering: .relaxed)
    readers.wait()
    let (torn, stale): (Int, Int) = (tally.torn.load(ordering: .relaxed), tally.stale.load(ordering: .relaxed))
    #expect(torn == 0 && stale == 0)
    let reads: Int = tally.shared.load(ordering: .relaxed) + tally.locked.load(ordering: .relaxed)
    #expect(host.withCore { Int($0.engine.keyspaceHits) } == reads)
  }

  @Test func `a rare write opens the keyspace again, and a series of writes does not`() throws {
    let server: TestHost = try TestHost()
    let host: NodeHost = server.host
    host.gate.setServing(true)
    // A tick would close it.
    host.mainLoop.executeAndWait { host.effects.ticker.stop() }
    for _ in 0..<20_000 { Self.read(Self.keys[0], from: host) }
    _ = try #require(host.beginOperation(writes: true, isTimed: false))
    #expect(!host.lock.sharedReads.isOpen)
    _ = host.endOperation()
    #expect(host.lock.sharedReads.isOpen)
    try Self.write(1, to: host)
    #expect(!host.lock.sharedReads.isOpen && !host.lock.sharedReads.isPaused)
  }

  @Test func `reads that alternate with writes seldom open the keyspace`() throws {
    let server = try TestHost()
    server.host.gate.setServing(true)
    var shared: Int = 0
    for _ in 0..<1000 {
      try Self.write(1, to: server.host)
      shared += Self.keys.count { Self.read($0, from: server.host) }
    }
    #expect((1..<200).contains(shared))
  }
}
