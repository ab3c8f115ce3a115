import TernEngine
import TernQuorum
import Testing

@testable import TernReplication

@Suite struct FramingTests {
  /// Returns the content, and the number of bytes after the mark; nil if the scanner did not find the mark.
  static func run(_ mark: [UInt8], _ chunks: [[UInt8]]) -> (payload: [UInt8], rest: Int)? {
    guard var scanner = EOFMarkScanner(mark: mark) else { return nil }
    var payload: [UInt8] = []
    var end: Int?
    var rest = 0
    for chunk in chunks {
      if end != nil {
        rest += chunk.count
        continue
      }
      var pieces: [EOFMarkScanner.Piece] = []
      end = chunk.withUnsafeBytes { scanner.scan($0, into: &pieces) }
      for piece in pieces {
        switch piece {
        case .range(let range): payload += chunk[range]
        case .heldPrefix(let count): payload += scanner.mark.prefix(count)
        }
      }
      if let end { rest += chunk.count - end }
    }
    return end == nil ? nil : (payload, rest)
  }

  static func cut(_ bytes: [UInt8], using generator: inout SplitMix64, upTo longest: Int) -> [[UInt8]] {
    var chunks: [[UInt8]] = []
    var start = 0
    while start < bytes.count {
      let end = min(bytes.count, start + Int.random(in: 1...longest, using: &generator))
      chunks.append(Array(bytes[start..<end]))
      start = end
    }
    return chunks
  }

  @Test func `the end mark is found whole, byte by byte and in random pieces`() {
    var generator = SplitMix64(seed: 7)
    for round in 0..<400 {
      // A small alphabet, so that prefixes of the mark are everywhere.
      let letters: UInt8 = round.isMultiple(of: 3) ? 2 : 16
      let mark = (0..<40).map { _ in UInt8.random(in: 0..<letters, using: &generator) }
      var payload: [UInt8] = []
      while payload.count < 300 {
        if Bool.random(using: &generator) {
          payload += mark.prefix(Int.random(in: 0..<40, using: &generator))
        } else {
          payload.append(UInt8.random(in: 0..<letters, using: &generator))
        }
      }
      let stream = payload + mark + [1, 2, 3]
      // The payload may contain the mark by chance: the first occurrence counts.
      let first = (0...payload.count).first { Array(stream[$0..<$0 + 40]) == mark } ?? payload.count
      let expected = Array(stream[..<first])
      for chunks in [[stream], stream.map { [$0] }, Self.cut(stream, using: &generator, upTo: 90)] {
        let result = Self.run(mark, chunks)
        #expect(result?.payload == expected)
        #expect(result?.rest == stream.count - first - 40)
      }
    }
  }

  @Test func `a stream without the mark passes through, except for a possible beginning of the mark`() {
    let mark = bytes(String(repeating: "ab", count: 20))
    guard var scanner = EOFMarkScanner(mark: mark) else {
      Issue.record("no scanner")
      return
    }
    var pieces: [EOFMarkScanner.Piece] = []
    let end = bytes("xxxxabab").withUnsafeBytes { scanner.scan($0, into: &pieces) }
    #expect(end == nil)
    #expect(pieces == [.range(0..<4)])
    pieces = []
    _ = bytes("ax").withUnsafeBytes { scanner.scan($0, into: &pieces) }
    #expect(pieces == [.heldPrefix(2), .heldPrefix(2), .range(0..<2)])
  }
}
