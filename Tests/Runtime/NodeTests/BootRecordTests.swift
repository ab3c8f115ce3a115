import TernFormats
import TernNode
import TernReplication
import TestSupport
import Testing

@Suite struct BootRecordTests {
  @Test func `a log without checksums is not trusted after a crash`() throws {
    let disk = MemoryFileSystem()
    try disk.open("/tern-quorum.state", for: .replace).writeAll(
      TemporaryDirectory(dataFiles: "929bcfcd/crashed-0").read("tern-quorum.state"))
    var repair = DataRepair(
      disk, try .parse("dir /\nappendonly yes\ntern-join a\ntern-aof-checksums no".utf8, environment: .init()), now: 0)
    #expect(try repair.promiseAtStart()?.acknowledgesDisk == false)
  }

  @Test(arguments: [true, false]) func `a record of 929bcfcd shows a new mount, and is replaced`(isMountedAgain: Bool)
    throws
  {
    let folder = try TemporaryDirectory(dataFiles: "929bcfcd/crashed-0")
    let disk = MemoryFileSystem()
    try disk.open("/tern-quorum.state", for: .replace).writeAll(folder.read("tern-quorum.state"))
    try disk.open("/tern-quorum.boot", for: .replace).writeAll(Array("boot 7 1\n".utf8))
    var repair = DataRepair(
      disk, try .parse("dir /\nappendonly yes\ntern-join 127.0.0.1:7391".utf8, environment: .init()), now: 0)
    let mount: UInt64 = isMountedAgain ? 8 : 7
    #expect(try repair.promiseAtStart(on: BootRecord(boot: "boot", mount: mount))?.acknowledgesDisk == !isMountedAgain)
    #expect(repair.notices.contains { $0.text.contains("mounted again") } == isMountedAgain)
    #expect(try disk.contents(of: "/tern-quorum.boot", byteCountMax: 99) == Array("boot \(mount)\n".utf8))
  }
}
