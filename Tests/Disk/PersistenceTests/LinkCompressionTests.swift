import TernEngine
import Testing

@testable import TernFiles
@testable import TernFormats

/// The live stream in Valkey's envelope, there and back.
@Suite struct LinkCompressionTests {
  static func text(_ count: Int, _ generator: inout SplitMix64) -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count < count {
      bytes += Array("*3\r\n$3\r\nSET\r\n$6\r\nkey:\(generator.next() % 90)\r\n$5\r\nvalue\r\n".utf8)
    }
    return Array(bytes.prefix(count))
  }

  static func noise(_ count: Int, _ generator: inout SplitMix64) -> [UInt8] {
    (0...count / 8).map { _ in generator.next() }.withUnsafeBytes {
      Array(UnsafeRawBufferPointer(rebasing: $0[..<count]))
    }
  }

  static func expand(_ expander: LinkExpander, _ wire: [UInt8], pieces: Int) throws -> [UInt8] {
    var output: [UInt8] = []
    for start in stride(from: 0, to: wire.count, by: pieces) {
      try Array(wire[start..<min(wire.count, start + pieces)]).withUnsafeBytes {
        try expander.expand($0) {
          output += $0; return true
        }
      }
    }
    return output
  }

  @Test func `the link begins with Valkey's envelope and the header of a frame with block checksums`() throws {
    let compressor = try #require(LinkCompressor())
    var wire: [UInt8] = []
    _ = Array("PING".utf8).withUnsafeBytes { compressor.compress($0, into: &wire) }
    #expect(Array(wire[..<7]) == [0x56, 0x43, 0x53, 1, 1, 0, 2])
    #expect(Array(wire[7..<13]) == [0x04, 0x22, 0x4d, 0x18, 0x50, 0x50])
    // Four bytes do not shrink: stored, with the length's highest bit.
    #expect(Array(wire[14..<22]) == [4, 0, 0, 0x80] + Array("PING".utf8))
    #expect(wire.count == 26)
  }

  @Test(arguments: [1, 7, 1000, 1 << 20])
  func `compressed data are the same, whatever the sizes of the portions`(pieces: Int) throws {
    var generator = SplitMix64(seed: UInt64(pieces))
    let compressor = try #require(LinkCompressor())
    var raw: [UInt8] = []
    var wire: [UInt8] = []
    for round in 0..<40 {
      let count = [1, 40, 700, 9000, 70_000, 300_000][Int(generator.next() % (pieces == 1 ? 4 : 6))]
      let part = round % 9 == 8 ? Self.noise(count, &generator) : Self.text(count, &generator)
      raw += part
      _ = part.withUnsafeBytes { compressor.compress($0, into: &wire) }
    }
    let expander = LinkExpander(.stream)
    #expect(try Self.expand(expander, wire, pieces: pieces) == raw)
    #expect(expander.isCompressed)
    #expect(wire.count < raw.count)
  }

  @Test func `each send is whole by itself, and small ones use what went before`() throws {
    var generator = SplitMix64(seed: 3)
    let compressor = try #require(LinkCompressor())
    let expander = LinkExpander(.stream)
    var raw = 0
    var wire = 0
    for _ in 0..<500 {
      let part = Self.text(120, &generator)
      var sent: [UInt8] = []
      _ = part.withUnsafeBytes { compressor.compress($0, into: &sent) }
      #expect(try Self.expand(expander, sent, pieces: sent.count) == part)
      raw += part.count
      wire += sent.count
    }
    #expect(wire * 2 < raw)
  }

  @Test func `a stream that does not shrink is stored without trying, then tried again`() throws {
    var generator = SplitMix64(seed: 8)
    let compressor = try #require(LinkCompressor())
    let expander = LinkExpander(.stream)
    var bypassed = 0
    var wire: [UInt8] = []
    func send(_ part: [UInt8]) throws {
      wire = []
      bypassed += part.withUnsafeBytes { compressor.compress($0, into: &wire) }
      #expect(try Self.expand(expander, wire, pieces: 5000) == part)
    }
    try send(Self.noise(100_000, &generator))
    #expect(compressor.isBypassing && bypassed == 0)
    var sent = 0
    while compressor.isBypassing {
      try send(Self.noise(100_000, &generator))
      sent += 100_000
    }
    #expect(sent >= LinkCompressor.bypassBytesMin)
    #expect(bypassed == sent)
    try send(Self.text(100_000, &generator))
    #expect(wire.count < 50_000)
    #expect(!compressor.isBypassing)
    try send(Self.text(200_000, &generator))
    #expect(wire.count < 100_000)
  }

  @Test func `a stream without an envelope passes as it is, also when it begins like one`() throws {
    for start in ["", "V", "VC", "VX", "*3", "VCX"] {
      let raw = Array((start + "rest of it").utf8)
      for pieces in [1, 2, 100] {
        let expander = LinkExpander(.stream)
        #expect(try Self.expand(expander, raw, pieces: pieces) == raw)
        #expect(!expander.isCompressed)
      }
    }
  }

  /// An envelope as Valkey writes it: one frame of stored blocks, each with its checksum.
  static func framed(_ raw: [UInt8], blockBytes: Int) -> [UInt8] {
    func littleEndian(_ value: UInt32) -> [UInt8] { (0..<4).map { UInt8(truncatingIfNeeded: value >> ($0 * 8)) } }
    func sum(_ bytes: [UInt8]) -> UInt32 { bytes.withUnsafeBytes { XXHash32.hash($0) } }
    let flags: [UInt8] = [0x70, blockBytes == 64 << 10 ? 0x40 : 0x50]
    var wire =
      CompressedEnvelope.rdbHeader + [0x04, 0x22, 0x4d, 0x18] + flags + [UInt8(truncatingIfNeeded: sum(flags) >> 8)]
    for start in stride(from: 0, to: raw.count, by: blockBytes) {
      let block = Array(raw[start..<min(raw.count, start + blockBytes)])
      wire += littleEndian(UInt32(block.count) | 1 << 31) + block + littleEndian(sum(block))
    }
    return wire + [0, 0, 0, 0]
  }

  @Test(arguments: [64 << 10, 256 << 10], [0, 1, 2, 3, 4, 5, 8, 12])
  func `an RDB of any size ends with its frame, on the border of a block too`(blockBytes: Int, blocks: Int) throws {
    var generator = SplitMix64(seed: 21)
    for difference in [-1, 0, 1] {
      let raw = Self.noise(max(0, blocks * (64 << 10) + difference), &generator)
      let wire = Self.framed(raw, blockBytes: blockBytes)
      for pieces in [wire.count, 65_536, 4096 + 7] {
        let expander = LinkExpander(.rdb)
        #expect(try Self.expand(expander, wire, pieces: pieces) == raw)
        try expander.finish { _ in true }
      }
    }
  }

  @Test func `the writer's envelopes are complete at every size around its block size`() throws {
    var generator = SplitMix64(seed: 22)
    for size in [0, 1, 65_536, 262_143, 262_144, 262_145, 524_288, 1 << 20] {
      for raw in [Self.text(size, &generator), Self.noise(size, &generator)] {
        let writer = try #require(EnvelopeWriter())
        var wire = try #require(writer.begin())
        let isWritten = raw.withUnsafeBytes { writer.compress($0) { wire += $0 } }
        let isEnded = writer.end { wire += $0 }
        #expect(isWritten && isEnded)
        for pieces in [wire.count, 1000] {
          let expander = LinkExpander(.rdb)
          #expect(try Self.expand(expander, wire, pieces: pieces) == raw)
          try expander.finish { _ in true }
        }
      }
    }
  }

  @Test func `damage, another codec, an ended frame and a foreign kind are refused`() throws {
    var generator = SplitMix64(seed: 12)
    let compressor = try #require(LinkCompressor())
    var wire: [UInt8] = []
    _ = Self.text(50_000, &generator).withUnsafeBytes { compressor.compress($0, into: &wire) }
    for (index, byte) in [(3, 2), (4, 2), (5, 1), (6, 1), (8, 0), (200, nil as Int?), (wire.count - 1, nil)] {
      var damaged = wire
      damaged[index] = byte.map { UInt8($0) } ?? damaged[index] ^ 0x10
      #expect(throws: LinkExpander.Malformed.self, "\(index)") {
        try Self.expand(LinkExpander(.stream), damaged, pieces: 999)
      }
    }
    #expect(throws: LinkExpander.Malformed.self) {
      try Self.expand(LinkExpander(.stream), wire + [0, 0, 0, 0], pieces: 999)
    }
    #expect(throws: LinkExpander.Malformed.self) { try Self.expand(LinkExpander(.rdb), wire, pieces: 999) }
  }

  @Test(arguments: 0..<200 as Range<UInt64>)
  func `no bytes of a peer can do more than be refused`(seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    var wire = CompressedEnvelope.streamHeader + [0x04, 0x22, 0x4d, 0x18, 0x50, 0x50, 0x84]
    if seed % 3 == 0 { wire[Int(generator.next() % UInt64(wire.count))] ^= 1 }
    wire += Self.noise(400, &generator)
    _ = try? Self.expand(LinkExpander(.stream), wire, pieces: 1 + Int(seed % 50))
  }

  @Test func `xxHash is the published one`() {
    func hash(_ text: String) -> UInt32 { Array(text.utf8).withUnsafeBytes { XXHash32.hash($0) } }
    #expect(hash("") == 0x02CC_5D05)
    #expect(hash("a") == 0x550D_7456)
    #expect(hash("abc") == 0x32D1_53FF)
    #expect(hash("Nobody inspects the spammish repetition") == 0xE229_3B2F)
  }
}
