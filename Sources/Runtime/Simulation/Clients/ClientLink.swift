internal import TernEngine

/// The connection of a simulated client to the primary.
struct ClientLink {
  private(set) var connection: Int?
  private(set) var isConnected = false
  private var parser = RESPReplyParser()

  mutating func open(_ world: World, from host: Int, to address: (host: String, port: Int)) {
    parser = RESPReplyParser()
    isConnected = false
    connection = world.connect(from: host, token: 0, to: address.host, port: address.port)
  }

  /// The result of `open`.
  mutating func connected(_ connection: Int, failure: String?) {
    guard connection == self.connection else { return }
    if failure != nil { self.connection = nil } else { isConnected = true }
  }

  mutating func close(_ world: World) {
    if let connection { world.close(connection, byClient: true) }
    connection = nil
  }

  mutating func append(_ bytes: [UInt8]) { parser.append(bytes) }

  /// nil at the end of the received bytes, or if they are malformed.
  mutating func nextReply() -> RESPValue? { try? parser.next() }
}
