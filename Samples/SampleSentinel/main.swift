import Foundation
import Logging
import ServiceLifecycle
import Tern
import TernConsole
import UnixSignals

// A sentinel of Samples/run-cluster.sh: a Swift program that watches the nodes, and takes part in their failovers.
// Its configuration is a plain sentinel.conf.

let logger = Logger(label: "sentinel")
let arguments: [String] = Array(CommandLine.arguments.dropFirst())
let consolePort: Int? = arguments.count == 2 ? Int(arguments[1]) : nil
guard let file: String = arguments.first, arguments.count == 1 || consolePort != nil else {
  logger.critical("usage: SampleSentinel sentinel.conf [console-port]")
  exit(2)
}

do {
  let sentinel = try Sentinel(configuration: .init(file: file), logger: logger)
  let events: AsyncStream<Sentinel.Event> = sentinel.events
  Task {
    for await event in events where event.name == "+switch-master" {
      if let primary = sentinel.primary { print("the primary is now \(primary.host):\(primary.port)") }
      // Output to a file is buffered.
      fflush(nil)
    }
  }

  // Runs until a signal or a client's SHUTDOWN.
  let console = Console(sentinel, configuration: .init(port: consolePort, allowsWrites: true))
  let services = ServiceGroupConfiguration(
    services: [
      .init(service: console), .init(service: sentinel, successTerminationBehavior: .gracefullyShutdownGroup),
    ],
    gracefulShutdownSignals: [.sigint, .sigterm], logger: logger)
  try await ServiceGroup(configuration: services).run()
} catch {
  // Such as a port that is taken. An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
