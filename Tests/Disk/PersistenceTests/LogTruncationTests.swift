import TernEngine
import Testing

@testable import TernFiles
@testable import TernFormats

@Suite struct LogTruncationTests {
  private typealias Disk = FaultyFileSystem<MemoryFileSystem>

  private func log(_ keys: Range<Int>) -> [UInt8] { keys.flatMap { RESPCommand.encode("SET", "key\($0)", "v") } }

  private func open(_ disk: Disk) throws -> AOFStore {
    var configuration = AOFStore.Configuration(directory: "/")
    (configuration.hasChecksums, configuration.fillsAhead) = (true, true)
    return try AOFStore.open(disk, configuration)
  }

  /// Nine keys in three blocks.
  private func filled(_ disk: Disk) throws -> AOFStore {
    var store = try open(disk)
    store.index = AOFLogIndex(disk)
    try LogModel.rewrite(&store, count: 0, onServerStart: true)
    for keys in [0..<3, 3..<6, 6..<9] {
      if keys.first != 3 { try store.appendUncounted(Array("#TS:1\r\n".utf8)) }
      try store.append(log(keys))
    }
    try store.sync()
    return store
  }

  /// Starts as a member does, and returns the number of keys.
  private func restart(_ disk: Disk) throws -> Int {
    var store = try open(disk)
    let audit = try store.audit()
    #expect(audit.damage == nil)
    if let torn = audit.torn { try store.cut(torn.file, to: torn.offset) }
    let keys = try LogModel.load(disk, store)
    #expect(keys == LogModel.keys(keys.count))
    try store.startAppending(logOffset: 0)
    return keys.count
  }

  @Test(arguments: 0...9) func `the log continues after any command, also within a block`(kept: Int) throws {
    let disk = Disk()
    var store = try filled(disk)
    #expect(try store.truncate(to: Int64(log(0..<kept).count), historyEpoch: 0))
    try store.append(log(kept..<kept + 1))
    try store.sync()
    #expect(store.index?.readToEnd(from: 0) == log(0..<kept + 1))
    disk.powerLoss()
    for _ in 1...2 { #expect(try restart(disk) == kept + 1) }
  }

  @Test(arguments: [3, 4], [false, true]) func `a power failure at any step leaves the whole log or the kept part`(
    kept: Int, keeps: Bool
  )
    throws
  {
    var outcomes: Set<Int> = []
    for steps in 0..<50 {
      let disk = Disk()
      var store = try filled(disk)
      disk.plan { [last = disk.callCount + steps] call, _, _ in call >= last ? .error(5) : nil }
      let isDone = (try? store.truncate(to: Int64(log(0..<kept).count), historyEpoch: 0)) == true
      disk.powerLoss(keep: { _ in keeps })
      let count = try restart(disk)
      #expect(count == kept || !isDone)
      outcomes.insert(count)
    }
    #expect(outcomes == [kept, 9])
  }

  @Test func `an offset outside of the last increment needs a rewrite`() throws {
    var store = try filled(Disk())
    let ends = [10, 5, 4].map { Int64(log(0..<$0).count) }
    #expect(try ends.map { try store.truncate(to: $0, historyEpoch: 0) } == [false, true, false])
  }
}
