import Foundation
import Hummingbird
import Logging
import Tern

// A web service that counts and is its own database: three instances form a highly available cluster, with no other
// server to run.
//
//   HTTP_PORT=8001 NODE_PORT=7001 MEMBERS=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 DATA=data/1 CounterService
//
// Or with the same settings on every machine, as in Samples/Kubernetes:
//
//   HTTP_HOST=0.0.0.0 TERN_PORT=6379 TERN_DIRECTORY=/data TERN_PASSWORD=secret \
//     TERN_CLUSTER_JOIN=counter-peers CounterService
//
//   POST /counters/<name>     adds one, and returns the sum and a token
//   GET  /counters/<name>     the sum on this instance; ?read=leader: the newest;
//                             ?after=<token>: at least the state of that token
//   GET  /health              200 when this instance can serve requests
//   GET  /ready               200 when it has caught up, or waits for the other instances to start
//   GET  /ready?strict        200 when a deploy may stop another instance and discard its directory
//   GET  /alive               200 unless the node hangs

let environment = Environment()
let members = (environment.get("MEMBERS") ?? "").split(separator: ",").map(String.init)
let directory = environment.get("DATA") ?? "data"
var logger = Logger(label: "counter")
logger.logLevel = environment.get("LOG_LEVEL").flatMap { Logger.Level(rawValue: $0) } ?? .info

/// Ends the program if the variable is set, but is not a port.
@MainActor func port(in variable: String, default port: Int) -> Int {
  guard let text: String = environment.get(variable) else { return port }
  guard let given = Int(text), (1...65535).contains(given) else {
    logger.critical("\(variable) must be a number from 1 to 65535")
    exit(1)
  }
  return given
}

let httpPort: Int = port(in: "HTTP_PORT", default: 8001)
let nodePort: Int = port(in: "NODE_PORT", default: 7001)

/// An error that leaves main.swift would crash the program.
@MainActor func exitOnError<Value>(_ body: () async throws -> Value) async -> Value {
  do {
    return try await body()
  } catch {
    logger.critical("\(error)")
    exit(1)
  }
}

let node: Node = await exitOnError {
  var configuration = try Node.Configuration(environment: ProcessInfo.processInfo.environment)
  configuration.port = configuration.port ?? nodePort
  configuration.directory = configuration.directory ?? directory
  if members.count > 1 {
    var cluster = Node.Configuration.Cluster.discovering(by: .names(members), name: "counters")
    cluster.downAfter = .seconds(2)
    configuration.cluster = cluster
  }
  return try Node(configuration: configuration, logger: logger)
}

let store: TernKeyspace = node.keyspace
let counters = Namespace("counter")

/// Tells clients what to conclude: 503 means that nothing was counted, so they can try again; 500 means that the
/// increment may or may not have been counted.
func asResponse<Value>(_ body: () async throws -> Value) async throws -> Value {
  do {
    return try await body()
  } catch let error as TernError {
    throw HTTPError(error.isOutcomeUnknown ? .internalServerError : .serviceUnavailable, message: error.message)
  }
}

let router = Router()

router.post("/counters/:name") { request, context -> String in
  let name = try context.parameters.require("name")
  return try await asResponse {
    // Here or on the instance that leads, acknowledged by two of three; a failover is waited for.
    let (sum, token) = try await ConsistencyToken.ofWrites { try await store.incr(counters[name]) }
    return "\(sum) \(token?.description ?? "")\n"
  }
}

router.get("/counters/:name") { request, context -> String in
  let name = try context.parameters.require("name")
  var consistency = ReadConsistency.local
  if let text = request.uri.queryParameters["after"] {
    guard let token = ConsistencyToken(String(text)) else { throw HTTPError(.badRequest, message: "invalid token") }
    consistency = .after(token)
  } else if request.uri.queryParameters["read"] == "leader" {
    consistency = .leader
  }
  return try await asResponse {
    let sum = try await store.with(consistency: consistency).read { db in try db.get(counters[name], as: Int.self) }
    return "\(sum ?? 0)\n"
  }
}

router.get("/health") { _, _ -> String in
  try await asResponse {
    let topology = try node.topology
    guard topology.isConnected else { throw HTTPError(.serviceUnavailable, message: "not connected to the leader") }
    // Succeeds if the leader can be reached and has a quorum.
    _ = try await store.with(timeLimit: .seconds(1)).read { db in db.exists("") }
    return "\(topology.role.rawValue)\n"
  }
}

router.get("/alive") { _, _ -> HTTPResponse.Status in node.isAlive ? .ok : .serviceUnavailable }

router.get("/ready") { request, _ -> String in
  let health: Node.Health = try await asResponse { try node.health }
  let isReady: Bool = request.uri.query == "strict" ? health.isStrictlyReady : health.isReady
  guard isReady else { throw HTTPError(.serviceUnavailable, message: health.lines.joined(separator: "\n")) }
  return health.lines.joined(separator: "\n") + "\n"
}

// On SIGTERM, the node hands over its leadership at once, and serves until the web server has ended.
let app = Application(
  router: router, configuration: .init(address: .hostname(environment.get("HTTP_HOST") ?? "127.0.0.1", port: httpPort)),
  services: [node],
  logger: logger)
await exitOnError { try await app.runService() }
