package import TernNode

/// A position in the history of a cluster's data, for instance after one of your writes. A node that is read with
/// ``ReadConsistency/after(_:)`` answers when it has reached that position. To pass a token to another process (in a
/// cookie or a header), use its ``description``; it is also Codable.
public struct ConsistencyToken: Hashable, Sendable, Codable, LosslessStringConvertible {
  package let position: HistoryPosition

  package init(_ position: HistoryPosition) { self.position = position }

  /// From the text of `INFO replication`.
  init?(info text: String) {
    var id: String?
    var offset: Int64?
    // By bytes, as a walk over characters takes longer than the write.
    for line in Array(text.utf8).split(whereSeparator: { $0 == 10 || $0 == 13 }) {
      if line.starts(with: "master_replid:".utf8) { id = String(decoding: line.dropFirst(14), as: UTF8.self) }
      if line.starts(with: "master_repl_offset:".utf8) {
        offset = Int64(String(decoding: line.dropFirst(19), as: UTF8.self))
      }
    }
    guard let id, id.utf8.count == 40, let offset, offset >= 0 else { return nil }
    position = HistoryPosition(replid: id, offset: offset)
  }

  /// Creates a token from the text of its ``description``. Returns nil if the text is not a valid token.
  public init?(_ description: String) {
    let parts = description.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, parts[0].utf8.count == 40, let offset = Int64(parts[1]), offset >= 0 else { return nil }
    position = HistoryPosition(replid: String(parts[0]), offset: offset)
  }

  /// The token as text that can be passed to another process and parsed again, in the form `history:offset`.
  public var description: String { "\(position.replid):\(position.offset)" }

  /// Decodes a token from a string that holds its ``description``. Throws `DecodingError` if the string is not a valid
  /// token.
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard let token = ConsistencyToken(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "'\(text)' is not a consistency token"))
    }
    self = token
  }

  /// Encodes the token as a single string, its ``description``.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(description)
  }
}
