import TernEngine
import Testing

@testable import TernReplication

/// The stream to replicas that may lack the commands for expiring fields.
@Suite struct FieldExpiryFilterTests {
  private var history = ReplicationHistory(replid: id("a"))
  private var machine: DownstreamMachine

  init() {
    var configuration = DownstreamConfiguration()
    configuration.disklessSyncDelayMilliseconds = 0
    machine = DownstreamMachine(configuration: configuration, logEnd: 100, random: SplitMix64(seed: 3))
  }

  private static func transaction(key: String = "cart") -> [UInt8] {
    let commands: [[String]] = [
      ["MULTI"], ["HSET", key, "a", "*2\r\n$8\r\nHPERSIST\r\n$1\r\na\r\n"],
      ["Hpexpireat", key, "1700000000000", "FIELDS", "1", "a"], ["HPERSIST", key, "FIELDS", "1", "a"], ["EXEC"],
    ]
    return commands.flatMap { RESPCommand.encode(words: $0) }
  }

  private static func commands(in bytes: [UInt8]) throws -> [[String]] {
    var parser = RESPReplyParser()
    parser.append(bytes)
    var commands: [[String]] = []
    while let command: RESPValue = try parser.next() { commands.append(command.elements?.compactMap(\.text) ?? []) }
    return commands
  }

  @Test(arguments: Array(0...12) + Array(90...101), [1, 7, 1000])
  func `the commands become reads of the same length, wherever the stream is cut`(keyBytes: Int, step: Int) throws {
    let stream: [UInt8] = Self.transaction(key: String(repeating: "k", count: keyBytes))
    var filter = FieldExpiryFilter(replacesCommands: true)
    var output: [UInt8] = []
    for start in stride(from: 0, to: stream.count, by: step) {
      var piece: [UInt8] = Array(stream[start...].prefix(step))
      let passes: Bool = filter.pass(&piece)
      #expect(passes)
      output += piece
    }
    #expect(output.count == stream.count)
    let commands: [[String]] = try Self.commands(in: output)
    #expect(commands.map { $0.first == "EXISTS" ? "MGET" : $0.first } == ["MULTI", "HSET", "MGET", "MGET", "EXEC"])
    #expect(try commands.prefix(2) == Self.commands(in: stream).prefix(2))
  }

  /// A Redis 7 asks to continue. Returns the filter of its RDB, if it gets one.
  private mutating func connect(_ id: Int) -> SnapshotFilter? {
    _ = machine.replconf(id, words("listening-port", "7001", "capa", "eof", "capa", "psync2"), now: 0)
    let request: [[UInt8]] = words("\(history.replid)", "101")
    let actions: [DownstreamAction] = machine.psync(
      id, request, address: "h", history: &history, log: LogBounds(start: 40, end: 100), now: 0)
    for case .takeSnapshot(let group, _, let filter) in actions {
      _ = machine.snapshotTaken(
        group: group, offset: 100, holdsFieldExpiries: filter.declaresFieldExpiries, history: history, now: 0)
      _ = machine.transferCompleted(id, now: 0)
      return filter
    }
    return nil
  }

  /// Returns the bytes that the replica gets; nil if it is disconnected.
  private mutating func send(_ stream: [UInt8], to id: Int) -> [UInt8]? {
    var bytes: [UInt8] = stream
    return machine.filterFieldExpiries(in: &bytes, for: id, now: 0).contains(.close(id)) ? nil : bytes
  }

  @Test(arguments: [true, false])
  mutating func `a Redis of unknown age is tested before the first transaction that it might discard`(isOld: Bool) {
    #expect(connect(1) == nil)
    let single: [UInt8] = RESPCommand.encode("HPERSIST", "cart", "FIELDS", "1", "a")
    #expect(send(single, to: 1) == single)
    #expect(send(Self.transaction(), to: 1) == nil)
    #expect(connect(2)?.declaresFieldExpiries == true)
    if !isOld { _ = machine.replconf(2, words("ack", "100"), now: 0) }
    _ = machine.disconnected(2, now: 0)
    #expect(connect(3) == nil)
    let received: [UInt8]? = send(Self.transaction(), to: 3)
    #expect(received?.count == Self.transaction().count)
    #expect((received != Self.transaction()) == isOld)
  }
}
