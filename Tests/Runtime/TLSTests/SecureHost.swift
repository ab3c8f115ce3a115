import Synchronization
import TernEngine
import TernNode
import TernTLS
import TestSupport

@testable import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// Log lines, for tests that look for one.
final class CollectedLog: LogSink {
  private let collected = Mutex<[String]>([])
  var lines: [String] { collected.withLock { $0 } }
  func log(_ level: LogLevel, _ role: LogLine.Role, _ text: String) { collected.withLock { $0.append(text) } }

  /// The first line that contains `text`. Waits for it for up to ten seconds.
  func waitForLine(_ text: String) -> String? {
    try? blockUntil(text, within: .seconds(10)) { lines.contains { $0.contains(text) } }
    return lines.first { $0.contains(text) }
  }
}

/// A host in this process with a port for TLS and one without, both of the system's choice.
final class SecureHost {
  let host: NodeHost
  let log = CollectedLog()
  let port: Int
  let plainPort: Int

  init(_ certificates: TestCertificates, _ text: String = "", hasTLSPort: Bool = true) throws {
    let lines = """
      port 0
      bind 127.0.0.1
      save ""
      loglevel verbose
      tls-cert-file \(certificates.certificate("server"))
      tls-key-file \(certificates.key("server"))
      tls-ca-cert-file \(certificates.authority)
      \(text)

      """
    let environment = ConfigurationFiles.environment(product: "Tern")
    let configuration = try TernNode.Configuration.parse(Array(lines.utf8), environment: environment)
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.choosesPort = true
    options.choosesTLSPort = hasTLSPort
    options.hasFiles = false
    options.environment = environment
    options.tls = OpenSSLLibrary()
    options.log = log
    host = NodeHost(configuration: configuration, options: options)
    try host.start()
    (plainPort, port) = host.withCore { ($0.process.ports.plain, $0.process.ports.tls) }
  }

  deinit { host.stop() }
}

/// A client that uses the same connections as links between nodes. Its calls block for up to ten seconds.
final class LinkClient: @unchecked Sendable {
  private let reactor = Reactor()
  private let replies = Mailbox<RESPValue?>()
  private var waiting: [RESPValue?] = []
  // On the reactor's thread.
  private var socket: LinkSocket?
  private var parser = RESPReplyParser(limits: .trusted)

  /// - Parameter settings: nil: without TLS
  init(port: Int, _ settings: TLSSettings?) throws {
    let identity = try settings.map {
      TLSClient(try OpenSSLLibrary().identity($0, serves: false, in: "/"), nameRule: .alwaysChecked)
    }
    let outcome = Outcome<String?>()
    reactor.execute { [self] in
      Connector.connect(reactor, to: "127.0.0.1", port: port, as: identity, withinMilliseconds: 10_000) { [self] in
        switch $0 {
        case .failure(let error): outcome.set(error.description)
        case .success(let socket):
          self.socket = socket
          socket.start(received: { [self] in received($0) }, ended: { [self] _ in replies.post(nil) })
          outcome.set(nil)
        }
      }
    }
    if let failure = outcome.wait() {
      reactor.stop()
      throw TestFailure(failure)
    }
  }

  /// Closes the connection.
  func end() {
    reactor.executeAndWait { [self] in
      socket?.close()
      socket = nil
    }
    reactor.stop()
  }

  /// The common name in the server's certificate.
  var serverName: String? {
    let outcome = Outcome<[UInt8]?>()
    reactor.execute { [self] in outcome.set(socket?.cipher?.peerNames?.commonName) }
    return outcome.wait().map { String(decoding: $0, as: UTF8.self) }
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    parser.append(bytes)
    while let reply = try? parser.next() { replies.post(reply) }
  }

  func send(_ bytes: [UInt8]) { reactor.execute { [self] in socket?.send(bytes) } }

  /// Nil when the server has closed the connection.
  func receive() throws -> RESPValue? {
    if waiting.isEmpty { waiting = replies.wait(milliseconds: 10_000) }
    guard !waiting.isEmpty else { throw TestFailure("no reply in ten seconds") }
    return waiting.removeFirst()
  }

  func ask(_ words: String...) throws -> RESPValue {
    send(RESPCommand.encode(words.map { Array($0.utf8) }))
    guard let reply = try receive() else { throw TestFailure("the connection is closed") }
    return reply
  }
}
