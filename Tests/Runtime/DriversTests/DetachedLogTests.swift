import TernDrivers
import TernEngine
import TernFormats
import Testing

@testable import TernNode

/// The append-only files while `appendonly` is off, and `aof-disable-auto-gc`: the manifests are those of Redis.
@Suite struct DetachedLogTests {
  static func manifest(_ disk: TestDisk) throws -> [String] {
    let text = String(decoding: try disk.bytes("/data/appendonlydir/appendonly.aof.manifest"), as: UTF8.self)
    return text.split(separator: "\n").map { String($0).replacing("file appendonly.aof.", with: "") }
  }

  @Test func `BGREWRITEAOF writes a base alone, which DEBUG LOADAOF reads`() throws {
    let disk = try memoryDisk()
    let node = PersistenceNode(disk)
    try node.start()
    let client = try node.connect()
    _ = try client.call("SET", "a", "1")
    try node.rewriteAOF()
    #expect(try Self.manifest(disk) == ["1.base.rdb seq 1 type b"])
    #expect(try disk.logFiles() == ["appendonly.aof.1.base.rdb", "appendonly.aof.manifest"])
    _ = try client.call("SET", "b", "1")
    #expect(try PersistenceReloadTests.reload(node, client, .aof) == "+OK\r\n")
    #expect(node.value("a") == "1" && node.value("b") == nil)
    _ = try client.call("SET", "c", "1")
    _ = try client.call("CONFIG", "SET", "appendonly", "yes")
    try node.wait("the files") { node.get { $0.aof.isOn } }
    #expect(try Self.manifest(disk) == ["2.base.rdb seq 2 type b", "1.incr.aof seq 1 type i"])
    node.stop()
    let again = PersistenceNode(disk) { $0.appendonly = true }
    try again.start()
    #expect(again.contents[0]?.count == 2)
  }

  @Test func `superseded files stay while aof-disable-auto-gc is on`() throws {
    let disk = try memoryDisk()
    let node = PersistenceNode(disk) { $0.appendonly = true }
    try node.start()
    let client = try node.connect()
    _ = try client.call("CONFIG", "SET", "aof-disable-auto-gc", "yes")
    _ = try client.call("SET", "a", "1")
    try node.rewriteAOF()
    try node.rewriteAOF()
    #expect(
      try Self.manifest(disk) == [
        "3.base.rdb seq 3 type b", "2.incr.aof seq 2 type h", "2.base.rdb seq 2 type h", "1.incr.aof seq 1 type h",
        "1.base.rdb seq 1 type h",
        "3.incr.aof seq 3 type i",
      ])
    #expect(try disk.logFiles().count == 7)
    _ = try client.call("CONFIG", "SET", "aof-disable-auto-gc", "no")
    try node.wait("the new manifest") {
      (try? Self.manifest(disk)) == ["3.base.rdb seq 3 type b", "3.incr.aof seq 3 type i"]
    }
    try node.wait("the removal") { (try? disk.logFiles().count) == 3 }
  }
}
