/// Lets an import read a pipe twice. It keeps the first bytes in memory, and the others in a temporary file.
final class RecordedPipe {
  private static let chunkBytes: Int = 1 << 16

  private let source: ChunkSource
  private let memoryBytesMax: Int
  private var head: [UInt8] = []
  private var tail: ScratchFile?
  private var recordedBytes: Int = 0
  private var isRecording: Bool = true
  private var hasEnded: Bool = false

  init(_ source: @escaping ChunkSource, memoryBytesMax: Int = 16 << 20) {
    self.source = source
    self.memoryBytesMax = memoryBytesMax
  }

  /// Reads from the first byte, independently of other readers.
  func reader() -> ChunkSource {
    var offset: Int = 0
    return {
      let chunk: [UInt8] = try self.chunk(at: offset)
      offset += chunk.count
      return chunk
    }
  }

  /// Call it when only one reader is left. That reader still gets the bytes that were recorded.
  func stopRecording() { isRecording = false }

  private func chunk(at offset: Int) throws -> [UInt8] {
    if offset < head.count { return Array(head[offset...].prefix(Self.chunkBytes)) }
    if offset < recordedBytes, let tail { return try tail.read(at: offset - head.count, atMost: Self.chunkBytes) }
    guard !hasEnded else { return [] }
    let chunk: [UInt8] = try source()
    hasEnded = chunk.isEmpty
    if isRecording, !hasEnded { try record(chunk) }
    return chunk
  }

  private func record(_ chunk: [UInt8]) throws {
    if tail == nil, head.count >= memoryBytesMax { tail = try ScratchFile() }
    if let tail { try tail.append(chunk) } else { head += chunk }
    recordedBytes += chunk.count
  }
}
