import Foundation
import Logging
import ServiceLifecycle
import Tern
import UnixSignals

// A data node of Samples/run-cluster.sh: a Swift program with a Redis-compatible keyspace inside.
// Its configuration is a plain redis.conf, and sentinels decide whether it is the primary.

/// Reads the counter from this process's memory, without a connection. On a replica, the value may lag.
func report(_ news: String, of node: Node) async {
  do {
    let counter: Int = try await node.keyspace.with(consistency: .local).get("counter", as: Int.self) ?? 0
    print("\(news); counter in my memory: \(counter)")
  } catch {
    print("\(news); I cannot read the counter: \(error)")
  }
  // Output to a file is buffered.
  fflush(nil)
}

let logger = Logger(label: "node")
guard CommandLine.arguments.count == 2 else {
  logger.critical("usage: SampleNode redis.conf")
  exit(2)
}

do {
  var configuration = Node.Configuration()
  configuration.file = CommandLine.arguments[1]
  let node = try Node(configuration: configuration, logger: logger)
  try node.start()

  Task {
    for await role in node.roles { await report("my role is now \(role)", of: node) }
  }
  Task {
    while (try? await Task.sleep(for: .seconds(10))) != nil { await report("I am running", of: node) }
  }

  // Runs until a signal or a client's SHUTDOWN, then saves and stops.
  let services = ServiceGroupConfiguration(
    services: [.init(service: node, successTerminationBehavior: .gracefullyShutdownGroup)],
    gracefulShutdownSignals: [.sigint, .sigterm], logger: logger)
  try await ServiceGroup(configuration: services).run()
} catch {
  // Such as a port that is taken. An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
