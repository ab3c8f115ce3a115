import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

/// Compares directives and values with redis-server 7.0.15, which must be installed.
@Suite struct ConfigurationDifferentialTests {
  @Test func `every directive of redis-server is here with its default, and nothing else but our own`() throws {
    let directory = try TemporaryDirectory()
    let server = try RedisServer(arguments: RedisServer.reachable(in: directory), in: directory)
    var real = try server.parameters("*")
    let hidden = Directive.table.filter { $0.traits.contains(.hidden) }.map(\.name)
    for name in hidden {
      #expect(real[name] == nil)
      real.merge(try server.parameters(name)) { first, _ in first }
    }
    var configuration = Configuration()
    configuration.dir.path = directory.path
    configuration.appendfsync = .everysec
    var ours = configuration.texts("*")
    for name in hidden {
      #expect(ours[name] == nil)
      ours.merge(configuration.texts(name)) { first, _ in first }
    }
    // Given on the command line above, so that the server can be reached without a port.
    for name in ["port", "unixsocket"] {
      real[name] = nil
      ours[name] = nil
    }
    // Ours alone, or newer.
    for name in ours.keys.filter(Directive.isNewerThanRedis70) {
      #expect(real[name] == nil)
      #expect(ours.removeValue(forKey: name) != nil)
    }
    #expect(Set(ours.keys).symmetricDifference(real.keys).sorted() == [])
    for (name, value) in ours { #expect(value == real[name], "\(name)") }
  }

  @Test func `CONFIG SET takes and refuses the same values with the same words`() throws {
    let directory = try TemporaryDirectory()
    let reachable = RedisServer.reachable(in: directory) + RedisPersistence.options
    let server = try RedisServer(arguments: reachable + ["--enable-protected-configs", "yes"], in: directory)
    var environment = ConfigurationEnvironment.onDisk(directory.path)
    environment.product = "Tern"
    var ours = try LaunchArguments(
      ["redis-server"] + reachable + ["--enable-protected-configs", "yes"], environment: environment
    )
    .configuration
    #expect(try server.control.command("CLIENT", "NO-EVICT", "ON").text == "OK")
    // Their effect on a running server fails for reasons outside the value: addresses, certificates, descriptors, the
    // system's jemalloc.
    let withEffects: Set<String> = [
      "port", "bind", "maxclients", "activedefrag", "oom-score-adj-values", "oom-score-adj", "appendonly",
    ]
    var commands: [(name: String, value: String)] = []
    for directive in Directive.table where !withEffects.contains(directive.name) && !directive.name.hasPrefix("tls-") {
      guard !directive.traits.contains(.newer), !Directive.isNewerThanRedis70(directive.name),
        directive.name != "watchdog-period"
      else {
        continue
      }
      // More than yes and no, as in Valkey 9.2, and `nothing`, as in Redis 7.2: the error text lists them.
      guard !["rdbcompression", "loglevel"].contains(directive.name) else { continue }
      for name in [directive.name] + directive.aliases {
        for value in Self.values(directive) { commands.append((name, value)) }
      }
    }
    let pipeline = commands.flatMap { name, value in
      [["CONFIG", "SET", name, value], ["CONFIG", "GET", name]].map { $0.map { Array($0.utf8) } }
    }
    let replies = try server.control.values(pipeline)
    var refused = 0
    var differences: [String] = []
    for (i, command) in commands.enumerated() {
      let (reply, state) = (replies[2 * i], replies[2 * i + 1])
      let answer = ours.set([Array(command.name.utf8), Array(command.value.utf8)], environment: environment)
      let value = ours.texts(command.name)[command.name]
      if answer != reply.text || value != state.elements?.last?.text {
        differences.append(
          """
          \(command): '\(answer)' and '\(value ?? "")', not \(reply.text ?? "") and \
          '\(state.elements?.last?.text ?? "")'
          """
        )
      }
      if reply.isError { refused += 1 }
    }
    // One difference shows in all later values of its directive.
    #expect(differences.prefix(10) == [])
    #expect(commands.count > 3000)
    // Both outcomes are common among them.
    #expect(refused > 1000 && commands.count - refused > 1000)
  }

  /// Values that are good for some kinds and bad for others. Not among them, since redis-server lets them wrap around
  /// and Tern refuses them: sizes past 64 bits, and counts past 32 bits in `save` and `client-output-buffer-limit`.
  private static func values(_ directive: Directive) -> [String] {
    var values = [
      "", "0", "1", "-1", "5", "007", "+7", " 7", "7 ", "yes", "NO", "maybe", "1kb", "2K", "3Mb", "4gB", "1t", "kb",
      "50%", "101%", "-1%",
    ]
    values += [
      "2147483647", "2147483648", "-2147483648", "-2147483649", "9223372036854775807", "9223372036854775808",
      "18446744073709551615",
    ]
    values += [
      "abc", "a/b", "a\\b", "a b", "a.b-c", "a_b", "\"x\"", "ü", "default", "save now", "SAVE nosave", "now  force",
      "relative", "local",
    ]
    switch directive.kind {
    case .choice(let words): values += words + words.map { $0.uppercased() }
    case .integer(let rule):
      let bounds = [rule.range.lowerBound, rule.range.upperBound]
      values += bounds.flatMap { [$0 - 1, $0, $0 + 1] }.filter { $0 <= Int128(UInt64.max) }.map { "\($0)" }
    default: break
    }
    switch directive.name {
    case "save":
      values += [
        "10 1", "0 1", "1 0", "1 -1", "10  1", "10 1 20", "+5 07", "99999999999999999999 1", "a 1", "3600 1 300 100",
        "1 ",
      ]
    case "notify-keyspace-events":
      values += ["A", "AKE", "KEA", "g$lsh", "g$lshzxetd", "g$lshzxetdn", "Km", "mE", "nAm", "KEn", "elszg$", "KQ"]
    case "client-output-buffer-limit":
      values += [
        "normal 0 0 0", "NORMAL 1gb 2gb 3 slave 1 2 3", "replica 0 0 0", "normal 1 1 -1", "normal  1 1 1",
        "normal 1gb 1gb ",
        "pubsub 1gb 1 +7",
      ]
      values += ["master 1 1 1", "foo 1 1 1", "normal x 1 1", "normal 1 1 1 pubsub"]
    case "latency-tracking-info-percentiles":
      values += [
        "50 99.99", "nan", "inf", "1e1", "100.0001", "99.9999999", "0x10", "-0", "1.", ".5", "50 50", "0 100",
        "12.345678", "12.3456785",
      ]
    case "proc-title-template":
      values += [
        "{title}", "{x}", "{title", "a}b", "{title} {listen-addr}", "}{title}", "{}", "{ title}", "{{a",
        "{server-mode}", "{port}",
      ]
    case "cluster-announce-hostname":
      values += [String(repeating: "a", count: 255), String(repeating: "a", count: 256)]
    // Else the directory that relative files and the socket are in would be left.
    case "dir": values = [".", "/nonexistent", "/dev/null", ""]
    case "dbfilename": values += ["../x", "dump2.rdb"]
    // A size past 63 bits becomes a percentage.
    case "maxmemory-clients": values.removeAll { UInt64($0) ?? 0 > UInt64(Int64.max) }
    default: break
    }
    return values
  }

  @Test func `CONFIG SET is all or nothing and blames the same argument`() throws {
    let directory = try TemporaryDirectory()
    let server = try RedisServer(arguments: RedisServer.reachable(in: directory), in: directory)
    let environment = ConfigurationEnvironment.onDisk(directory.path)
    let options = RedisServer.reachable(in: directory) + RedisPersistence.options
    var ours = try LaunchArguments(["redis-server"] + options, environment: environment).configuration
    let commands = [
      "MaxMemory 1mb maxmemory 2", "FOO 1", "maxmemory 1 foo 2 bar 3", "timeout 1 timeout 2", "daemonize yes foo 1",
      "foo 1 daemonize yes",
      "daemonize yes timeout 1 timeout 1", "TIMEOUT abc", "slave-priority abc", "SLAVE-priority 1 replica-priority 2",
      "maxmemory 5 hz abc",
      "hz abc maxmemory 5", "hz 0", "hz 1000", "timeout 5 tcp-keepalive 6 hz 7", "a b c", "dir /tmp",
      "dbfilename x.rdb", "replicaof a",
      "SLAVEOF a", "Dir .", "timeout 3 dbfilename x", "Loglevel DEBUG", "maxmemory-policy ALLKEYS-lru timeout 9",
    ]
    for command in commands {
      let words = command.split(separator: " ").map { Array($0.utf8) }
      let reply = try server.control.command([Array("CONFIG".utf8), Array("SET".utf8)] + words)
      #expect(ours.set(words, environment: environment) == reply.text, "CONFIG SET \(command)")
      #expect(
        ours.texts("*").filter { !Directive.isNewerThanRedis70($0.key) } == (try server.parameters("*")),
        "after CONFIG SET \(command)")
    }
  }

  @Test func `CONFIG GET finds the same parameters for the same patterns`() throws {
    let directory = try TemporaryDirectory()
    let server = try RedisServer(arguments: RedisServer.reachable(in: directory), in: directory)
    let ours = try LaunchArguments(
      ["redis-server"] + RedisServer.reachable(in: directory) + RedisPersistence.options,
      environment: .onDisk(directory.path)
    ).configuration
    for patterns in [
      ["MaxMemory"], ["maxmemory", "MAXMEMORY"], ["MAXMEMORY*", "maxmemory"], ["MAXMEMORY", "maxmem*y"],
      ["key-load-delay", "*load-delay"],
      ["slaveof", "replica?f"], ["[m]asterauth"], ["maxmemory\\*"], ["a", "maxmemory", "b"], ["*-[a-c]*"], ["[^a-y]*"],
      ["SAVE", "s*e"],
    ] {
      let words = try server.control.command((["CONFIG", "GET"] + patterns).map { Array($0.utf8) }).elements ?? []
      let names = stride(from: 0, to: words.count, by: 2).map { words[$0].text ?? "" }
      let found = ours.parameters(matching: patterns.map { Array($0.utf8) }).map {
        String(decoding: $0.name, as: UTF8.self)
      }
      .filter { !Directive.isNewerThanRedis70($0) }
      #expect(found.sorted() == names.sorted(), "\(patterns)")
    }
    let help = try server.control.command("CONFIG", "HELP").elements?.compactMap(\.text) ?? []
    #expect(Array(help.dropFirst().dropLast(2)) == Configuration.help)
  }

  @Test func `patterns match what redis-server's do`() throws {
    let directory = try TemporaryDirectory()
    let server = try RedisServer(arguments: RedisServer.reachable(in: directory), in: directory)
    var random = SystemRandomNumberGenerator()
    func word(_ alphabet: String, _ lengthMax: Int) -> [UInt8] {
      (0..<Int.random(in: 1...lengthMax, using: &random)).map { _ in alphabet.utf8.randomElement(using: &random) ?? 0 }
    }
    let texts = Array(Set((0..<200).map { _ in word("aAbc]^-\\*", 5) }))
    for text in texts { _ = try server.control.command([Array("SET".utf8), text, Array("1".utf8)]) }
    let patterns = (0..<2000).map { _ in word("aabcA*?[]^-\\", 7) }
    let replies = try server.control.values(patterns.map { [Array("KEYS".utf8), $0] })
    for (pattern, reply) in zip(patterns, replies) {
      let real = Set(reply.elements?.compactMap(\.bytes) ?? [])
      #expect(Set(texts.filter { Glob.matches(pattern, $0) }) == real, "\(QuotedArguments.quote(pattern))")
    }
  }
}
