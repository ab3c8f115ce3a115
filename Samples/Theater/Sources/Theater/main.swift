import Foundation
import Hummingbird
import Logging
import Tern

let environment: [String: String] = ProcessInfo.processInfo.environment
let logger = Logger(label: "theater")
guard let port = Int(environment["HTTP_PORT"] ?? "8080"), (1...65535).contains(port) else {
  logger.critical("HTTP_PORT must be a number from 1 to 65535")
  exit(1)
}
let address = BindAddress.hostname(environment["HTTP_HOST"] ?? "127.0.0.1", port: port)

do {
  let configuration = try Node.Configuration(environment: environment)
  let node = try Node(configuration: configuration, logger: logger)

  // The application starts the node, and stops it after the last request.
  let app = Application(
    router: routes(on: node), configuration: .init(address: address), services: [node], logger: logger)
  try await app.runService()
} catch {
  // An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
