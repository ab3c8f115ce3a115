internal import CTernLZ4
internal import TernFiles

/// One object of a backup. Objects never change, and their names say everything that choosing among them needs:
///
///     tern1-<source>-<timeline>-<generation>-<epoch>-<fork>-<start>-<end>-<first time>-<last time>-<part>.<kind>
///
/// The contents are one LZ4 block between its original length and a checksum, which also covers the name.
package struct BackupObject: Hashable, Sendable {
  /// One period in which one node writes the backup.
  package struct Run: Hashable, Sendable {
    /// The node or cluster whose data these are.
    package var source: String
    /// A log without gaps that begins with a snapshot.
    package var timeline: String
    /// Higher than any in the store when the run began.
    package var generation: Int64
    /// The leader's epoch; 0 without a quorum.
    package var epoch: Int64
    /// The offset at which the run began.
    package var fork: Int64

    package init(source: String, timeline: String, generation: Int64, epoch: Int64, fork: Int64) {
      (self.source, self.timeline, self.generation, self.epoch, self.fork) = (source, timeline, generation, epoch, fork)
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(generation) }

    package func precedes(_ other: Run) -> Bool {
      (generation, epoch, timeline) < (other.generation, other.epoch, other.timeline)
    }
  }

  package enum Kind: String, Hashable, Sendable {
    /// A piece of an RDB file.
    case part
    /// Follows the parts, and makes the snapshot count.
    case snapshot
    /// A `LogSegment`.
    case log
    /// The same, while the first snapshot of its timeline was still being written.
    case early
    /// The writer was alive, and its log ended here. It also proves that the segments before it were complete.
    case heartbeat
    /// Follows a resting heartbeat. Removing it wakes the writer; see `Rest`.
    case token
  }

  /// The remainder of a segment's `part` by four. The quotient keeps a repeated upload from overwriting an earlier one.
  package enum Form: Int64, Sendable {
    case plain
    case merged
    /// It ends within a transaction, and has the time of that.
    case open
    /// The times of its transactions are unknown. It has the time by which they had ended.
    case untimed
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
  /// The `part` of a heartbeat whose writer has stopped.
  package static let released: Int64 = 1
  /// The same, if it has become a replica.
  static let demoted: Int64 = 2
  private static let contentBytesMax: Int = 256 << 20

  package init(_ run: Run, _ kind: Kind, offsets: (Int64, Int64), times: (Int64, Int64), part: Int64 = 0) {
    (self.run, self.kind, self.part) = (run, kind, part)
    (start, end) = offsets
    (firstTime, lastTime) = times
  }

  package init?(name: String) {
    let words: [ArraySlice<UInt8>] = Array(name.utf8).split(
      separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    guard words.count == 11, words[0].elementsEqual("tern1".utf8),
      let dot = words[10].firstIndex(of: UInt8(ascii: ".")),
      let kind = Kind(rawValue: String(decoding: words[10][(dot + 1)...], as: UTF8.self)),
      let source = String(validating: words[1], as: UTF8.self),
      let timeline = String(validating: words[2], as: UTF8.self)
    else { return nil }
    let numbers: [Int64] = (words[3..<10] + [words[10][..<dot]]).compactMap(Self.number)
    guard numbers.count == 8, numbers[3] <= numbers[4] else { return nil }
    let run: Run = Run(source: source, timeline: timeline, generation: numbers[0], epoch: numbers[1], fork: numbers[2])
    self.init(run, kind, offsets: (numbers[3], numbers[4]), times: (numbers[5], numbers[6]), part: numbers[7])
  }

  /// Only as `name` writes it, and small enough for sums.
  private static func number(_ digits: ArraySlice<UInt8>) -> Int64? {
    guard (1...18).contains(digits.count), digits.first != 48 || digits.count == 1,
      digits.allSatisfy({ (48...57).contains($0) })
    else {
      return nil
    }
    return digits.reduce(0) { $0 * 10 + Int64($1 - 48) }
  }

  /// A week's backup has ten thousand objects, which are compared every minute.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(run.generation &* 31 &+ end &* 1021 &+ firstTime &* 65_599 &+ part)
  }

  package var name: String {
    "tern1-\(run.source)-\(run.timeline)-\(run.generation)-\(run.epoch)-\(run.fork)-\(start)-\(end)-\(firstTime)-\(lastTime)-\(part).\(kind)"
  }

  package var isLog: Bool { kind == .log || kind == .early }
  package var form: Form? { isLog ? Form(rawValue: part % 4) : nil }
  package var isRelease: Bool { kind == .heartbeat && part >= Self.released }
  var isDemotion: Bool { kind == .heartbeat && part == Self.demoted }
  /// Writers of format 3 leave no sign of life while nothing changes.
  var hasRegularWriter: Bool { kind == .heartbeat || isLog && part >= 4 }

  /// The last heartbeat before a `Rest` has two different times. Earlier releases would take any other `part` for a
  /// release.
  package var isResting: Bool { kind == .heartbeat && firstTime < lastTime }
  /// The token of a resting heartbeat.
  var token: BackupObject { BackupObject(run, .token, offsets: (start, end), times: (firstTime, lastTime)) }

  /// All pieces of a snapshot, in order.
  package var pieces: some Sequence<BackupObject> {
    (0...part).lazy.map {
      BackupObject(run, $0 == part ? .snapshot : .part, offsets: (start, end), times: (firstTime, lastTime), part: $0)
    }
  }

  /// The bytes to store. Writers keep `contents` far below the limit of `unpack`.
  package func pack(_ contents: [UInt8]) -> [UInt8] {
    let room: Int32 = LZ4_compressBound(Int32(clamping: contents.count))
    var bytes: [UInt8] = [UInt8](unsafeUninitializedCapacity: Int(room) + 8) { bytes, count in
      bytes.withMemoryRebound(to: CChar.self) { output in
        contents.withUnsafeBytes {
          let input: UnsafePointer<CChar>? = $0.baseAddress?.assumingMemoryBound(to: CChar.self)
          count =
            4 + Int(LZ4_compress_default(input, output.baseAddress.map { $0 + 4 }, Int32(clamping: $0.count), room))
        }
      }
      UnsafeMutableRawBufferPointer(bytes).storeBytes(
        of: UInt32(clamping: contents.count).littleEndian, as: UInt32.self)
    }
    withUnsafeBytes(of: checksum(bytes[...]).littleEndian) { bytes += $0 }
    return bytes
  }

  package func unpack(_ bytes: [UInt8]) throws(BackupError) -> [UInt8] {
    let damaged: BackupError = BackupError(
      "the backup's object \(name) is damaged, cut or foreign: its checksum is wrong", .damage)
    func number(at offset: Int) -> UInt32 {
      bytes.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self)) }
    }
    guard (8...2 * Self.contentBytesMax).contains(bytes.count),
      number(at: bytes.count - 4) == checksum(bytes.dropLast(4)),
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

  private func checksum(_ bytes: ArraySlice<UInt8>) -> UInt32 {
    bytes.withUnsafeBytes { XXHash32.hash($0, seed: XXHash32.hash(name)) }
  }
}
