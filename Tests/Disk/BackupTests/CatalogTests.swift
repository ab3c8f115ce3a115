import BackupTrials
import TernBackup
import TernWire
import Testing

/// Which objects of a backup make a moment, and which may go.
@Suite struct CatalogTests {
  private let store = ModelStore()
  private let origin: BackupOrigin = BackupOrigin(replid: "id", cluster: "-")

  private func run(
    _ generation: Int64 = 1, timeline: String = "t", source: String = "s", fork: Int64 = 0, epoch: Int64 = 0
  )
    -> BackupObject.Run
  {
    BackupObject.Run(source: source, timeline: timeline, generation: generation, epoch: epoch, fork: fork)
  }

  @discardableResult
  private func snapshot(_ text: String, at offset: Int64, second: Int64, _ run: BackupObject.Run) throws -> BackupObject
  {
    var object: BackupObject = BackupObject(
      run, kind: .part, offsets: (offset, offset), times: (second * 1000, second * 1000))
    try store.write(object.name, object.pack(Array(text.utf8)))
    (object.kind, object.part) = (.snapshot, 1)
    try store.write(object.name, object.pack(LogSegment(origin: origin, marks: [], bytes: Array("|".utf8)).contents))
    return object
  }

  /// Each letter is a transaction, one second after the one before it.
  @discardableResult
  private func log(
    _ text: String, at offset: Int64, second: Int64, _ run: BackupObject.Run, _ kind: BackupObject.Kind = .log,
    part: Int64 = 0
  ) throws
    -> BackupObject
  {
    let count: Int64 = Int64(text.count)
    let marks: [LogMark] = (0..<count).map { LogMark(offset: offset + $0 + 1, time: (second + $0) * 1000) }
    let object: BackupObject = BackupObject(
      run, kind: kind, offsets: (offset, offset + count), times: (second * 1000, (second + count - 1) * 1000),
      part: part)
    try store.write(
      object.name, object.pack(LogSegment(origin: origin, marks: marks, bytes: Array(text.utf8)).contents))
    return object
  }

  private func heartbeat(at offset: Int64, second: Int64, part: Int64 = 0) throws {
    let object = BackupObject(
      run(), kind: .heartbeat, offsets: (offset, offset), times: (second * 1000, second * 1000), part: part)
    try store.write(object.name, object.pack(LogSegment(origin: origin, marks: [], bytes: []).contents))
  }

  private func restore(second: Int64? = nil, timeline: String? = nil) -> String {
    switch store.restore(RestoreTarget(moment: second.map { $0 * 1000 }, timeline: timeline, now: 1_000_000)) {
    case .success(let restored): String(decoding: restored.snapshot + restored.log, as: UTF8.self)
    case .failure(let error): "refused: \(error)"
    }
  }

  @Test func `a cut merged segment does not hide that one of its parts is lost`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("ab", at: 0, second: 11, run())
    try log("ef", at: 4, second: 15, run())
    try log("g", at: 6, second: 17, run())
    let merged = try log("abcdef", at: 0, second: 11, run(), part: BackupObject.Form.merged.rawValue)
    #expect(store.catalog().newest?.periods == [10_000...17_000])
    store.objects[merged.name]?.removeLast()
    #expect(store.catalog().newest?.periods == [10_000...12_000])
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
    #expect(
      restore().contains("lacks the log from offset 2 to 4; --restore-to 1970-01-01T00:00:12.000Z")
        && restore(second: 12) == "A|ab")
    try store.remove(try #require(Array(first.pieces).first).name)
    #expect(restore(second: 12).hasPrefix("refused"))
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
      let obsolete = store.catalog().obsolete(oldest: oldest * 1000, present: 1_000_000, bytesMax: bytesMax)
      for object in obsolete.objects { try store.remove(object.name) }
      return try store.list().count
    }
    #expect(try prune(oldest: 19) == 10 && restore(second: 11) == "A|a")
    #expect(try prune(oldest: 21) == 7 && restore(second: 21) == "B|c")
    #expect(try prune(oldest: 21, bytesMax: 1) == 4 && restore() == "C|e")
  }

  @Test func `a merged segment and its parts give the same log`() throws {
    try snapshot("A", at: 0, second: 10, run())
    let parts: [BackupObject] = try [("ab", 0), ("cd", 2), ("ef", 4)].map {
      try log($0, at: $1, second: 11 + $1, run())
    }
    #expect(BackupCatalog(try store.list()).mergeable(now: 25_000) == [Array(parts.prefix(2))])
    try log("abcd", at: 0, second: 11, run())
    #expect(restore() == "A|abcdef")
    try store.remove(parts[0].name)
    #expect(restore() == "A|abcdef" && restore(second: 13) == "A|abc")
  }

  @Test func `a cut last segment is left out, unless a heartbeat says that it was whole`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("ab", at: 0, second: 11, run())
    let last = try log("cd", at: 2, second: 13, run())
    store.objects[last.name]?.removeLast()
    #expect(restore() == "A|ab" && store.catalog().timelines.map(\.periods) == [[10_000...12_000]])
    try heartbeat(at: 4, second: 20)
    #expect(restore().contains("\(last.name) is damaged"))
  }

  @Test func `a moment in the future, or long after a writer has fallen silent, is refused`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("ab", at: 0, second: 11, run())
    // Format 3 has no heartbeats.
    #expect(restore(second: 900) == "A|ab")
    try heartbeat(at: 2, second: 100)
    #expect(
      restore(second: 150) == "A|ab" && restore(second: 900).contains("The last moment is 1970-01-01T00:01:40.000Z"))
    try heartbeat(at: 2, second: 104, part: BackupObject.released)
    #expect(restore(second: 900) == "A|ab" && restore(second: 1001).contains("is in the future"))
  }

  @Test func `a transaction is restored whole or not at all, however many segments it has`() throws {
    try snapshot("A", at: 0, second: 10, run())
    let open = BackupObject(
      run(), kind: .log, offsets: (0, 2), times: (12_000, 12_000), part: BackupObject.Form.open.rawValue)
    try store.write(open.name, open.pack(LogSegment(origin: origin, marks: [], bytes: Array("xx".utf8)).contents))
    #expect(restore() == "A|")
    try log("xa", at: 2, second: 12, run())
    #expect((11...13).map { restore(second: $0) } == ["A|", "A|xxx", "A|xxxa"])
  }

  @Test func `moments within a segment without times are not claimed`() throws {
    try snapshot("A", at: 0, second: 10, run())
    try log("a", at: 0, second: 11, run())
    try log("b", at: 1, second: 50, run(2, fork: 1), part: BackupObject.Form.untimed.rawValue)
    #expect(store.catalog().timelines.map(\.periods) == [[10_000...11_000, 50_000...50_000]])
    #expect(restore(second: 30).contains("does not cover") && restore(second: 50) == "A|ab")
  }

  @Test func `a new leader of a quorum does not hide what its predecessor has written after its fork`() throws {
    try snapshot("A", at: 0, second: 10, run(epoch: 1))
    try log("abcd", at: 0, second: 11, run(epoch: 1))
    try log("b", at: 1, second: 12, run(2, fork: 1, epoch: 2))
    #expect(restore() == "A|abcd")
  }

  @Test func `a snapshot from a clock that was behind does not make later moments old`() throws {
    try snapshot("A", at: 0, second: 500, run())
    try snapshot("B", at: 0, second: 1, run(2, timeline: "u"))
    try snapshot("C", at: 0, second: 506, run(3, timeline: "v"))
    #expect(store.catalog().obsolete(oldest: 400_000, present: 600_000, bytesMax: 0).objects.isEmpty)
    #expect(store.catalog().obsolete(oldest: 550_000, present: 600_000, bytesMax: 0).objects.count == 4)
  }

  @Test func `names of other files are not objects`() {
    var random = SplitMix64(seed: 5)
    for _ in 0..<2000 {
      let time = Int64.random(in: 0..<250_000_000_000_000, using: &random)
      let object = BackupObject(run(), kind: .log, offsets: (0, time), times: (time, time))
      #expect(BackupObject(name: object.name) == object)
      var name = Array(object.name.utf8)
      name[Int.random(in: name.indices, using: &random)] = UInt8.random(in: 32..<127, using: &random)
      let text = String(decoding: name, as: UTF8.self)
      #expect(BackupObject(name: text)?.name ?? text == text)
    }
  }
}
