import Foundation
import TernNode
import TestSupport
import Testing

@testable import Tern

#if Configuration
  import Configuration
#endif

@Suite struct ConfigurationSourcesTests {
  @Test func `a mistake in TERN_TEXT is reported with its line in that text`() async throws {
    let environment = ["TERN_PORT": "0", "TERN_TEXT": "maxmemory 1mb\nmaxmemory much"]
    let error = await failure { _ = try Node(configuration: .init(environment: environment)) }
    #expect(try #require(error).description.contains("line 2 of `text` (or TERN_TEXT), 'maxmemory much': "))
  }

  @Test func `a node is set up from the environment`() throws {
    let configuration = try Node.Configuration(environment: [
      "TERN_PORT": " 7001 ", "TERN_ADDRESSES": "127.0.0.1, ::1", "TERN_UNIX_SOCKET": "/tmp/s", "TERN_DIRECTORY": "data",
      "TERN_PERSISTENCE": "everysec", "TERN_PASSWORD": "secret", "TERN_LEADER_TIMEOUT_MILLISECONDS": "250",
      "TERN_METRICS_LABEL": "a",
      "TERN_TEXT": "maxmemory 1mb", "TERN_FILE": "redis.conf", "TERN_CLUSTER_JOIN": "a:1 b:2,c:3",
      "TERN_CLUSTER_NAME": "main",
      "TERN_CLUSTER_OWN": "b:2", "TERN_CLUSTER_QUORUM": "2", "TERN_CLUSTER_SENTINEL_PORT": "9000",
      "TERN_CLUSTER_DOWN_AFTER_MILLISECONDS": "1500", "TERN_CLUSTER_FAILOVER_TIMEOUT_MILLISECONDS": "9000",
    ])
    #expect(
      configuration.port == 7001 && configuration.addresses == ["127.0.0.1", "::1"]
        && configuration.unixSocket == "/tmp/s")
    #expect(configuration.directory == "data" && configuration.persistence == .appendOnly(.everySecond))
    #expect(configuration.password == "secret" && configuration.leaderTimeout == .milliseconds(250))
    #expect(
      configuration.metricsLabel == "a" && configuration.text == "maxmemory 1mb" && configuration.file == "redis.conf")
    var cluster = Node.Configuration.Cluster.discovering(by: .names(["a:1", "b:2", "c:3"]), name: "main")
    cluster.quorum = 2
    cluster.own = "b:2"
    cluster.sentinelPort = 9000
    cluster.downAfter = .milliseconds(1500)
    cluster.failoverTimeout = .seconds(9)
    #expect(configuration.cluster == cluster)
  }

  @Test func `a cluster on several hosts needs a password, as without one it would refuse its own members`() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "tern-\(UUID())")
    defer { try? FileManager.default.removeItem(at: folder) }
    var configuration = Node.Configuration(
      port: 6379, directory: folder.path, cluster: .discovering(by: .names(["a", "b", "c"])))
    #expect { try Node(configuration: configuration) } throws: {
      ($0 as? TernError)?.code == .configuration && "\($0)".contains("protected-mode no")
    }
    configuration.password = "secret"
    _ = try Node(configuration: configuration)
  }

  @Test(arguments: [("a:1 b:2,c:3", "a:1,b:2,c:3", 3), ("a", "a", 1), ("a,b", "a,b", 3), ("a,b,c,d", "a,b,c,d", 3)])
  func `a fixed list of members is refused with the variables that replace it`(list: String, join: String, size: Int)
    throws
  {
    let error = try #require(throws: TernError.self) {
      try Node.Configuration(environment: ["TERN_CLUSTER_MEMBERS": list])
    }
    #expect(error.code == .configuration)
    var printed: [String: String] = [:]
    for line in error.message.matches(of: #/\n +(TERN_\w+)=(\S+)/#) { printed[String(line.1)] = String(line.2) }
    #expect(printed == ["TERN_CLUSTER_JOIN": join, "TERN_CLUSTER_SIZE": "\(size)"], "\(error)")
    let names: [String] = join.split(separator: ",").map(String.init)
    #expect(try Node.Configuration(environment: printed).cluster == .discovering(by: .names(names), size: size))
  }

  @Test(arguments: [nil, 3]) func `only a given size confirms a former list of members`(size: Int?) throws {
    let directory = try TemporaryDirectory()
    let configuration = Node.Configuration(
      port: 6379, directory: directory.path, password: "secret",
      cluster: .discovering(by: .names(["a", "b", "c"]), size: size))
    #expect(try configuration.validated().formerMembers.isEmpty == (size == nil))
  }

  @Test func `missing settings keep their defaults`() throws {
    let configuration = try Node.Configuration(environment: [:])
    #expect(configuration.port == nil && configuration.directory == nil && configuration.cluster == nil)
    #expect(configuration.addresses == Node.Configuration().addresses && configuration.persistence == .none)
    #expect(
      try Node.Configuration(environment: ["TERN_REPLICA_OF": "[::1]:6379"]).replicaOf == .init(host: "::1", port: 6379)
    )
  }

  @Test(arguments: [
    ["TERN_PORT": "many"], ["TERN_PERSISTENCE": "often"], ["TERN_REPLICA_OF": "nowhere"], ["TERN_REPLICA_OF": ":6379"],
    ["TERN_CLUSTER_JOIN": "a", "TERN_CLUSTER_FORWARD": "maybe"],
    ["TERN_CLUSTER_JOIN": "a", "TERN_CLUSTER_SIZE": "many"],
    ["TERN_CLUSTER_JOIN": "a:1", "TERN_CLUSTER_MEMBERS": "a:1"],
    ["TERN_CLUSTER_JOIN": "a:1", "TERN_CLUSTER_DURABILITY": "async"],
    ["TERN_CLUSTER_JOIN": "a:1", "TERN_CLUSTER_QUORUM": ""],
  ])
  func `a value that means nothing is an error`(environment: [String: String]) {
    #expect { try Node.Configuration(environment: environment) } throws: { ($0 as? TernError)?.code == .configuration }
  }

  #if Configuration
    @Test func `a node is set up from a ConfigReader, whatever its providers call a number`() throws {
      let reader = ConfigReader(
        provider: InMemoryProvider(values: [
          "tern.port": 7001, "tern.addresses": .init(.stringArray(["127.0.0.1", "::1"]), isSecret: false),
          "tern.persistence": "everysec",
          "tern.directory": "data", "tern.leaderTimeoutMilliseconds": "250", "tern.cluster.join": "a:1 b:2,c:3",
          "tern.cluster.own": "b:2",
        ]))
      let configuration = try Node.Configuration(reader: reader.scoped(to: "tern"))
      #expect(configuration.port == 7001 && configuration.addresses == ["127.0.0.1", "::1"])
      #expect(configuration.persistence == .appendOnly(.everySecond) && configuration.directory == "data")
      #expect(configuration.leaderTimeout == .milliseconds(250), "a number may be a text")
      #expect(configuration.cluster?.discovery == .names(["a:1", "b:2", "c:3"]))
      #expect(configuration.cluster?.own == "b:2")
      #expect(try Node.Configuration(reader: reader).port == nil, "they stand below 'tern'")
      let wrong = ConfigReader(provider: InMemoryProvider(values: ["port": "many"]))
      #expect { try Node.Configuration(reader: wrong) } throws: { ($0 as? TernError)?.code == .configuration }
    }
  #endif

  @Test func `a redis.conf alone has Redis's defaults for the port and the addresses`() throws {
    let directory = try TemporaryDirectory()
    var configuration = Node.Configuration()
    configuration.file = directory.file("redis.conf")
    try "maxmemory 100mb\n".write(toFile: directory.file("redis.conf"), atomically: true, encoding: .utf8)
    let alone = try configuration.validated()
    #expect(alone.port == 6379 && alone.bind.addresses == ["*", "-::*"] && alone.protectedMode)
    configuration.directory = directory.file("data")
    #expect(try configuration.validated().port == 0)
    configuration.port = 7000
    #expect(try configuration.validated().bind.addresses == ["127.0.0.1"])
  }

  @Test func `a redis.conf decides the port unless the program does`() throws {
    // A free port.
    let first = try started(.init(port: 0))
    let port = try #require(first.port)
    first.stop()
    let folder = TemporaryFolder()
    let file = folder.path + "/redis.conf"
    try FileManager.default.createDirectory(atPath: folder.path, withIntermediateDirectories: true)
    try Data("port \(port)\nbind 127.0.0.1 -::1\nsave \"\"\ndir \"\(folder.path)\"\n".utf8).write(
      to: URL(filePath: file))
    var configuration = Node.Configuration()
    configuration.file = file
    let second = try started(configuration)
    #expect(second.port == port)
    second.stop()
    configuration.port = 0
    configuration.addresses = ["127.0.0.1"]
    let third = try started(configuration)
    #expect(third.port != port && third.port != nil)
    third.stop()
  }
}
