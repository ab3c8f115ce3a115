import Foundation
import Logging
import Tern
import TernDrivers
import TernNode
import TestSupport
import Testing

#if Configuration
  import Configuration
#endif

@Suite struct EnvironmentSlipTests {
  /// Creates a node without starting it.
  private func warnings(_ configuration: Node.Configuration) throws -> [String] {
    let log: Collected = Collected()
    _ = try Node(configuration: configuration, logger: Logger(label: "test") { _ in CollectingHandler(collected: log) })
    return log.all.filter { $0.hasPrefix("warning") }
  }

  private func inMemory(_ variables: [String: String]) throws -> Node.Configuration {
    try .init(environment: variables.merging(["TERN_PERSISTENCE": "none"]) { first, _ in first })
  }

  @Test func `a node from the environment needs a directory, or must decline one`() throws {
    #expect(refusal([:]).contains("TERN_DIRECTORY is not set"))
    #expect(try warnings(inMemory([:])).isEmpty)
    let folder = try TemporaryDirectory()
    var configuration = try Node.Configuration(environment: [:])
    configuration.directory = folder.path
    #expect(try warnings(configuration).isEmpty)
  }

  private func refusal(_ variables: [String: String]) -> String {
    let error: TernError? = #expect(throws: TernError.self) { try Node(configuration: .init(environment: variables)) }
    #expect(error?.code == .configuration)
    return error?.message ?? ""
  }

  @Test(arguments: [
    ("TERN_JOIN", "CLUSTER_JOIN"), ("TERN_CLUSTER_JION", "CLUSTER_JOIN"), ("TERN_JOIN_CLUSTER", "CLUSTER_JOIN"),
    ("TERN_DIR", "DIRECTORY"),
    ("tern_directory", "DIRECTORY"), ("\u{feff}TERN_DIRECTORY ", "DIRECTORY"), ("TERN_DATA_FOLDER", "DIRECTORY"),
    ("TERN_TLS_CERT", "TLS_CERTIFICATE"), ("TERN_SSL_CERT_FILE", "TLS_CERTIFICATE"), ("TERN_PASWORD", "PASSWORD"),
    ("TERN_PASSWORD_FILE", "PASSWORD"), ("TERN_BACKUP_DIR", "BACKUP"), ("TERN_REPLICAOF", "REPLICA_OF"),
    ("TERN_PERSISTANCE", "PERSISTENCE"),
    ("TERN_CLUSTER_ZONE", "CLUSTER_JOIN"), ("TERN_TLS_KEY", "TLS_CERTIFICATE"),
  ])
  func `a slip that puts the data at risk is refused with the right name, and without its value`(
    typed: String, meant: String
  ) {
    let message: String = refusal([typed: "hidden"])
    #expect(message.contains(" TERN_" + meant) && !message.contains("hidden"))
  }

  @Test(arguments: [
    ("TERN_FORWARD", "TERN_CLUSTER_FORWARD"), ("TERN_PROT", "TERN_PORT"), ("TERN_MAXMEMORY", "TERN_TEXT"),
    ("TERN_UPLOAD_DIR", "TERN_DIRECTORY"), ("TERM_DIRECTORY", "TERN_DIRECTORY"),
    ("TERN_LEADER_TIMEOUT", "TERN_LEADER_TIMEOUT_MILLISECONDS"),
  ])
  func `a lesser or doubtful slip is a warning`(typed: String, meant: String) throws {
    #expect(try warnings(inMemory([typed: "1"])).map { $0.contains(meant) } == [true])
  }

  @Test func `a program may read a variable itself`() throws {
    var configuration: Node.Configuration = try inMemory(["TERN_PASSWORD_FILE": "secret.txt"])
    configuration.password = "secret"
    #expect(try warnings(configuration).count == 1)
    #expect(try warnings(inMemory(["TERN_PASSWORD_FILE": "secret.txt", "TERN_PASSWORD": "secret"])).isEmpty)
  }

  @Test func `variables of the program and of Kubernetes do not stop a start`() throws {
    var variables: [String: String] = [:]
    for name in ["TERN", "TERM", "TERN_TEST", "TERN_VERSION", "TERN_HTTP_PORT", "TERN_LOG_FILE", "TERN_URL"] {
      variables[name] = "1"
    }
    for service in ["TERN", "TERN_PEERS", "TERN_BACKUP", "TERN_CLUSTER", "TERN_CLUSTER_SENTINEL"] {
      for name in ["_PORT", "_PORT_6379_TCP"] { variables[service + name] = "tcp://127.0.0.1:6379" }
      for name in ["_SERVICE_HOST", "_SERVICE_PORT", "_SERVICE_PORT_TLS", "_PORT_6379_TCP_ADDR"] {
        variables[service + name] = "1"
      }
    }
    var configuration: Node.Configuration = try inMemory(variables)
    #expect(try warnings(configuration).map { $0.contains("TERN_PORT is ignored") } == [true])
    configuration.port = 0
    #expect(try warnings(configuration).isEmpty)
  }

  @Test func `line ends and quotes are removed, except from passwords and existing folders`() throws {
    let folder: TemporaryDirectory = try TemporaryDirectory()
    let path: String = folder.file("data")
    for typed in [path + "\r", "\"\(path)\"\r\n", " '\(path)'"] {
      #expect(try Node.Configuration(environment: ["TERN_DIRECTORY": typed]).directory == path)
    }
    let joining: Node.Configuration = try .init(environment: ["TERN_CLUSTER_JOIN": "'a','b'\r"])
    #expect(joining.cluster?.discovery == .names(["a", "b"]))
    try FileManager.default.createDirectory(atPath: path + "\r", withIntermediateDirectories: false)
    let kept: Node.Configuration = try .init(environment: ["TERN_DIRECTORY": path + "\r", "TERN_PASSWORD": "hidden\n"])
    #expect(kept.directory == path + "\r" && kept.password == "hidden\n")
    #expect(try warnings(kept).map { $0.contains("hidden") } == [false, false])
  }

  @Test(arguments: ["", "\r", "~/data", "$(VOLUME)", "a/${POD}", "data # the volume", "\"data"])
  func `a directory that is empty or needs a shell is refused`(typed: String) {
    #expect { try Node.Configuration(environment: ["TERN_DIRECTORY": typed]) } throws: {
      "\($0)".contains("TERN_DIRECTORY")
    }
  }

  @Test func `contradictions are refused`() throws {
    #expect(refusal(["TERN_CLUSTER_JOIN": "127.0.0.1", "TERN_REPLICA_OF": "127.0.0.1:1"]).contains("TERN_REPLICA_OF"))
    #expect(refusal(["TERN_PERSISTENCE": "always", "TERN_DIR": "data"]).contains("TERN_DIRECTORY"))
    let folder: TemporaryDirectory = try TemporaryDirectory()
    var variables: [String: String] = ["TERN_DIRECTORY": folder.path, "TERN_FILE": folder.file("conf")]
    try folder.write(Array("maxmemory 100mb\n".utf8), to: "conf")
    #expect(try warnings(.init(environment: variables)).isEmpty)
    variables["TERN_PERSISTENCE"] = "always"
    #expect(try warnings(.init(environment: variables)).isEmpty)
    try folder.write(Array("appendonly no\n".utf8), to: "conf")
    #expect(refusal(variables).contains("TERN_PERSISTENCE contradicts"))
    try folder.write(Array("appendonly yes\nappendfsync always\n".utf8), to: "conf")
    #expect(try warnings(.init(environment: variables)).isEmpty)
  }

  @Test func `a program is warned when its file overrules the persistence that it has chosen`() throws {
    let folder = try TemporaryDirectory()
    var configuration = Node.Configuration(directory: folder.path, persistence: .appendOnly(.always))
    configuration.file = folder.file("conf")

    try folder.write(Array("appendfsync no\n".utf8), to: "conf")
    #expect(try warnings(configuration).map { $0.contains("`persistence` is overruled") } == [true])

    try folder.write(Array("appendonly yes\nappendfsync always\n".utf8), to: "conf")
    #expect(try warnings(configuration).isEmpty)
  }

  @Test(arguments: [
    (nil, "yes always "), ("maxmemory 100mb", "yes always "), ("save 60 1", "yes always 60 1"),
    ("appendfsync no", "yes no "), ("appendonly no", "no always 3600 1 300 100 60 10000"),
  ])
  func `a directory means a synced log, and a file changes only what it states`(
    file: String?, expected: String
  ) async throws {
    let folder = try TemporaryDirectory()
    var configuration = Node.Configuration(directory: folder.path)
    if let file {
      try folder.write(Array(file.utf8), to: "conf")
      configuration.file = folder.file("conf")
    }
    let node = try started(configuration)
    defer { node.stop() }
    let values = node.host.withCore { core in
      ["appendonly", "appendfsync", "save"].map {
        String(decoding: core.configuration.value(of: $0) ?? [], as: UTF8.self)
      }
    }
    #expect(values.joined(separator: " ") == expected)
  }

  #if Configuration
    @Test func `a reader's common slips are named, and its flags are read`() throws {
      let reader: ConfigReader = ConfigReader(
        provider: InMemoryProvider(values: ["join": "peers", "persistence": "none"]))
      #expect(try warnings(.init(reader: reader)).map { $0.contains("cluster.join") } == [true])
      let typed: ConfigReader = ConfigReader(
        provider: InMemoryProvider(values: ["cluster.join": "peers", "cluster.forward": false]))
      #expect(try Node.Configuration(reader: typed).cluster?.forwardsWrites == false)
    }
  #endif
}
