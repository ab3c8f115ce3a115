import TernDrivers
import TernEngine
import TernFormats
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernNode

/// Damage to the files of a single node and of a member: the result is the right data, a refusal, or a repair that is
/// known to have lost data.
@Suite struct ChecksumTests {
  private static let now: Int64 = 1_700_000_000_000
  private static let increment: String = "/data/appendonlydir/appendonly.aof.2.incr.aof"
  private static let member: MemberName = "0123456789ab"
  private static let seal: String = "/data/appendonlydir/.appendonly.aof.seal"

  private static func configure(_ configuration: inout Configuration, isMember: Bool = false) {
    configuration.appendonly = true
    configuration.appendfsync = .always
    guard isMember, let member = try? Configuration.parse("tern-join service".utf8, environment: .init()) else {
      return
    }
    configuration.membership = member.membership
  }

  /// Files with a base and several blocks, and the digest after each write since the base.
  private func files(seed: UInt64 = 1, hasChecksums: Bool = true) throws -> (disk: MemoryFileSystem, digests: [String])
  {
    let disk: MemoryFileSystem = MemoryFileSystem()
    try disk.createDirectory("/data")
    let node: SteppedNode = try SteppedNode(disk, now: Self.now, seed: seed) {
      Self.configure(&$0)
      $0.ternAofChecksums = hasChecksums
    }
    try node.start()
    let client: SteppedNode.Client = try SteppedNode.Client(node)
    var digests: [String] = []
    for commands: [[String]] in [
      [["SET", "balance", "EUR 0100"], ["BGREWRITEAOF"]], [["RPUSH", "list", "first"]],
      [["MULTI"], ["INCR", "n"], ["SADD", "s", "x"], ["EXEC"]],
      [["RPUSH", "list", "second"]], [["RPUSH", "list", "third"]],
    ] {
      client.send(commands)
      node.settle()
      digests.append(node.digest)
    }
    node.driver.shutdown()
    return (disk, digests)
  }

  private func start(_ disk: MemoryFileSystem, _ edit: (inout Configuration) -> Void = { _ in }) throws -> SteppedNode {
    let node: SteppedNode = try SteppedNode(disk, now: Self.now, seed: 9) {
      Self.configure(&$0)
      edit(&$0)
    }
    try node.start()
    return node
  }

  private func blocks(of bytes: [UInt8]) -> [Range<Int>] {
    let starts: [Int] = bytes.ranges(of: Array("#=".utf8)).map(\.lowerBound)
    return zip(starts, starts.dropFirst() + [bytes.count]).map { $0..<$1 }
  }

  @Test func `no flipped bit at any byte of any file gives wrong data, and a refusal changes nothing`() throws {
    let (disk, digests): (MemoryFileSystem, [String]) = try files()
    var (refusals, starts): (Int, Int) = (0, 0)
    for (path, bytes) in try disk.everything(below: "/data") where !path.hasSuffix(".lock") {
      for offset in bytes.indices {
        let copy: MemoryFileSystem = disk.copy()
        var damaged: [UInt8] = bytes
        damaged[offset] ^= 1 << UInt8(offset % 8)
        try copy.write(damaged, to: path)
        do {
          let digest: String = try start(copy).digest
          #expect(digest == digests.last, "\(path) at \(offset)")
          starts += 1
        } catch let error as StartError {
          #expect(error.file != nil, "\(path) at \(offset): \(error)")
          #expect(try copy.bytes(path) == damaged)
          refusals += 1
        }
      }
    }
    #expect(refusals > 400 && starts > 100, "\(refusals) refusals, \(starts) starts")
  }

  @Test(.long)
  func `after any flipped bit, a member keeps a part of its log, sets the rest aside, and knows what it owes`() throws {
    let (disk, digests): (MemoryFileSystem, [String]) = try files()
    // The files become a member's, whose seal is outside.
    let seal: [UInt8] = try disk.bytes(Self.seal)
    try disk.remove(Self.seal)
    try disk.write(seal, to: "/data/.appendonlydir.appendonly.aof.seal")
    var promise: QuorumPromise = QuorumPromise()
    (promise.epoch, promise.acknowledgesDisk) = (3, true)
    try disk.write(QuorumState.encode(promise, member: Self.member), to: "/data/tern-quorum.state")
    let empty: String = try SteppedNode(MemoryFileSystem(), now: Self.now) { _ in }.digest
    var repairs: Int = 0
    for (path, bytes) in try disk.everything(below: "/data/appendonlydir") {
      for offset in bytes.indices {
        let copy: MemoryFileSystem = disk.copy()
        var damaged: [UInt8] = bytes
        damaged[offset] ^= 1 << UInt8(offset % 8)
        try copy.write(damaged, to: path)
        let node: SteppedNode = try start(copy) { Self.configure(&$0, isMember: true) }
        let digest: String = node.core.engine.datasetDigest().map { String(UInt16($0) | 0x100, radix: 16).dropFirst() }
          .joined()
        let stored: QuorumPromise = try QuorumState.decode(
          try copy.bytes("/data/tern-quorum.state"), member: Self.member)
        #expect((digests + [empty]).contains("+\(digest)\r\n"), "\(path) at \(offset)")
        guard "+\(digest)\r\n" != digests.last else { continue }
        repairs += 1
        #expect(!stored.acknowledgesDisk && stored.epoch == 3, "\(path) at \(offset)")
        #expect(try copy.everything(below: "/data/tern-aside").values.contains(damaged), "\(path) at \(offset)")
      }
    }
    #expect(repairs > 400)
  }

  @Test(arguments: ["\0\0\0", "#=2\0\0", "*2\r\n$3\r\nDEL\0\0$1", "*2x"])
  func `a member drops what a power failure has left after its last block`(_ rest: String) throws {
    let disk: MemoryFileSystem = try files().disk
    let intact: [UInt8] = try disk.bytes(Self.increment)
    try disk.write(intact + rest.utf8, to: Self.increment)
    let node: SteppedNode = try start(disk) { Self.configure(&$0, isMember: true) }
    #expect(try disk.bytes(Self.increment).starts(with: intact + "#~".utf8))
    #expect(node.log.contains { $0.contains(rest.hasSuffix("\0") ? "Truncating the AOF" : "not a command") })
  }

  @Test func `zeros are not taken for a power failure's if they were synced, or if later blocks follow`() throws {
    let disk: MemoryFileSystem = try files().disk
    let intact: [UInt8] = try disk.bytes(Self.increment)
    let places: [Range<Int>] = blocks(of: intact)
    let zeros: [UInt8] = [UInt8](repeating: 0, count: 1024)
    try disk.write(Array(intact[..<places[3].lowerBound] + zeros), to: Self.increment)
    #expect(throws: StartError.self) { try start(disk) }
    try disk.remove(Self.seal)
    let hole: [UInt8] = intact[..<places[1].lowerBound] + zeros + intact[places[2].lowerBound...]
    try disk.write(hole, to: Self.increment)
    #expect(throws: StartError.self) { try start(disk) }
  }

  @Test(arguments: ["missing", "repeated", "swapped", "foreign"])
  func `blocks out of place are noticed even without the seal`(_ fault: String) throws {
    let disk: MemoryFileSystem = try files().disk
    var bytes: [UInt8] = try disk.bytes(Self.increment)
    let places: [Range<Int>] = blocks(of: bytes)
    try #require(places.count == 4)
    switch fault {
    case "missing": bytes.removeSubrange(places[1])
    case "repeated": bytes.insert(contentsOf: bytes[places[1]], at: places[1].upperBound)
    case "swapped":
      bytes = Array(bytes[..<places[1].lowerBound] + bytes[places[2]] + bytes[places[1]] + bytes[places[3]])
    default: bytes.replaceSubrange(places[1], with: try files(seed: 2).disk.bytes(Self.increment)[places[1]])
    }
    try disk.write(bytes, to: Self.increment)
    try disk.remove(Self.seal)
    let error: StartError? = #expect(throws: StartError.self) { try start(disk) { $0.backup.directory = "/backup" } }
    #expect(error?.offset == (fault == "repeated" ? places[1].upperBound : places[1].lowerBound))
    #expect(
      error?.message.contains("the backup in /backup") == true && error?.message.contains("--check-aof --fix") == true)
  }

  @Test func `the increment of another log is refused, even if it is shorter`() throws {
    let disk: MemoryFileSystem = try files().disk
    let foreign: [UInt8] = try files(seed: 2).disk.bytes(Self.increment)
    try disk.write(Array(foreign[..<blocks(of: foreign)[2].lowerBound]), to: Self.increment)
    #expect(#expect(throws: StartError.self) { try start(disk) }?.message.contains("belongs to another log") == true)
  }

  @Test func `files that were copied back are accepted once the seal is removed, as the refusal says`() throws {
    let disk: MemoryFileSystem = try files().disk
    let (other, digests): (MemoryFileSystem, [String]) = try files(seed: 2)
    for name in try other.entries(of: "/data/appendonlydir") where !name.hasPrefix(".") {
      try disk.write(try other.bytes("/data/appendonlydir/" + name), to: "/data/appendonlydir/" + name)
    }
    let message: String = try #require(#expect(throws: StartError.self) { try start(disk) }).message
    #expect(message.contains("have been replaced") && message.contains("remove \(Self.seal)"))
    try disk.remove(Self.seal)
    #expect(try start(disk).digest == digests.last)
  }

  @Test(.long) func `a single node whose log has lost synced writes starts only with aof-load-truncated yes`() throws {
    let stated = try Configuration.parse("dir /data\nappendonly yes\naof-load-truncated yes".utf8, environment: .init())
    let (disk, digests): (MemoryFileSystem, [String]) = try files()
    let bytes: [UInt8] = try disk.bytes(Self.increment)
    for end in bytes.indices {
      let copy: MemoryFileSystem = disk.copy()
      try copy.write(Array(bytes[..<end]), to: Self.increment)
      #expect(throws: StartError.self, "\(end)") { try start(copy.copy()) }
      let node: SteppedNode = try start(copy) {
        $0 = stated
        $0.enableDebugCommand = .yes
      }
      #expect(digests.contains(node.digest) && node.log.contains { $0.contains("Writes are lost") }, "\(end)")
      try SteppedNode.Client(node).send([["SET", "later", "1"]])
      node.settle()
      let digest: String = node.digest
      node.driver.shutdown()
      #expect(try start(copy).digest == digest, "\(end)")
    }
  }

  @Test func `a log without checksums opens, and from then on damage to its old part is noticed`() throws {
    let (disk, digests): (MemoryFileSystem, [String]) = try files(hasChecksums: false)
    #expect(try blocks(of: disk.bytes(Self.increment)).isEmpty)
    let node: SteppedNode = try start(disk)
    #expect(node.digest == digests.last)
    node.driver.shutdown()
    try disk.write(try disk.bytes(Self.increment).replacing("second".utf8, with: "sekond".utf8), to: Self.increment)
    #expect(throws: StartError.self) { try start(disk) }
  }

  @Test func `--fix keeps the blocks before the damage, and a copy of the file`() throws {
    let (disk, digests): (MemoryFileSystem, [String]) = try files()
    let damaged: [UInt8] = try disk.bytes(Self.increment).replacing("second".utf8, with: "sekond".utf8)
    try disk.write(damaged, to: Self.increment)
    func check(_ repair: AOFCheck.Repair) -> Bool {
      AOFCheck(disk, repair: repair, now: 7, confirm: { _ in true }, { _ in }).check(
        "/data/appendonlydir/appendonly.aof.manifest")
    }
    #expect(!check(.none) && check(.fix) && check(.none))
    #expect(try start(disk).digest == digests[2])
    #expect(try disk.bytes(Self.increment + ".before-7") == damaged)
  }

  @Test func `a check finds damage while the node runs, and the files are written again from memory`() throws {
    let (disk, digests): (MemoryFileSystem, [String]) = try files()
    let node: SteppedNode = try start(disk)
    let client: SteppedNode.Client = try SteppedNode.Client(node)
    client.send([["TERN", "CHECK"]])
    node.settle()
    #expect(client.reply()?.contains("status\r\n$2\r\nok\r\n") == true)
    let base: String = "/data/appendonlydir/appendonly.aof.2.base.rdb"
    try disk.write(try disk.bytes(base).replacing("EUR 0100".utf8, with: "EUR 8100".utf8), to: base)
    client.send([["TERN", "CHECK"]])
    node.settle()
    #expect(client.reply()?.contains("appendonly.aof.2.base.rdb differs") == true)
    #expect(node.core.info(InfoSections(["persistence"])).contains("tern_check_problems:1\r\n"))
    node.driver.shutdown()
    #expect(try start(disk).digest == digests.last)
  }

  @Test func `the oldest folders that were set aside give way, but never the newest`() throws {
    let disk: MemoryFileSystem = MemoryFileSystem()
    try disk.write([UInt8](repeating: 1, count: 100), to: "/data/file")
    for time: Int64 in [0, 1000, 2000, 2000] {
      _ = try AsideFolder(disk, in: "/data", bytesMax: 250).keep(["/data/file"], because: "", now: time)
    }
    #expect(try disk.entries(of: "/data/tern-aside") == ["1970-01-01T000002.000Z", "1970-01-01T000002.001Z"])
    _ = try AsideFolder(disk, in: "/data", bytesMax: 0).keep(["/data/file"], because: "", now: 3000)
    #expect(try disk.entries(of: "/data/tern-aside") == ["1970-01-01T000003.000Z"])
  }
}
