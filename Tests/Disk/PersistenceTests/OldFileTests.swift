import TernEngine
import TestSupport
import Testing

@testable import TernFiles
@testable import TernFormats

@Suite struct OldFileTests {
  /// A redis-server that has loaded the file.
  private func server(loading file: [UInt8]) throws -> RedisServer {
    let folder: TemporaryDirectory = try TemporaryDirectory()
    try folder.write(file, to: "dump.rdb")
    return try RedisServer(["--sanitize-dump-payload", "yes"], in: folder)
  }

  @Test(arguments: OldFiles.byEncoding.keys.sorted())
  func `files of older servers read as redis-server reads them`(encoding: String) throws {
    let file: [UInt8] = try #require(OldFiles.byEncoding[encoding])
    let server: RedisServer = try server(loading: file)
    #expect(try server.call("DBSIZE") == .integer(1))
    #expect(try DecodedDigest(ReadRDB(file).events).text == server.call("DEBUG", "DIGEST").text)
  }

  @Test func `an old file with a stored script is read`() throws {
    let read: ReadRDB = try ReadRDB(OldFiles.withScript)
    #expect(read.aux["lua"] == OldFiles.script)
    #expect(read.checksum == .verified)
  }

  @Test func `an append only file with an RDB in front is read through to its commands`() throws {
    var parser: AOFParser = AOFParser()
    parser.append(OldFiles.logWithPreamble)
    var keys: [String] = []
    var commands: [[String]] = []
    while let event = try parser.next() {
      if case .rdb(.key(let key)) = event { keys.append(String(decoding: key.name, as: UTF8.self)) }
      if case .command(let arguments) = event { commands.append(arguments.map { String(decoding: $0, as: UTF8.self) }) }
    }
    #expect(try parser.finish() == .complete)
    #expect(keys == ["old"])
    #expect(commands == [["SELECT", "0"], ["set", "new", "2"]])
  }

  @Test func `a corrupt ziplist is refused with its key, its type and where it is`() throws {
    let error: RDBError = try #require(RDBReaderTests.error(OldFiles.damagedZiplist))
    #expect(error.code == .malformed)
    #expect(error.message.contains("integrity check failed"))
    #expect(error.message.contains("a hash (ziplist)"))
    #expect(error.message.contains("in key 'hash'"))
    #expect(error.offset > 0)
  }

  @Test func `keys without elements are read as such`() throws {
    #expect(try server(loading: OldFiles.emptyKeys).call("DBSIZE") == .integer(0))
    let keys = try ReadRDB(OldFiles.emptyKeys).events.compactMap { if case .key(let key) = $0 { key } else { nil } }
    #expect(keys.count == 9)
    for key in keys {
      switch key.value {
      case .list(let elements), .set(let elements), .hash(let elements), .sortedSet(let elements):
        #expect(elements.isEmpty)
      default: Issue.record("\(key)")
      }
    }
  }

  @Test func `compact encodings with any byte changed are read within their bounds`() {
    var random: SplitMix64 = SplitMix64(seed: 5)
    for (name, file) in OldFiles.byEncoding.sorted(by: { $0.key < $1.key }) {
      var refusals: Int = 0
      for index in 9..<file.count {
        for _ in 0..<8 {
          var bytes: [UInt8] = file
          bytes[index] = UInt8.random(in: 0...255, using: &random)
          if RDBReaderTests.error(bytes) != nil { refusals += 1 }
        }
      }
      #expect(refusals > 0, "\(name)")
    }
  }
}
