/// Delivers a primary's data: unchanged, or decompressed if it begins with an envelope. Use one for each RDB and one
/// for each live stream.
package final class LinkExpander: @unchecked Sendable {
  package enum Content: UInt8, Sendable {
    case rdb = 1
    case stream = 2
  }

  /// The error, for the log.
  package struct Malformed: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String
  }

  private enum State {
    /// The bytes so far may be the beginning of an envelope.
    case unknown([UInt8])
    case plain
    case compressed(EnvelopeReader)
  }

  package static let pieceBytes: Int = 32 << 10

  private let content: Content
  private var state = State.unknown([])

  package init(_ content: Content) { self.content = content }

  package var isCompressed: Bool { if case .compressed = state { true } else { false } }

  /// `body` has stopped `expand` early. The next call continues, also without new bytes.
  package var hasMore: Bool { if case .compressed(let reader) = state { reader.hasMore } else { false } }

  /// Calls `body` with pieces of at most `pieceBytes`, as often as necessary: the content may be 255 times as long as
  /// the input. `body` returns whether to continue.
  package func expand(_ bytes: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Bool) throws(Malformed) {
    switch state {
    case .plain: _ = body(bytes)
    case .compressed(let reader): try expand(bytes, reader, body)
    case .unknown(var begin):
      let missing = CompressedEnvelope.rdbHeader.count - begin.count
      begin.append(contentsOf: bytes.prefix(missing))
      let magic = CompressedEnvelope.magic
      guard magic.starts(with: begin.prefix(magic.count)) else {
        state = .plain
        let held = begin.count - min(missing, bytes.count)
        let goesOn = held == 0 || begin[..<held].withUnsafeBytes(body)
        if goesOn { _ = body(bytes) }
        return
      }
      guard begin.count == CompressedEnvelope.rdbHeader.count else {
        state = .unknown(begin)
        return
      }
      guard begin == CompressedEnvelope.header(content) else {
        throw Malformed(description: "an unreadable compression envelope: \(begin)")
      }
      guard let reader = EnvelopeReader(pieceBytes: Self.pieceBytes) else {
        throw Malformed(description: "no memory for LZ4")
      }
      state = .compressed(reader)
      try expand(UnsafeRawBufferPointer(rebasing: bytes.dropFirst(missing)), reader, body)
    }
  }

  private func expand(
    _ bytes: UnsafeRawBufferPointer, _ reader: EnvelopeReader, _ body: (UnsafeRawBufferPointer) -> Bool
  ) throws(Malformed) {
    reader.append(bytes)
    while true {
      switch reader.next() {
      case .bytes(let piece):
        guard piece.withUnsafeBytes(body) || !reader.hasMore else { return }
      case .needsMore:
        // A live stream has no end.
        if content == .stream, reader.isAtFrameEnd {
          throw Malformed(description: "the LZ4 frame of the stream has ended")
        }
        return
      case .malformed(let reason): throw Malformed(description: "LZ4: \(reason)")
      }
    }
  }

  /// The RDB has ended: remaining bytes belong to it, and its frame must be complete.
  package func finish(_ body: (UnsafeRawBufferPointer) -> Bool) throws(Malformed) {
    switch state {
    case .unknown(let begin):
      if !begin.isEmpty { _ = begin.withUnsafeBytes(body) }
      state = .plain
    case .plain: break
    case .compressed(let reader):
      guard reader.isAtFrameEnd else { throw Malformed(description: "the LZ4 frame is incomplete") }
    }
  }
}
