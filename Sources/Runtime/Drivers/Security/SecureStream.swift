package import TernEngine
package import TernNode

/// A library that encrypts connections. `TernTLS` implements this.
package protocol TLSLibrary: Sendable {
  /// Reads the certificates and keys that the settings name. Blocks.
  ///
  /// - Parameters:
  ///   - serves: whether there is a port for TLS. Only that needs a certificate.
  ///   - directory: relative names start here
  func identity(_ settings: TLSSettings, serves: Bool, in directory: String) throws(TLSError) -> any TLSIdentity
}

/// Why certificates cannot be used. The text names the file.
package struct TLSError: Error, Sendable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}

/// Certificates and rules. A connection keeps the identity with which it started.
package protocol TLSIdentity: Sendable {
  /// Makes the state of a connection from a client. Returns nil if memory is exhausted, or if the identity does not
  /// serve.
  func accept() -> (any SecureStream)?
  /// Makes the state of a connection to a server. Returns nil if memory is exhausted.
  func connect(to server: TLSServer) -> (any SecureStream)?
}

package enum TLSSide: Sendable { case client, server }

/// Turns the bytes of one connection into encrypted records and back, without I/O.
///
/// Every call can produce records for the peer, not only `seal`: handshake messages, alerts, key updates. It appends
/// them to `records`, and they must be sent in that order.
package protocol SecureStream: AnyObject {
  /// Whether `open` can return bytes, or the end of the connection, without further input. The caller must not wait for
  /// the socket then.
  var holdsInput: Bool { get }
  /// The names in the peer's certificate, after the handshake. Nil without a certificate that the authority has signed.
  var peerNames: CertificateNames? { get }

  func shakeHands(_ received: UnsafeRawBufferPointer, records: ReplyBuffer) -> HandshakeStep
  /// Decrypts as much as fits into `room`, and keeps the rest of `received`.
  func open(_ received: UnsafeRawBufferPointer, into room: UnsafeMutableRawBufferPointer, records: ReplyBuffer)
    -> OpenedInput
  /// Like `open`, but the next call returns the same bytes again.
  func peek(_ received: UnsafeRawBufferPointer, into room: UnsafeMutableRawBufferPointer, records: ReplyBuffer)
    -> OpenedInput
  /// Returns false if the connection can no longer be used.
  func seal(_ bytes: UnsafeRawBufferPointer, records: ReplyBuffer) -> Bool
  /// Announces the end of the connection to the peer (`close_notify`).
  func end(records: ReplyBuffer)
}

package enum HandshakeStep: Hashable, Sendable {
  case unfinished, finished
  case failed(String)
}

package enum OpenedInput: Hashable, Sendable {
  case bytes(Int)
  /// The record is incomplete, or contains no application data.
  case nothing
  /// The peer has announced the end of the connection.
  case ended
  case failed(String)
}
