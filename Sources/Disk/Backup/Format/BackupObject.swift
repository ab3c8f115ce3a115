internal import CTernLZ4
internal import TernFiles

/// Identifies one object in a backup store. Only tokens are ever modified. An object's name holds all the information
/// that is needed to plan a restore or a cleanup, so that a listing of the store is enough for both:
///
///     tern1-<source>-<timeline>-<generation>-<epoch>-<fork>-<start>-<end>-<first time>-<last time>-<part>.<kind>
///
/// The stored bytes consist of the uncompressed length, one LZ4 block, and a checksum. The checksum also covers the
/// name, so a renamed object counts as damaged.
///
/// A *segment* is an object that holds a range of the log. A snapshot consists of *pieces*: any number of data parts,
/// and a last piece that marks the snapshot as complete.
package struct BackupObject: Hashable, Sendable {
  /// One period in which one node writes the backup.
  package struct Run: Hashable, Sendable {
    /// The name of the node or cluster whose data are backed up.
    package var source: String
    /// The name of the timeline that the run writes to. A timeline is a snapshot and the gapless log that follows it.
    package var timeline: String
    /// A number that orders the runs of a source. It is higher than the generation of every run of that source that was
    /// in the store when this run began.
    package var generation: Int64
    /// The epoch in which the writing node was elected leader, or 0 if the node has no quorum.
    package var epoch: Int64
    /// The log offset at which the run began. Up to this offset, the run shares the log of the timeline's earlier runs.
    package var fork: Int64

    package init(source: String, timeline: String, generation: Int64, epoch: Int64, fork: Int64) {
      self.source = source
      self.timeline = timeline
      self.generation = generation
      self.epoch = epoch
      self.fork = fork
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(generation) }

    package func precedes(_ other: Run) -> Bool {
      (generation, epoch, timeline) < (other.generation, other.epoch, other.timeline)
    }
  }

  package enum Kind: String, Hashable, Sendable {
    /// A data part of a snapshot, which holds a portion of the snapshot's RDB file.
    case part
    /// The last piece of a snapshot. It is uploaded after all data parts, and marks the snapshot as complete.
    case snapshot
    /// A range of the log, encoded as a `LogSegment`.
    case log
    /// A range of the log that was uploaded before the first snapshot of its timeline was complete.
    case early
    /// Shows that the writer was alive at the object's time, and that its log ended at the object's offset. A heartbeat
    /// also proves that the uploads of all earlier segments had completed.
    case heartbeat
    /// A small object that the writer uploads when it goes idle, and then polls. Another node removes the token to wake
    /// the writer. See `IdlePeriod`.
    case token
  }

  /// The variant of a segment, which is encoded in the segment's name as `part % 4`. The quotient `part / 4` is a
  /// serial number, which keeps a retried upload from overwriting an earlier upload.
  package enum Form: Int64, Sendable {
    /// An ordinary segment, which ends at the end of a transaction.
    case plain
    /// A segment that was produced by merging several short segments.
    case merged
    /// A segment that ends in the middle of a large transaction. Its time is the time at which that transaction ended.
    case open
    /// A segment for which the times of the individual transactions are unknown, as after a restart of the node. Its
    /// time is a time by which all of its transactions had ended.
    case untimed
  }

  package var run: Run
  package var kind: Kind
  /// The log offset at which a segment starts, or at which a snapshot or a heartbeat was made.
  package var start: Int64
  /// The log offset at which a segment ends. For all other kinds of object, it equals `start`.
  package var end: Int64
  /// The time of a segment's first transaction, or of a snapshot or a heartbeat, in milliseconds since 1970.
  package var firstTime: Int64
  /// The time of a segment's last transaction, or of a snapshot or a heartbeat, in milliseconds since 1970.
  package var lastTime: Int64
  /// For a piece of a snapshot, the index of the piece. For a segment, its `Form` and serial number. For a heartbeat,
  /// 0, `released` or `demoted`.
  package var part: Int64

  static let namePrefix: String = "tern1-"
  package static let temporarySuffix: String = ".tmp"
  /// The `part` value of the final heartbeat that a primary uploads when it shuts down.
  package static let released: Int64 = 1
  /// The `part` value of the final heartbeat that a primary uploads when it has become a replica.
  static let demoted: Int64 = 2
  private static let contentBytesMax: Int = 256 << 20

  package init(
    _ run: Run, kind: Kind, offsets: (start: Int64, end: Int64), times: (first: Int64, last: Int64), part: Int64 = 0
  ) {
    self.run = run
    self.kind = kind
    self.part = part
    start = offsets.start
    end = offsets.end
    firstTime = times.first
    lastTime = times.last
  }

  /// Parses an object's name. Returns nil if `name` is not the name of a backup object.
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
    self.init(run, kind: kind, offsets: (numbers[3], numbers[4]), times: (numbers[5], numbers[6]), part: numbers[7])
  }

  /// Parses a number in an object's name. Only the form that `name` produces is accepted, with no sign and no leading
  /// zero. The limit of 18 digits ensures that adding such numbers does not overflow.
  private static func number(_ digits: ArraySlice<UInt8>) -> Int64? {
    let hasLeadingZero: Bool = digits.first == 48 && digits.count != 1
    guard (1...18).contains(digits.count), !hasLeadingZero else { return nil }
    guard digits.allSatisfy({ (48...57).contains($0) }) else { return nil }
    return digits.reduce(0) { $0 * 10 + Int64($1 - 48) }
  }

  /// Hashes only a few numbers and no strings, for speed. A week of backup has about ten thousand objects, and each
  /// minute's maintenance puts all of them into sets and dictionaries.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(run.generation &* 31 &+ end &* 1021 &+ firstTime &* 65_599 &+ part)
  }

  package var name: String {
    """
    tern1-\(run.source)-\(run.timeline)-\(run.generation)-\(run.epoch)-\(run.fork)-\
    \(start)-\(end)-\(firstTime)-\(lastTime)-\(part).\(kind)
    """
  }

  package var isLog: Bool { kind == .log || kind == .early }
  package var form: Form? { isLog ? Form(rawValue: part % 4) : nil }
  /// Whether this is the final heartbeat of a writer that has shut down or has become a replica.
  package var isRelease: Bool { kind == .heartbeat && part >= Self.released }
  var isDemotion: Bool { kind == .heartbeat && part == Self.demoted }

  /// Whether the object is known to come from a writer that uploads heartbeats. Writers of the older format 3 upload
  /// nothing while the data do not change. Their segments have no serial number, so `part` is less than 4.
  private var hasRegularWriter: Bool {
    if kind == .heartbeat { return true }
    return isLog && part >= 4
  }

  /// Whether a healthy writer would have uploaded another object within seconds of this one. If the backup ends with
  /// such an object, the writer has crashed or has lost access to the store.
  var expectsFurtherUploads: Bool {
    let announcesSilence: Bool = isRelease || beginsIdlePeriod
    return hasRegularWriter && !announcesSilence
  }

  /// Whether this is the heartbeat that a writer uploads just before an `IdlePeriod`. Such a heartbeat is recognized by
  /// its two different times. A special `part` value cannot be used, because earlier versions of Tern read every
  /// nonzero `part` as a sign that the writer has stopped.
  package var beginsIdlePeriod: Bool { kind == .heartbeat && firstTime < lastTime }
  /// The token object that belongs to this heartbeat. Only meaningful if `beginsIdlePeriod` is true.
  var token: BackupObject { BackupObject(run, kind: .token, offsets: (start, end), times: (firstTime, lastTime)) }

  /// All pieces of the snapshot whose last piece is this object: the data parts in order, and then this object.
  package var pieces: some Sequence<BackupObject> {
    (0...part).lazy.map {
      BackupObject(
        run, kind: $0 == part ? .snapshot : .part, offsets: (start, end), times: (firstTime, lastTime), part: $0)
    }
  }

  /// Compresses `contents` and adds the length and the checksum, which gives the bytes to store. The size is not
  /// checked here, because all callers stay far below the 256 MB that `unpack` accepts.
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

  /// Checks the stored bytes of this object, and returns the decompressed contents. Throws an error of the kind
  /// `damage` if the bytes are invalid.
  package func unpack(_ bytes: [UInt8]) throws(BackupError) -> [UInt8] {
    let damaged: BackupError = BackupError(
      "the backup's object \(name) is damaged, cut or foreign: its checksum is wrong", kind: .damage)
    func number(at offset: Int) -> UInt32 {
      bytes.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt32.self)) }
    }
    guard (8...2 * Self.contentBytesMax).contains(bytes.count) else { throw damaged }
    let hasValidChecksum: Bool = number(at: bytes.count - 4) == checksum(bytes.dropLast(4))
    guard hasValidChecksum, number(at: 0) <= Self.contentBytesMax else { throw damaged }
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
