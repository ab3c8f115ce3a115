import TernEngine
import TernNode
import TernTLS
import TestSupport

@testable import TernDrivers

/// Both ends of an encrypted connection, in memory.
final class StreamPair {
  let client: any SecureStream
  let server: any SecureStream
  /// The most bytes that arrive at once.
  var pieceBytes = Int.max

  init(client: any SecureStream, server: any SecureStream) {
    self.client = client
    self.server = server
  }

  /// Settings of a server that is called `server`, and shows the same certificate to others.
  static func settings(_ certificates: TestCertificates, _ name: String = "server") -> TLSSettings {
    var settings = TLSSettings()
    settings.certFile = certificates.certificate(name)
    settings.keyFile = certificates.key(name)
    settings.caCertFile = certificates.authority
    return settings
  }

  /// - Parameters:
  ///   - host: by which the client reaches the server
  ///   - aliases: see `TLSClient`
  convenience init(
    client: TLSSettings, server: TLSSettings, host: String = "localhost", aliases: [String] = [], isMember: Bool = false
  ) throws {
    let library = OpenSSLLibrary()
    var dialler: TLSClient = TLSClient(
      try library.identity(client, serves: false, in: "/"), nameRule: client.nameRule(forMember: isMember))
    dialler.aliases = aliases
    guard let client = dialler.stream(to: host),
      let server = try library.identity(server, serves: true, in: "/").accept()
    else {
      throw TLSError("no memory")
    }
    self.init(client: client, server: server)
  }

  /// Returns the last step of each side. In TLS 1.3 a client has finished before the server has seen its certificate.
  func shakeHands() -> (client: HandshakeStep, server: HandshakeStep) {
    var steps = (client: HandshakeStep.unfinished, server: HandshakeStep.unfinished)
    var toServer = Self.records { steps.client = client.shakeHands(Self.nothing, records: $0) }
    var toClient: [UInt8] = []
    while !toServer.isEmpty || !toClient.isEmpty {
      for piece in cut(toServer) where steps.server == .unfinished {
        toClient += Self.records { records in
          piece.withUnsafeBytes { steps.server = server.shakeHands($0, records: records) }
        }
      }
      toServer = []
      // A session ticket follows the handshake.
      if steps.client == .finished, steps.server == .finished { _ = open(toClient, client) }
      for piece in cut(toClient) where steps.client == .unfinished {
        toServer += Self.records { records in
          piece.withUnsafeBytes { steps.client = client.shakeHands($0, records: records) }
        }
      }
      toClient = []
    }
    return steps
  }

  func cut(_ bytes: [UInt8]) -> [ArraySlice<UInt8>] {
    guard pieceBytes < bytes.count else { return bytes.isEmpty ? [] : [bytes[...]] }
    return stride(from: 0, to: bytes.count, by: pieceBytes).map { bytes[$0..<min($0 + pieceBytes, bytes.count)] }
  }

  static var nothing: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: nil, count: 0) }

  static func records(_ body: (ReplyBuffer) -> Void) -> [UInt8] {
    let buffer = ReplyBuffer()
    defer { buffer.destroy() }
    body(buffer)
    return Array(buffer.bytes)
  }

  static func seal(_ bytes: [UInt8], _ stream: any SecureStream) -> [UInt8] {
    records { records in bytes.withUnsafeBytes { _ = stream.seal($0, records: records) } }
  }

  /// Everything that `records` contain, and how the connection ended, if it did.
  func open(_ records: [UInt8], _ stream: any SecureStream, roomBytes: Int = 16 << 10) -> (
    bytes: [UInt8], end: OpenedInput?
  ) {
    var room = [UInt8](repeating: 0, count: roomBytes)
    var bytes: [UInt8] = []
    for piece in cut(records) {
      var isFirst = true
      while isFirst || stream.holdsInput {
        let opened = room.withUnsafeMutableBytes { room in
          piece.withUnsafeBytes { piece in
            var opened = OpenedInput.nothing
            _ = Self.records { opened = stream.open(isFirst ? piece : Self.nothing, into: room, records: $0) }
            return opened
          }
        }
        isFirst = false
        switch opened {
        case .bytes(let count): bytes += room[..<count]
        case .nothing: break
        case .ended, .failed: return (bytes, opened)
        }
      }
    }
    return (bytes, nil)
  }
}
