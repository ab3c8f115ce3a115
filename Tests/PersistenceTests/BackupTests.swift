import TernEngine
import Testing

@testable import TernPersistence
@testable import TernStorage

/// Which objects of a backup make a moment, and which may go.
@Suite struct BackupTests {
  private let disk: MemoryFileSystem = MemoryFileSystem()
  private var store: FolderStore { FolderStore(disk, "backup") }
  private let origin: BackupOrigin = BackupOrigin(replid: "id", cluster: "-")

  private func run(_ generation: Int64 = 1, timeline: String = "t", source: String = "s", fork: Int64 = 0) -> BackupObject.Run {
    BackupObject.Run(source: source, timeline: timeline, generation: generation, epoch: 0, fork: fork)
  }

  @discardableResult
  private func snapshot(_ text: String, at offset: Int64, second: Int64, _ run: BackupObject.Run) throws -> BackupObject {
    var object: BackupObject = BackupObject(run, .part, offsets: (offset, offset), times: (second * 1000, second * 1000))
    try object.write(Array(text.utf8), to: store)
    (object.kind, object.part) = (.snapshot, 1)
    try object.write(LogSegment(origin: origin, marks: [], bytes: Array("|".utf8)).contents, to: store)
    return object
  }

  /// Each letter is a transaction, one second after the one before it.
  @discardableResult
  private func log(_ text: String, at offset: Int64, second: Int64, _ run: BackupObject.Run, _ kind: BackupObject.Kind = .log) throws
    -> BackupObject
  {
    let count: Int64 = Int64(text.count)
    let marks: [LogMark] = (0..<count).map { LogMark(offset: offset + $0 + 1, time: (second + $0) * 1000) }
    let object: BackupObject = BackupObject(
      run, kind, offsets: (offset, offset + count), times: (second * 1000, (second + count - 1) * 1000))
    try object.write(LogSegment(origin: origin, marks: marks, bytes: Array(text.utf8)).contents, to: store)
    return object
  }

  private func restore(second: Int64? = nil, timeline: String? = nil) -> String {
    do throws(BackupError) {
      var text: String = ""
      let plans: [RestorePlan] = try RestorePlan.all(BackupCatalog(try store.list()), moment: second.map { $0 * 1000 }, timeline: timeline)
      _ = try plans.first?.read(from: store) { bytes, _ in text += String(decoding: bytes, as: UTF8.self) }
      return text
    } catch {
      return "refused: \(error)"
    }
  }

  @Test func `each moment is the snapshot before it, and the log up to it`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("abc", at: 0, second: 11, run())
    try log("def", at: 3, second: 14, run())
    try snapshot("B", at: 4, second: 14, run())
    #expect((10...17).map { restore(second: $0) } == ["A|", "A|a", "A|ab", "A|abc", "B|", "B|e", "B|ef", "B|ef"])
    #expect(restore() == "B|ef")
    #expect(restore(second: 9).contains("does not cover 1970-01-01T00:00:09.000Z"))
  }

  @Test func `a later run replaces what a deposed primary goes on writing`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("abXX", at: 0, second: 11, run())
    try log("cd", at: 2, second: 13, run(2, fork: 2))
    try log("XXXX", at: 4, second: 15, run())
    try snapshot("X", at: 8, second: 19, run())
    #expect(restore() == "A|abcd" && restore(second: 13) == "A|abc")
  }

  @Test func `a missing, cut, flipped or renamed object is named, and earlier moments still work`() throws {
    let first: BackupObject = try snapshot("A", at: 0, second: 10, run())
    try log("ab", at: 0, second: 11, run())
    let middle: BackupObject = try log("cd", at: 2, second: 13, run())
    let last: BackupObject = try log("ef", at: 4, second: 15, run())
    let bytes: [UInt8] = try store.read(middle.name)
    var variants: [[UInt8]] = [try store.read(last.name)]
    for offset in bytes.indices {
      var flipped: [UInt8] = bytes
      flipped[offset] ^= 4
      variants += [flipped, Array(bytes.prefix(offset))]
    }
    for damaged in variants {
      try store.write(middle.name, damaged)
      #expect(restore().contains("\(middle.name) is damaged") && restore(second: 12) == "A|ab")
    }
    try store.remove(middle.name)
    #expect(restore().contains("lacks the log from offset 2 to 4; --restore-to 1970-01-01T00:00:12.000Z") && restore(second: 12) == "A|ab")
    try store.remove(try #require(Array(first.pieces).first).name)
    #expect(restore(second: 12).contains("lacks the object"))
    try store.remove(first.name)
    #expect(restore().contains("has lost its snapshot"))
  }

  @Test func `a timeline whose first snapshot was never completed does not hide the one before it`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("x", at: 0, second: 20, run(2, timeline: "u"), .early)
    #expect(restore() == "A|")
  }

  @Test func `two clusters in one folder, and a clock that was set back, need a choice`() throws {
    try snapshot("A", at: 0, second: 100, run())
    try log("abcdefghijklmnopqrst", at: 0, second: 101, run())
    try snapshot("B", at: 20, second: 102, run(2, timeline: "u", fork: 20))
    try log("uv", at: 20, second: 103, run(2, timeline: "u", fork: 20))
    #expect(restore() == "B|uv" && restore(second: 101) == "A|a")
    #expect(restore(second: 103).contains("clock was set back") && restore(second: 103, timeline: "t") == "A|abc")
    try snapshot("C", at: 0, second: 500, run(timeline: "v", source: "other"))
    #expect(restore().contains("several nodes or clusters") && restore(timeline: "v") == "C|")
  }

  @Test func `retention keeps every moment since its limit, and always the newest snapshot`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("ab", at: 0, second: 11, run())
    try snapshot("B", at: 2, second: 20, run())
    try log("cd", at: 2, second: 21, run())
    try snapshot("C", at: 0, second: 30, run(2, timeline: "u"))
    try log("e", at: 0, second: 31, run(2, timeline: "u"))
    try store.write("notes.txt", [1])
    func prune(oldest: Int64, bytesMax: Int = 0) throws -> Int {
      for object in BackupCatalog(try store.list()).obsolete(oldest: oldest * 1000, bytesMax: bytesMax) { try store.remove(object.name) }
      return try store.list().count
    }
    #expect(try prune(oldest: 19) == 10 && restore(second: 11) == "A|a")
    #expect(try prune(oldest: 21) == 7 && restore(second: 21) == "B|c")
    #expect(try prune(oldest: 21, bytesMax: 1) == 4 && restore() == "C|e")
  }

  @Test func `a merged segment and its parts give the same log`() throws {
    try snapshot("A", at: 0, second: 10, run())
    let parts: [BackupObject] = try [("ab", 0), ("cd", 2), ("ef", 4)].map { try log($0, at: $1, second: 11 + $1, run()) }
    #expect(BackupCatalog(try store.list()).mergeable(before: 15_000) == [Array(parts.prefix(2))])
    try log("abcd", at: 0, second: 11, run())
    #expect(restore() == "A|abcdef")
    try store.remove(parts[0].name)
    #expect(restore() == "A|abcdef" && restore(second: 13) == "A|abc")
  }

  @Test func `times are read as they are written, and names of other files are not objects`() {
    var random: SplitMix64 = SplitMix64(seed: 5)
    for _ in 0..<2000 {
      let time: Int64 = Int64.random(in: 0..<250_000_000_000_000, using: &random)
      #expect(Moment.parse(Moment.text(time)) == time)
      var name: [UInt8] = Array(BackupObject(run(), .log, offsets: (1, time), times: (time, time)).name.utf8)
      name[Int.random(in: name.indices, using: &random)] = UInt8.random(in: 32..<127, using: &random)
      let text: String = String(decoding: name, as: UTF8.self)
      #expect(BackupObject(name: text)?.name ?? text == text)
    }
    #expect(Moment.parse("2026-12-26T11:30:00.5+01:30") == 1_798_279_200_500 && Moment.parse("2026-12-26t10:00:00z") == 1_798_279_200_000)
    for text in ["", "2026-02-30T10:00:00Z", "2026-12-26T10:00:00", "2026-12-26", "2026-12-26T24:00:00Z", "2026-12-26T10:00:00Zx"] {
      #expect(Moment.parse(text) == nil, "\(text)")
    }
  }

  @Test func `the checksum does not depend on how its input is divided`() {
    let bytes: [UInt8] = (0..<100).map { $0 &* 37 }
    for split in bytes.indices {
      var hash: XXHash32 = XXHash32(seed: 7)
      for part in [bytes[..<(split / 2)], bytes[(split / 2)..<split], bytes[split...]] { part.withUnsafeBytes { hash.update($0) } }
      #expect(hash.value == bytes.withUnsafeBytes { XXHash32.hash($0, seed: 7) })
    }
  }
}
