internal import CLZ4

/// One object of a backup. Objects never change, and their names say everything that choosing among them needs:
///
///     tern1-<source>-<timeline>-<generation>-<epoch>-<fork>-<start>-<end>-<first time>-<last time>-<part>.<kind>
///
/// The contents are one LZ4 block between its original length and a checksum, which also covers the name.
package struct BackupObject: Hashable, Sendable {
  /// One period in which one node writes the backup. A run replaces what earlier runs of its timeline have after its `fork`.
  package struct Run: Hashable, Sendable {
    /// The node or cluster whose data these are.
    package var source: String
    /// A log without gaps that begins with a snapshot.
    package var timeline: String
    /// One more than the highest in the store when the run began.
    package var generation: Int64
    /// The leader's epoch. It decides if a deposed leader has chosen the same generation.
    package var epoch: Int64
    /// The offset at which the run began.
    package var fork: Int64

    package init(source: String, timeline: String, generation: Int64, epoch: Int64, fork: Int64) {
      (self.source, self.timeline, self.generation, self.epoch, self.fork) = (source, timeline, generation, epoch, fork)
    }

    package func precedes(_ other: Run) -> Bool { (generation, epoch, timeline) < (other.generation, other.epoch, other.timeline) }
  }

  package enum Kind: String, Hashable, Sendable {
    /// A piece of an RDB file.
    case part
    /// The last piece, which makes the snapshot count.
    case snapshot
    /// A `LogSegment`.
    case log
    /// The same, while the first snapshot of its timeline was still being written.
    case early
  }

  package var run: Run
  package var kind: Kind
  /// Offsets of the log. For a snapshot they are equal.
  package var start: Int64
  package var end: Int64
  /// Milliseconds since 1970.
  package var firstTime: Int64
  package var lastTime: Int64
  package var part: Int64

  package static let temporarySuffix: String = ".tmp"
  private static let contentBytesMax: Int = 256 << 20

  package init(_ run: Run, _ kind: Kind, offsets: (Int64, Int64), times: (Int64, Int64), part: Int64 = 0) {
    (self.run, self.kind, self.part) = (run, kind, part)
    (start, end) = offsets
    (firstTime, lastTime) = times
  }

  package init?(name: String) {
    let words: [Substring] = name.split { $0 == "-" || $0 == "." }
    let numbers: [Int64] = words.dropFirst(3).compactMap { Int64($0) }.filter { $0 < Int64.max - 1 }
    guard words.count == 12, numbers.count == 8, let kind = Kind(rawValue: String(words[11])), numbers[3] <= numbers[4] else { return nil }
    let run: Run = Run(source: String(words[1]), timeline: String(words[2]), generation: numbers[0], epoch: numbers[1], fork: numbers[2])
    self.init(run, kind, offsets: (numbers[3], numbers[4]), times: (numbers[5], numbers[6]), part: numbers[7])
    guard self.name == name else { return nil }
  }

  package var name: String {
    "tern1-\(run.source)-\(run.timeline)-\(run.generation)-\(run.epoch)-\(run.fork)-\(start)-\(end)-\(firstTime)-\(lastTime)-\(part).\(kind)"
  }

  package var isLog: Bool { kind == .log || kind == .early }

  /// All pieces of a snapshot, in order.
  package var pieces: some Sequence<BackupObject> {
    (0...part).lazy.map { BackupObject(run, $0 == part ? .snapshot : .part, offsets: (start, end), times: (firstTime, lastTime), part: $0) }
  }

  package func write(_ contents: [UInt8], to store: any ObjectStore) throws(BackupError) {
    guard contents.count <= Self.contentBytesMax else { throw BackupError("\(name) would be too large") }
    let room: Int32 = LZ4_compressBound(Int32(contents.count))
    var bytes: [UInt8] = [UInt8](unsafeUninitializedCapacity: Int(room) + 8) { bytes, count in
      bytes.withMemoryRebound(to: CChar.self) { output in
        contents.withUnsafeBytes {
          let input: UnsafePointer<CChar>? = $0.baseAddress?.assumingMemoryBound(to: CChar.self)
          count = 4 + Int(LZ4_compress_default(input, output.baseAddress.map { $0 + 4 }, Int32($0.count), room))
        }
      }
      UnsafeMutableRawBufferPointer(bytes).storeBytes(of: UInt32(contents.count).littleEndian, as: UInt32.self)
    }
    withUnsafeBytes(of: checksum(bytes[...]).littleEndian) { bytes += $0 }
    try store.write(name, bytes)
  }

  package func read(from store: any ObjectStore) throws(BackupError) -> [UInt8] {
    let bytes: [UInt8] = try store.read(name)
    let damaged: BackupError = BackupError("the backup's object \(name) is damaged, cut or foreign: its checksum is wrong")
    func number(at offset: Int) -> UInt32 {
      bytes.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self)) }
    }
    guard (8...2 * Self.contentBytesMax).contains(bytes.count), number(at: bytes.count - 4) == checksum(bytes.dropLast(4)),
      number(at: 0) <= Self.contentBytesMax
    else { throw damaged }
    let size: Int = Int(number(at: 0))
    let contents: [UInt8] = [UInt8](unsafeUninitializedCapacity: size + 1) { contents, count in
      contents.withMemoryRebound(to: CChar.self) { output in
        bytes.dropFirst(4).dropLast(4).withUnsafeBytes {
          let input: UnsafePointer<CChar>? = $0.baseAddress?.assumingMemoryBound(to: CChar.self)
          count = max(0, Int(LZ4_decompress_safe(input, output.baseAddress, Int32($0.count), Int32(size))))
        }
      }
    }
    guard contents.count == size else { throw damaged }
    return contents
  }

  private func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 { bytes.withUnsafeBytes { XXHash32.hash($0, seed: XXHash32.hash(name)) } }
}
