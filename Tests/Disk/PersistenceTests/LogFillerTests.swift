import TernEngine
import TestSupport
import Testing

@testable import TernFiles
@testable import TernFormats

/// Blocks that overwrite filler: what a crash leaves is told from damage, and Redis can continue the file.
@Suite struct LogFillerTests {
  private static func configuration(_ directory: String = "/") -> AOFStore.Configuration {
    var configuration = AOFStore.Configuration(directory: directory)
    (configuration.hasChecksums, configuration.fillsAhead) = (true, true)
    return configuration
  }

  private struct Log {
    let disk: any FileSystem
    var store: AOFStore
    var count = 0
    var path: String { store.configuration.path(store.currentFileName ?? "") }

    /// Starts as a member does, and finds no damage.
    init(_ disk: any FileSystem, in directory: String = "/") throws {
      self.disk = disk
      store = try AOFStore.open(disk, configuration(directory))
      guard !store.isEmpty else {
        try LogModel.rewrite(&store, count: 0, onServerStart: true)
        return
      }
      let audit = try store.audit()
      try #require(audit.damage == nil)
      if let torn = audit.torn { try store.cut(torn.file, to: torn.offset) }
      let keys = try LogModel.load(disk, store)
      count = keys.count
      try #require(keys == LogModel.keys(count))
      try store.startAppending(logOffset: 0)
    }

    mutating func append(bytes: Int) throws {
      try store.append(RESPCommand.encode("SET", "key\(count)", String(repeating: "v", count: bytes)))
      count += 1
    }
  }

  @Test func `short blocks rarely change the size of the file, and long ones get no filler`() throws {
    var log = try Log(MemoryFileSystem())
    var sizes: Set<Int> = []
    for _ in 0..<1000 {
      try log.append(bytes: 100)
      sizes.insert(try log.disk.bytes(log.path).count)
    }
    #expect(sizes.count < 12 && sizes.allSatisfy { $0 % 512 == 256 })
    for _ in 0..<2 { try log.append(bytes: 70_000) }
    #expect(try log.disk.bytes(log.path).suffix(3) == Array("v\r\n".utf8))
  }

  @Test(arguments: [false, true]) func `a closed increment has no filler`(rewrites: Bool) throws {
    var log = try Log(MemoryFileSystem())
    let path = log.path
    try log.append(bytes: 10)
    if rewrites {
      _ = try log.store.beginRewrite(format: .rdb, snapshotOffset: log.store.writtenOffset)
    } else {
      try log.store.close()
    }
    #expect(try log.disk.bytes(path).suffix(3) == Array("v\r\n".utf8))
  }

  @Test(arguments: testSeeds(1...3))
  func `whichever overwritten sectors a power failure keeps, no synced block is lost`(seed: UInt64)
    throws
  {
    var random = SplitMix64(seed: seed)
    let disk = MemoryFileSystem()
    var log = try Log(disk)
    var tornCount = 0
    for _ in 0..<60 {
      for _ in 0..<Int.random(in: 1...3, using: &random) {
        try log.append(bytes: Int.random(in: 0...600, using: &random))
      }
      try log.store.sync()
      let (synced, size) = (log.count, try disk.bytes(log.path).count)
      for _ in 0..<Int.random(in: 1...3, using: &random) {
        try log.append(bytes: Int.random(in: 0...2000, using: &random))
      }
      disk.powerLoss(tear: { path, count in Bool.random(using: &random) && path.hasSuffix("aof") ? count : count / 2 })
      { _ in
        false
      } hole: { _, block in
        block.upperBound <= size && block.lowerBound / 512 % 3 == synced % 3
      }
      if try LogAudit(disk, Self.configuration()).torn?.isCounted == true { tornCount += 1 }
      log = try Log(disk)
      #expect(log.count >= synced)
    }
    #expect(tornCount > 10)
  }

  /// The blocks end around the end of a line, of a sector and of the filler, which is at 1280.
  @Test(arguments: [400, 511, 512, 513, 766, 767, 768, 769, 1278, 1279, 1280, 1300])
  func `a write may stop after any byte`(end: Int) throws {
    func write(_ bytes: Int) throws -> (log: Log, before: [UInt8], start: Int) {
      var log = try Log(MemoryFileSystem())
      try log.append(bytes: 200)
      try log.store.sync()
      let (before, start) = (try log.disk.bytes(log.path), log.store.tail?.byteCount ?? 0)
      try log.append(bytes: bytes)
      return (log, before, start)
    }
    let size = try #require(try (end - 400..<end).first { try write($0).log.store.tail?.byteCount == end })
    let start = try write(size).start
    for stop in Array(start..<start + 50) + Array(end - 30...end + 3) {
      let (log, before, _) = try write(size)
      let whole = try log.disk.bytes(log.path)
      let left = Array(whole.prefix(stop) + before.dropFirst(stop))
      try log.disk.write(left, to: log.path)
      #expect(
        try before.count == 1280 && Log(log.disk).count == (left.starts(with: whole.prefix(end)) ? 2 : 1),
        "after \(stop) bytes")
    }
  }

  @Test func `a synced block that ends like a short write is a loss`() throws {
    var log = try Log(MemoryFileSystem())
    for _ in 0..<2 { try log.append(bytes: 10) }
    try log.store.sync()
    var bytes = try log.disk.bytes(log.path)
    bytes[try #require(log.store.tail).byteCount - 1] = UInt8(ascii: "#")
    try log.disk.write(bytes, to: log.path)
    #expect(try LogAudit(log.disk, Self.configuration()).damage?.kind == .shortened)
  }

  @Test func `a flipped bit before the filler is damage, even without the seal`() throws {
    let disk = MemoryFileSystem()
    var log = try Log(disk)
    // The blocks begin at the last bytes of a line and of a sector, among others.
    for bytes in [207, 207, 0, 160, 208, 600] { try log.append(bytes: bytes) }
    let (bytes, end) = (try disk.bytes(log.path), log.store.tail?.byteCount ?? 0)
    for offset in 0..<end {
      var damaged = bytes
      damaged[offset] ^= 1 << UInt8(offset % 8)
      try disk.write(damaged, to: log.path)
      let audit = try LogAudit(disk, Self.configuration(), ignoresSeal: true)
      // The last block's line may have become a comment. Loading then reads its command, and the file gets no more
      // filler.
      #expect(audit.damage != nil || audit.torn == nil, "at \(offset)")
    }
  }

  @Test func `filler in the place of a synced block is a loss`() throws {
    let disk = MemoryFileSystem()
    var log = try Log(disk)
    try log.append(bytes: 10)
    let before = try disk.bytes(log.path)
    try log.append(bytes: 10)
    try log.store.sync()
    try disk.write(before, to: log.path)
    #expect(try LogAudit(disk, Self.configuration()).damage?.kind == .shortened)
  }

  @Test func `a sector of filler among synced blocks is damage, not the end of the log`() throws {
    let disk = MemoryFileSystem()
    var log = try Log(disk)
    for _ in 0..<20 { try log.append(bytes: 100) }
    try log.store.sync()
    var bytes = try disk.bytes(log.path)
    bytes.replaceSubrange(1024..<1536, with: LogFiller.bytes(1024..<1536))
    try disk.write(bytes, to: log.path)
    #expect(try LogAudit(disk, Self.configuration()).damage?.kind == .changed)
  }

  @Test(arguments: 204...209) func `Redis continues after the filler, and its writes stay`(bytes: Int) throws {
    let directory = try TemporaryDirectory()
    var log = try Log(PosixFileSystem(), in: directory.path)
    try log.append(bytes: bytes)
    try log.store.sync()
    let server = try RedisServer(["--appendonly", "yes", "--appendfsync", "always"], in: directory)
    let client = try server.connect()
    #expect(try client.command("STRLEN", "key0") == .integer(Int64(bytes)))
    try client.expectOK("SET", "key1", "from Redis")
    log = try Log(PosixFileSystem(), in: directory.path)
    try log.append(bytes: 10)
    #expect(try log.count == 3 && log.disk.bytes(log.path).suffix(3) == Array("v\r\n".utf8))
    withExtendedLifetime(server) {}
  }
}

extension FileSystem {
  fileprivate func bytes(_ path: String) throws -> [UInt8] { try contents(of: path, byteCountMax: 1 << 30) ?? [] }
  fileprivate func write(_ bytes: [UInt8], to path: String) throws { try open(path, for: .replace).writeAll(bytes) }
}
