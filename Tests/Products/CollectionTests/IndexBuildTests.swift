import Synchronization
import TestSupport
import Testing

@testable import TernEngine
@testable import TernIndex

/// Documents such as `{mail,tag,tag`. The mail is unique, and null if it is empty. `{!` is unreadable.
private final class ListSchema: DocumentSchema {
  let layout: DocumentLayout = DocumentLayout(
    "doc", prefix: Array("doc:".utf8), ids: .integer,
    fields: [DocumentLayout.Field("mail", isArray: false), DocumentLayout.Field("tags", isArray: true)],
    indexes: [DocumentLayout.Index([0], isUnique: true), DocumentLayout.Index([1, 0], isUnique: false)],
    isEvictable: false)

  func readFields(of value: RawBytes, id: RawBytes, into values: inout FieldValues) throws(DocumentError) {
    guard value.first == UInt8(ascii: "{") else { throw DocumentError("is not a list", isForeign: true) }
    guard value.last != UInt8(ascii: "!") else { throw DocumentError("is damaged") }
    for (i, part) in value.after(1).split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).enumerated() {
      if part.isEmpty { values.appendNull() } else { values.append(text: RawBytes(rebasing: part)) }
      values.endValue()
      if i == 0 { values.endField() }
    }
    values.endField()
  }
}

/// An engine whose builds advance only on request, and its log.
private final class Keyspace: EngineDelegate {
  let engine: Engine
  private let session: Session
  private(set) var lines: [String] = []

  init(seed: UInt64) {
    engine = Engine(databases: 2, commands: EngineCommands.all, random: SplitMix64(seed: seed), now: 1000) { 0 }
    session = engine.openSession(address: "", localAddress: "")
    // A client's SWAPDB would be refused, since some documents are unreadable.
    session.gates.insert(.program)
    engine.delegate = self
  }

  var root: IndexRoot? { engine.derived.state.roots.first?.map(IndexRoot.init) }

  /// With small batches, piles are split several times.
  func declare(batchBytes: Int = 2048, clock: @escaping @Sendable () -> Int64 = { 0 }) {
    engine.derived.add(IndexSet(ListSchema(), batchBytes: batchBytes, clock: clock))
  }

  func run(_ words: [String]) {
    engine.execute(session, words.map { Array($0.utf8) })
    session.reply.removeAll()
  }

  func report(_ event: EngineEvent) { if case .log(_, let text) = event { lines.append(text) } }
  func updateGates() {}
  func replyAfterTimeout(to session: Session, _ state: BlockedState) {}
  func trimLog() {}
  func unsentLog(of session: Session?) -> Int { 0 }
  func replyBytesMax(of session: Session) -> Int { .max - 1 }
  func cutsOff(_ session: Session, replyOf bytes: Int) -> Bool { false }
  func begin(_ read: SnapshotRead, for session: Session) {}
  func debug(_ call: Call) throws(CommandError) -> Bool { false }
}

@Suite struct IndexBuildTests {
  private static let documents: Int = 2000

  private func value(_ random: inout SplitMix64) -> String {
    let number: Int = Int.random(in: 0..<5000, using: &random)
    switch number % 200 {
    case 0: return "7"
    case 1: return "{!"
    case 2: return "{m" + String(repeating: ",same", count: 600)
    case 3...8: return "{m\(number)," + String(repeating: "x", count: 200 + number / 4)
    case 9...40: return "{"
    default: return "{m\(number),a tag with a long prefix \(number % 7),\(number % 3),\(number % 5)"
    }
  }

  private func write(_ random: inout SplitMix64) -> [String] {
    let key: String = "doc:\(Int.random(in: -100..<Self.documents, using: &random))"
    switch Int.random(in: 0..<10, using: &random) {
    case 0, 1: return ["DEL", key]
    case 2: return ["PEXPIRE", key, "\(Int.random(in: 1..<500, using: &random))"]
    case 3: return ["HSET", key, "a", "b"]
    case 4: return ["RENAME", key, key + "1"]
    default: return ["SET", key, value(&random)]
    }
  }

  /// The keys of all trees. Also checks their separators and counts.
  private func contents(_ root: IndexRoot?) throws -> [[[UInt8]]] {
    let root: IndexRoot = try #require(root)
    return (0..<IndexRoot.firstIndex + 2).map { number in
      var keys: [[UInt8]] = []
      let isSound: Bool = root.trees[number].walk(.all) { key in
        keys.append(Array(key))
        return root.trees[number].rank(of: key) == keys.count - 1
      }
      #expect(isSound && root.trees[number].count == keys.count)
      return keys
    }
  }

  private func expectSameTrees(_ built: Keyspace, _ model: Keyspace) throws {
    let isSame: Bool = try contents(built.root) == contents(model.root)
    #expect(isSame)
  }

  /// Does something that must not change the outcome of a build.
  private func disturb(_ built: Keyspace, _ snapshot: inout Snapshot?, _ random: inout SplitMix64) {
    let engine: Engine = built.engine
    switch Int.random(in: 0..<12, using: &random) {
    case 0...3:
      if let old: Snapshot = exchange(&snapshot, with: engine.takeSnapshot()) { engine.release(old) }
    case 4...6:
      engine.beginHostTransaction(isUndoable: true)
      engine.willChange()
      for _ in 0..<20 { built.run(write(&random)) }
      engine.derived.build(steps: 2)
      if Bool.random(using: &random) { built.run(Bool.random(using: &random) ? ["FLUSHALL"] : ["SWAPDB", "0", "1"]) }
      engine.rollBackHostTransaction()
    case 7:
      engine.heap.state.pointee.epoch = Heap.epochsMax
      engine.renewEpochsIfNeeded()
    case 8:
      if let old: Snapshot = snapshot.take() { engine.release(old) }
      engine.compactor.start()
      while engine.reclaim(steps: 100) || engine.compactor.step() {}
    default: _ = engine.reclaim(steps: 20)
    }
  }

  @Test(arguments: testSeeds(1...3))
  func `a build among writes gives the trees of incremental upkeep, and nothing leaks`(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let built = Keyspace(seed: seed)
    let model = Keyspace(seed: seed)
    func run(_ words: [String]) { for keyspace in [built, model] { keyspace.run(words) } }
    model.declare()
    for id in 0..<Self.documents { run(["SET", "doc:\(id)", value(&random)]) }
    built.declare(batchBytes: 2048 << (seed % 3 * 2))
    // The first build is abandoned.
    built.engine.derived.build(steps: Int.random(in: 0..<30, using: &random))
    for _ in 0..<2 { built.run(["SWAPDB", "0", "1"]) }
    var snapshot: Snapshot?
    var now: Int64 = 1000
    while built.engine.derived.build(steps: 1) {
      now += 1
      for keyspace in [built, model] { keyspace.engine.setTime(now) }
      for _ in 0..<8 { run(write(&random)) }
      disturb(built, &snapshot, &random)
    }
    try expectSameTrees(built, model)
    for _ in 0..<500 { run(write(&random)) }
    try expectSameTrees(built, model)
    if let snapshot { built.engine.release(snapshot) }
    run(["FLUSHALL"])
    for keyspace in [built, model] { while keyspace.engine.reclaim(steps: 7) {} }
    #expect(built.engine.heap.usedBytes == model.engine.heap.usedBytes)
  }

  @Test func `a document is indexed once if its segment is merged during the scan`() throws {
    let built = Keyspace(seed: 1)
    let model = Keyspace(seed: 1)
    model.declare()
    for id in 0..<3000 { built.run(["SET", "doc:\(id)", "{old\(id)"]) }
    built.declare()
    built.engine.derived.build(steps: 1)
    for id in 40..<3000 { built.run(["DEL", "doc:\(id)"]) }
    for id in 0..<40 { for keyspace in [built, model] { keyspace.run(["SET", "doc:\(id)", "{new\(id)"]) } }
    while built.engine.derived.build(steps: 1) {}
    try expectSameTrees(built, model)
  }

  @Test func `a rollback takes back what the scan has read`() throws {
    let built = Keyspace(seed: 1)
    let model = Keyspace(seed: 1)
    model.declare()
    for id in 0..<3000 { for keyspace in [built, model] { keyspace.run(["SET", "doc:\(id)", "{kept\(id)"]) } }
    built.declare()
    built.engine.beginHostTransaction(isUndoable: true)
    built.engine.willChange()
    for id in 0..<3000 { built.run(["SET", "doc:\(id)", "{undone\(id)"]) }
    while built.engine.derived.build(steps: 1) {}
    built.engine.rollBackHostTransaction()
    while built.engine.derived.build(steps: 1) {}
    try expectSameTrees(built, model)
  }

  @Test func `a build reports duplicates, but no nulls and no values that have moved`() {
    let built = Keyspace(seed: 1)
    for id in 0..<3000 { built.run(["SET", "doc:\(id)", id < 300 ? "{m\(id)" : id < 302 ? "{twice" : "{"]) }
    built.declare()
    for id in 0..<300 { built.run(["MSET", "doc:\(id)", "{", "doc:\(id + 5000)", "{m\(id)"]) }
    while built.engine.derived.build(steps: 1) {}
    #expect(built.lines == ["'doc:301' has the same (mail) as 'doc:300', but the index is unique."])
  }

  @Test func `a long build logs its progress and its end`() {
    let built = Keyspace(seed: 1)
    let nanoseconds = Atomic<Int64>(0)
    for id in 0..<3000 { built.run(["SET", "doc:\(id)", "{"]) }
    built.declare { nanoseconds.load(ordering: .relaxed) }
    nanoseconds.store(3_000_000_000, ordering: .relaxed)
    while built.engine.derived.build(steps: 1) {}
    #expect(built.lines.count == 2 && built.lines[0].hasPrefix("Building the indexes of 'doc': "))
    #expect(built.lines.last?.hasPrefix("Built the indexes of 'doc': 3000 records in ") == true)
  }
}
