import TernEngine
import Testing

@testable import TernReplication

/// Which replicas get the expiries of hashes' fields in a full sync.
@Suite struct FieldExpiryFormTests {
  var history = ReplicationHistory(replid: id("a"))
  var machine: DownstreamMachine

  init() {
    var configuration = DownstreamConfiguration()
    configuration.disklessSyncDelayMilliseconds = 0
    machine = DownstreamMachine(configuration: configuration, logEnd: 100, random: SplitMix64(seed: 3))
  }

  /// Runs the replica's handshake up to the snapshot; returns the required form.
  private mutating func sync(_ id: Int, _ handshake: [[[UInt8]]], now: Int64 = 0, holdsFieldExpiries: Bool = true)
    -> FieldExpiryForm?
  {
    _ = machine.replconf(id, words("listening-port", "7001"), now: now)
    for arguments in handshake { _ = machine.replconf(id, arguments, now: now) }
    let actions = machine.psync(
      id, words("?", "-1"), address: "h", history: &history, log: LogBounds(start: 40, end: 100), now: now)
    for case .takeSnapshot(let group, _, let filter) in actions {
      _ = machine.snapshotTaken(
        group: group, offset: 100, holdsFieldExpiries: holdsFieldExpiries, history: history, now: now)
      return filter.fieldExpiries
    }
    return nil
  }

  private static let common = words("capa", "eof", "capa", "psync2")

  @Test(arguments: [
    ("Redis 7.0, 7.2 and 7.4, which say the same", [common], FieldExpiryForm.redis),
    ("Redis 8", [common + words("capa", "rdb-channel-repl")], .redis),
    ("Tern", [words("version", "9.0.0"), common + words("capa", "hash-field-expiry")], .redis),
    ("Tern before it said a version", [common + words("capa", "hash-field-expiry")], .redis),
    ("Valkey 8", [common, words("version", "8.1.3")], .omitted),
    ("Valkey 9", [common, words("version", "9.1.2")], .valkey),
    ("Valkey 10", [common, words("version", "10.0.0")], .valkey),
  ])
  mutating func `the replica's reported version determines the format`(
    _ name: String, handshake: [[[UInt8]]], expected: FieldExpiryForm
  ) {
    #expect(sync(1, handshake) == expected, "\(name)")
  }

  @Test mutating func `an old Redis that gives up the RDB gets the next one without the times, for an hour`() {
    #expect(sync(1, [Self.common]) == .redis)
    _ = machine.transferCompleted(1, now: 0)
    let lines = machine.disconnected(1, now: 10).lines
    #expect(lines.contains { $0.hasPrefix("Replica h:7001 did not load an RDB with hashes whose fields expire.") })
    #expect(sync(2, [Self.common], now: 20) == .omitted)
    // It may have been restarted as Redis 8.
    #expect(sync(3, [Self.common + words("capa", "rdb-channel-repl")], now: 30) == .redis)
    #expect(sync(4, [Self.common], now: 3_600_011) == .redis)
  }

  @Test mutating func `a replica that has loaded them, or lost its link for another reason, keeps getting them`() {
    #expect(sync(1, [Self.common]) == .redis)
    _ = machine.transferCompleted(1, now: 0)
    _ = machine.replconf(1, words("ack", "100"), now: 5)
    _ = machine.disconnected(1, now: 10)
    // No such hash was in it.
    #expect(sync(2, [Self.common], now: 20, holdsFieldExpiries: false) == .redis)
    _ = machine.transferCompleted(2, now: 20)
    _ = machine.disconnected(2, now: 30)
    // Truncated in the middle of a large one.
    #expect(sync(3, [Self.common], now: 40) == .redis)
    for _ in 0..<40 { machine.transferMoved(3, now: 50) }
    _ = machine.disconnected(3, now: 60)
    #expect(sync(4, [Self.common], now: 70) == .redis)
  }
}
