internal import CTernLZ4

/// Compresses the live stream to one replica as Valkey 9.2 does: an envelope of kind 2, then one endless LZ4 frame,
/// with linked blocks of at most 256 KB and a checksum after each. All input is sent at once; nothing waits for more.
///
///     'V' 'C' 'S' 1 1 0 2 | 04 22 4d 18, flags, header checksum | (length, block, xxHash of the block) …
///
/// Blocks may be stored as they are (the length's highest bit). When a stream does not shrink, trying costs time for
/// nothing: for a while, twice as long after each vain attempt, all blocks are stored, and then LZ4 is given the last
/// 64 KB as its dictionary and tried again.
///
/// Used on one thread at a time.
package final class LinkCompressor: @unchecked Sendable {
  package static let blockBytesMax = 256 << 10
  private static let dictionaryBytes = 64 << 10
  private static let bufferBytes = dictionaryBytes + 4 * blockBytesMax
  /// Smaller sends say little about whether the stream shrinks, and cost little.
  private static let judgedBytesMin = 2048
  package static let bypassBytesMin = 1 << 20
  package static let bypassBytesMax = 64 << 20

  private let stream: UnsafeMutablePointer<LZ4_stream_t>
  /// At least the last 64 KB that were sent: LZ4 refers back to them in place.
  private let buffer = UnsafeMutableRawPointer.allocate(byteCount: bufferBytes, alignment: 16)
  /// A block's, before it goes out.
  private let compressed = UnsafeMutableRawPointer.allocate(byteCount: blockBytesMax, alignment: 16)
  private var end = 0
  private var hasBegun = false
  /// Blocks were stored past LZ4: its dictionary is not the replica's.
  private var isStale = false
  private var bypassBytesLeft = 0
  private var nextBypassBytes = bypassBytesMin

  /// Returns nil if there is no memory.
  package init?() {
    guard let stream = LZ4_createStream() else {
      buffer.deallocate()
      compressed.deallocate()
      return nil
    }
    self.stream = stream
  }

  deinit {
    LZ4_freeStream(stream)
    buffer.deallocate()
    compressed.deallocate()
  }

  package var isBypassing: Bool { bypassBytesLeft > 0 }

  /// Appends the compressed form of `raw` to `output`; returns how many bytes of `raw` were stored without an attempt
  /// to compress them.
  package func compress(_ raw: UnsafeRawBufferPointer, into output: inout [UInt8]) -> Int {
    if !hasBegun {
      hasBegun = true
      output += CompressedEnvelope.streamHeader + Self.frameHeader
    }
    let before = output.count
    var bypassed = 0
    var rest = raw
    while !rest.isEmpty {
      let piece = UnsafeRawBufferPointer(rebasing: rest.prefix(Self.blockBytesMax))
      rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(piece.count))
      if isBypassing {
        store(piece, into: &output)
        bypassed += piece.count
        bypassBytesLeft = max(0, bypassBytesLeft - piece.count)
      } else {
        compressBlock(piece, into: &output)
      }
    }
    if bypassed == 0 { judge(raw: raw.count, wire: output.count - before) }
    return bypassed
  }

  private func judge(raw: Int, wire: Int) {
    guard raw >= Self.judgedBytesMin else { return }
    if wire * 20 >= raw * 19 {
      bypassBytesLeft = nextBypassBytes
      nextBypassBytes = min(nextBypassBytes * 2, Self.bypassBytesMax)
    } else {
      nextBypassBytes = Self.bypassBytesMin
    }
  }

  /// Copies `piece` to the end of the buffer, and moves the dictionary to the front if there is no room.
  private func copyIntoBuffer(_ piece: UnsafeRawBufferPointer) -> UnsafeMutableRawPointer {
    if end + piece.count > Self.bufferBytes {
      let kept = min(end, Self.dictionaryBytes)
      buffer.copyMemory(from: buffer + (end - kept), byteCount: kept)
      end = kept
      isStale = true
    }
    let destination = buffer + end
    if let base = piece.baseAddress { destination.copyMemory(from: base, byteCount: piece.count) }
    end += piece.count
    return destination
  }

  private func compressBlock(_ piece: UnsafeRawBufferPointer, into output: inout [UInt8]) {
    let source = copyIntoBuffer(piece)
    if isStale {
      let begin = source - buffer
      let count = min(begin, Self.dictionaryBytes)
      LZ4_loadDict(stream, (source - count).assumingMemoryBound(to: CChar.self), CInt(count))
      isStale = false
    }
    // A block that is not smaller than its content is stored.
    let capacity = piece.count - 1
    var size = 0
    if capacity > 0 {
      size = Int(
        LZ4_compress_fast_continue(
          stream, source.assumingMemoryBound(to: CChar.self), compressed.assumingMemoryBound(to: CChar.self),
          CInt(piece.count),
          CInt(capacity), 1))
    }
    guard size > 0 else {
      // It is unknown how much of the block LZ4 processed before it failed.
      isStale = true
      return appendStored(piece, into: &output)
    }
    let block = UnsafeRawBufferPointer(start: compressed, count: size)
    Self.append(UInt32(size), to: &output)
    output.append(contentsOf: block)
    Self.append(XXHash32.hash(block), to: &output)
  }

  private func store(_ piece: UnsafeRawBufferPointer, into output: inout [UInt8]) {
    _ = copyIntoBuffer(piece)
    isStale = true
    appendStored(piece, into: &output)
  }

  private func appendStored(_ piece: UnsafeRawBufferPointer, into output: inout [UInt8]) {
    Self.append(UInt32(piece.count) | 1 << 31, to: &output)
    output.append(contentsOf: piece)
    Self.append(XXHash32.hash(piece), to: &output)
  }

  private static func append(_ value: UInt32, to output: inout [UInt8]) {
    for shift in stride(from: UInt32(0), to: 32, by: 8) { output.append(UInt8(truncatingIfNeeded: value >> shift)) }
  }

  /// Version 1, linked blocks with checksums, no content checksum (the content has no end); blocks of 256 KB at most.
  /// Source: https://github.com/lz4/lz4/blob/dev/doc/lz4_Frame_format.md
  private static let frameHeader: [UInt8] = {
    let flags: [UInt8] = [0x50, 0x50]
    let sum = flags.withUnsafeBytes { XXHash32.hash($0) }
    return [0x04, 0x22, 0x4d, 0x18] + flags + [UInt8(truncatingIfNeeded: sum >> 8)]
  }()
}
