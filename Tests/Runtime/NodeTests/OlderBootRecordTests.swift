import TernFormats
import TernNode
import TernReplication
import TestSupport
import Testing

@Suite struct OlderBootRecordTests {
  @Test(arguments: [true, false]) func `the boot record of 929bcfcd counts until the system restarts`(isSameBoot: Bool) throws {
    let folder = try TemporaryDirectory(dataFiles: "929bcfcd/crashed-0")
    let disk = MemoryFileSystem()
    for name in ["tern-quorum.state", "tern-quorum.boot"] { try disk.open("/" + name, for: .replace).writeAll(folder.read(name)) }
    let words = String(decoding: try folder.read("tern-quorum.boot"), as: UTF8.self).split(separator: " ")
    var repair = DataRepair(disk, try .parse("dir /\nappendonly yes\ntern-join 127.0.0.1:7391".utf8, environment: .init()), now: 0)
    let present = BootRecord(boot: isSameBoot ? String(words[0]) : "another", mount: try #require(UInt64(words[1])))
    #expect(try repair.promiseAtStart(on: present)?.isInKernel == isSameBoot)
  }
}
