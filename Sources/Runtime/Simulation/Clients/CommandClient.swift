package import TernEngine
internal import TernNode

/// A client that a test controls. It asks the sentinels for the primary, sends one request there, and lets virtual time
/// pass until the reply. Requests that were certainly not executed are repeated.
package final class CommandClient: SimulatedProcess {
  package enum Outcome {
    case reply(RESPValue)
    /// Nothing was executed; why.
    case notSent(String)
    /// The request was sent, but there was no reply.
    case unknown(String)
  }

  package let host: Int
  package let name = "test"
  package let port = 0
  package private(set) var isUp = false
  package private(set) var incarnation = 0
  private unowned let world: World
  private var connection: Int?
  private var isReady = false
  private var parser = RESPReplyParser()
  private var answer: RESPValue?
  private static let retryMilliseconds: Int64 = 20
  private static let connectMilliseconds: Int64 = 1_000
  private static let newsMilliseconds: Int64 = 10

  init(_ world: World, host: Int) {
    self.world = world
    self.host = host
  }

  func start() {
    incarnation += 1
    isUp = true
  }

  func crash() {
    isUp = false
    forget()
  }

  /// Sends a command and waits for its reply, in all at most `limit` milliseconds of virtual time.
  ///
  /// - Parameters:
  ///   - writes: then a request that was sent is not repeated
  ///   - isRefusal: whether an error means that the command was not executed here, or not now
  package func ask(_ request: [UInt8], writes: Bool, within limit: Int64, isRefusal: (String) -> Bool) -> Outcome {
    let end = world.now + max(1, limit)
    var reason = "no sentinel names a primary"
    // The connection has ended, but this is not known here yet. Nothing must be sent to it.
    if connection != nil { pass(until: world.now + Self.newsMilliseconds) { self.connection == nil } }
    while true {
      if let address = connection == nil ? findPrimary() : nil { reason = "\(address) cannot be reached" }
      pass(until: min(end, world.now + Self.connectMilliseconds)) { self.isReady || self.connection == nil }
      if !isReady { hangUp() }
      if isReady, let connection {
        answer = nil
        world.send(request, on: connection, fromClient: true)
        pass(until: end) { self.answer != nil || self.connection == nil }
        switch answer {
        case .error(let line)? where isRefusal(String(decoding: line, as: UTF8.self)):
          reason = String(decoding: line, as: UTF8.self)
          hangUp()
        case let value?: return .reply(value)
        case nil:
          reason = self.connection == nil ? "the connection was lost" : "there was no answer in time"
          hangUp()
          if writes { return .unknown(reason) }
        }
      }
      guard world.now < end else { return .notSent(reason) }
      world.run(for: min(Self.retryMilliseconds, end - world.now))
    }
  }

  private func pass(until end: Int64, _ condition: () -> Bool) {
    while connection != nil, !condition(), world.now < end { world.run(for: 1) }
  }

  private func findPrimary() -> String? {
    let sentinels = world.sentinels.filter { $0.isUp && world.canReach(host, $0.host) }
    guard isUp else { return nil }
    let named: (host: String, port: Int)? = sentinels.randomElement(using: &world.random)?.primaryAddress.map {
      ($0.host, $0.port)
    }
    guard let address = world.sentinels.isEmpty ? world.workingLeader.map({ (host: $0.address, port: $0.port) }) : named
    else { return nil }
    parser = RESPReplyParser()
    isReady = false
    connection = world.connect(from: host, token: 0, to: address.host, port: address.port)
    return "\(address.host):\(address.port)"
  }

  private func hangUp() {
    if let connection { world.close(connection, byClient: true) }
    forget()
  }

  private func forget() {
    connection = nil
    isReady = false
  }

  func timer(_ token: Int) {}

  func connected(_ connection: Int, token: Int, failure: String?) {
    guard connection == self.connection else { return }
    guard failure == nil else { return forget() }
    world.send(RESPCommand.encode("HELLO", "3"), on: connection, fromClient: true)
  }

  func accepted(_ connection: Int, from address: String) -> Int { 0 }

  func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) {
    guard connection == self.connection else { return }
    parser.append(bytes)
    while let value = try? parser.next() {
      if case .push = value { continue }
      if isReady { answer = value } else { isReady = true }
    }
  }

  func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) {
    if connection == self.connection { forget() }
  }
}

extension World {
  /// The client that the test controls; created on first use.
  package var commandClient: CommandClient {
    if let client = processes.lazy.compactMap({ $0 as? CommandClient }).first { return client }
    let client = CommandClient(self, host: processes.count)
    processes.append(client)
    client.start()
    return client
  }
}
