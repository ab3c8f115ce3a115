import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Values at the borders of every encoding, written by one server and read by the other, by way of every kind of file.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct DatasetCrossTests {
  /// Commands that make values of every type and size class.
  static func commands() -> [[[UInt8]]] {
    var commands: [[[UInt8]]] = []
    func send(_ words: [UInt8]...) { commands.append(words) }
    func text(_ text: String) -> [UInt8] { Array(text.utf8) }
    func bytes(_ count: Int, _ seed: Int) -> [UInt8] {
      var state = UInt64(seed) &* 0x9E37_79B9_7F4A_7C15 | 1
      return (0..<count).map { _ in
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return UInt8(truncatingIfNeeded: state >> 56)
      }
    }
    func many(_ name: String, _ key: String, _ elements: [[UInt8]], width: Int = 1) {
      for start in stride(from: 0, to: elements.count, by: 300 * width) {
        commands.append([text(name), text(key)] + elements[start..<min(elements.count, start + 300 * width)])
      }
    }

    let integers: [Int64] = [
      0, 1, -1, 9, 10, 12, 13, 127, 128, -128, -129, 255, 256, 4095, 4096, -4096, -4097, 32767, 32768, -32768, -32769,
      65535, 8_388_607,
      8_388_608, -8_388_608, -8_388_609, 2_147_483_647, 2_147_483_648, -2_147_483_648, -2_147_483_649, .max, .min,
    ]
    for (i, value) in integers.enumerated() { send(text("SET"), text("integer:\(i)"), text("\(value)")) }
    for count in [
      0, 1, 20, 21, 22, 44, 45, 63, 64, 65, 255, 256, 1023, 1024, 1025, 16383, 16384, 65535, 65536, 300_000, 1_200_000,
    ] {
      send(text("SET"), text("random:\(count)"), bytes(count, count))
      send(text("SET"), text("repeated:\(count)"), [UInt8](repeating: 97, count: count))
      send(text("SET"), text("lines:\(count)"), (0..<count).map { UInt8($0 * $0 / 7 % 23 + 97) })
    }
    for odd in ["007", "-0", "+1", " 1", "1 ", "1.0", "", "-", "99999999999999999999"] {
      send(text("SET"), text("odd:\(odd)"), text(odd))
    }
    send(text("SET"), bytes(300, 1), text("a binary key"))
    send(text("SET"), text("12345"), text("an integer's key"))
    send(text("SET"), text("expiring"), text("x"), text("PXAT"), text("4102444800123"))

    for count in [1, 2, 127, 128, 129, 511, 512, 513, 2000] {
      many("RPUSH", "list:\(count)", (0..<count).map { $0 % 3 == 0 ? text("\($0 * 1000)") : text("element \($0)") })
      many(
        "HSET", "hash:\(count)",
        (0..<count).flatMap { [text("field \($0)"), $0 % 2 == 0 ? text("\($0)") : text("value \($0)")] }, width: 2)
      many("SADD", "integers:\(count)", (0..<count).map { text("\(Int64($0) * (count % 2 == 0 ? 70_000 : 3) - 50)") })
      many("SADD", "set:\(count)", (0..<count).map { text("member \($0)") })
      many("SADD", "mixed:\(count)", (0..<count).map { $0 == count - 1 ? text("last") : text("\($0)") })
      many(
        "ZADD", "zset:\(count)",
        (0..<count).flatMap { [text("\($0 % 2 == 0 ? Double($0) : Double($0) / 7)"), text("member \($0)")] },
        width: 2)
    }
    many("SADD", "wide integers", [text("1"), text("100000"), text("10000000000"), text("-10000000000")])
    for count in [63, 64, 65, 4095, 4096, 8191, 8192, 20_000] {
      let long = [UInt8](repeating: 98, count: count)
      let random = bytes(count, count)
      many("RPUSH", "list of \(count)", [text("a"), long, random, text("b")])
      many("HSET", "hash of \(count)", [text("a"), long, random, text("b")], width: 2)
      many("SADD", "set of \(count)", [text("a"), long, random])
      many("ZADD", "zset of \(count)", [text("1"), long, text("2.5"), random], width: 2)
    }
    let scores = [
      "0", "-0", "1", "-1", "0.1", "3.14159265358979", "1e300", "-1e-300", "inf", "-inf", "9007199254740992",
      "9007199254740993",
      "4611686018427387904", "1e21", "5e-324", "123456789012345680",
    ]
    many("ZADD", "scores", scores.flatMap { [text($0), text("s\($0)")] }, width: 2)
    many(
      "ZADD", "many scores", scores.flatMap { [text($0), text("s\($0)" + String(repeating: "x", count: 70))] }, width: 2
    )

    for count in [1, 99, 100, 101, 350] {
      let key = text("stream:\(count)")
      for i in 0..<count {
        var words = [text("XADD"), key, text("\(1000 + i / 7)-\(i % 7 + 1)"), text("field"), text("value \(i)")]
        if i % 10 == 0 { words += [text("other"), text("\(i)")] }
        commands.append(words)
      }
      send(text("XGROUP"), text("CREATE"), key, text("all"), text("0"))
      send(text("XGROUP"), text("CREATE"), key, text("none"), text("$"))
      send(
        text("XREADGROUP"), text("GROUP"), text("all"), text("zoe"), text("COUNT"), text("40"), text("STREAMS"), key,
        text(">"))
      send(
        text("XREADGROUP"), text("GROUP"), text("all"), text("adam"), text("COUNT"), text("40"), text("STREAMS"), key,
        text(">"))
      send(text("XACK"), key, text("all"), text("1000-1"))
      send(text("XDEL"), key, text("1000-1"), text("1001-2"))
    }
    send(text("XADD"), text("long entries"), text("1-1"), text("f"), bytes(5000, 3))
    send(text("XADD"), text("long entries"), text("2-1"), text("f"), bytes(5000, 4))
    send(text("XADD"), text("emptied"), text("5-5"), text("f"), text("v"))
    send(text("XDEL"), text("emptied"), text("5-5"))
    send(text("PFADD"), text("log"), text("a"), text("b"))
    send(text("SELECT"), text("11"))
    send(text("HSET"), text("elsewhere"), text("f"), text("v"))
    for key in ["list:128", "hash:512", "set:128", "zset:129", "stream:100"] {
      send(text("SELECT"), text("0"))
      send(text("PEXPIREAT"), text(key), text("4102444800456"))
    }
    return commands
  }

  struct Way: Sendable, CustomTestStringConvertible {
    var configuration: [String]
    var isLog: Bool { configuration.contains { $0.hasPrefix("appendonly") } }
    var testDescription: String { configuration.joined(separator: ", ") }
    /// redis-server 7.0 does not know lz4.
    var isOurs: Bool { configuration.contains("rdbcompression lz4") }

    static let all = [
      Way(configuration: ["save \"\""]), Way(configuration: ["save \"\"", "rdbcompression no"]),
      Way(configuration: ["save \"\"", "rdbchecksum no"]), Way(configuration: ["save \"\"", "rdbcompression lz4"]),
      Way(configuration: ["save \"\"", "sanitize-dump-payload yes"]),
      Way(configuration: [
        "save \"\"", "hash-max-listpack-entries 8", "zset-max-listpack-value 16", "set-max-intset-entries 20",
        "list-max-listpack-size 5",
        "stream-node-max-entries 9",
      ]), Way(configuration: ["appendonly yes", "appendfsync always"]),
      Way(configuration: ["appendonly yes", "appendfsync always", "aof-use-rdb-preamble no"]),
    ]
  }

  @Test(arguments: Way.all) func `data at the borders of the encodings cross both ways with equal digests`(way: Way)
    async throws
  {
    let commands = Self.commands()
    for (first, second) in [(ServerProgram.tern, ServerProgram.redis), (.redis, .tern), (.tern, .tern)] {
      if way.isOurs, first == .redis || second == .redis { continue }
      let writer = try await ServerProcess.start(first, configuration: way.configuration)
      let connection = try await writer.connect(commandTimeout: .seconds(60))
      for command in commands {
        let reply = try await connection.send(command)
        if reply.isError {
          Issue.record("\(reply) for \(command.prefix(3).map { String(decoding: $0.prefix(40), as: UTF8.self) })")
        }
      }
      if way.isLog {
        _ = try await connection.command("BGREWRITEAOF")
        try await writer.waitForLog("Background AOF rewrite finished successfully")
        _ = try await connection.command("SET", "behind the base", "1")
      } else {
        #expect(try await connection.command("SAVE") == .simpleString(Array("OK".utf8)))
      }
      let digest = try await writer.ask("DEBUG", "DIGEST")
      let keys = try await writer.ask("DBSIZE")
      let last = try await writer.ask("XINFO", "STREAM", "stream:350")
      try await writer.kill()
      // Keeps the writer's settings for encodings; a reader with other settings is tested elsewhere.
      let reader = try await writer.restarted(as: second)
      #expect(try await reader.ask("DEBUG", "DIGEST") == digest, "\(first.rawValue) → \(second.rawValue)")
      #expect(try await reader.ask("DBSIZE") == keys)
      #expect(try await reader.ask("PEXPIRETIME", "hash:512") == .integer(4_102_444_800_456))
      #expect(Self.withoutTree(try await reader.ask("XINFO", "STREAM", "stream:350")) == Self.withoutTree(last))
      #expect(try await reader.ask("XPENDING", "stream:350", "all") != .null)
      try await reader.kill()
    }
  }

  /// XINFO STREAM without the fields about the index.
  private static func withoutTree(_ value: RESPValue) -> [String] {
    guard let array = value.elements else { return ["\(value)"] }
    var fields: [String] = []
    for i in stride(from: 0, to: array.count - 1, by: 2) {
      let name = array[i].text ?? ""
      if !name.contains("radix") { fields.append("\(name) \(array[i + 1])") }
    }
    return fields
  }
}
