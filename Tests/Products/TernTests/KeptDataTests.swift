import Foundation
import Tern
import Testing

#if canImport(Glibc)
  import Glibc
#endif

/// The data that a program finds again, with and without settings for persistence.
@Suite struct KeptDataTests {
  private func reopened(_ path: String, _ text: String = "") throws -> Node {
    return try started(.init(directory: path, text: text))
  }

  @Test func `a node with a directory keeps its data, and one that wants no persistence does not`() throws {
    let folder = TemporaryFolder()
    let first = try reopened(folder.path)
    try first.standalone().set("a", 1)
    first.stop()
    let second = try reopened(folder.path)
    #expect(try second.standalone().get("a") == 1)
    second.stop()
    let other = TemporaryFolder()
    for _ in 0..<2 {
      let node = try started(.init(directory: other.path, persistence: .none))
      #expect(try !node.standalone().exists("a"))
      try node.standalone().set("a", 1)
      node.stop()
    }
  }

  @Test func `the default of persistence follows from the directory, until it is set`() {
    var configuration = Node.Configuration()
    #expect(configuration.persistence == .none)
    configuration.directory = "data"
    #expect(configuration.persistence == .appendOnly(.always))
    configuration.file = "redis.conf"
    #expect(configuration.persistence == .appendOnly(.always))
    configuration.persistence = .snapshots
    configuration.file = nil
    #expect(configuration.persistence == .snapshots)
    #expect(Node.Configuration(directory: "data", persistence: .none).persistence == .none)
  }

  @Test func `a directory with only a snapshot file is loaded, and its data go into the log`() throws {
    let folder = TemporaryFolder()
    let old = try started(.init(directory: folder.path, persistence: .snapshots))
    try old.standalone().set("a", 1)
    old.stop()
    let node = try reopened(folder.path)
    #expect(try node.standalone().get("a") == 1)
    try node.standalone().set("b", 2)
    node.stop()
    try FileManager.default.removeItem(atPath: folder.path + "/dump.rdb")
    let last = try reopened(folder.path)
    #expect(try last.standalone().get("a") == 1)
    #expect(try last.standalone().get("b") == 2)
    last.stop()
  }

  @Test func `with always, a write is on the disk when the call returns`() throws {
    let folder = TemporaryFolder()
    let node = try started(.init(directory: folder.path, persistence: .appendOnly(.always)))
    defer { node.stop() }
    let data = try node.standalone()
    for i in 1...10 {
      switch i % 3 {
      case 0: try data.set("n", i)
      case 1: try data.increment("n")
      default: try data.write { db in try db.increment("n") }
      }
      // The files as `kill -9` would leave them now.
      let copy = TemporaryFolder()
      try FileManager.default.copyItem(atPath: folder.path + "/appendonlydir", toPath: copy.path + "/appendonlydir")
      let found = try reopened(copy.path)
      #expect(try found.standalone().get("n") == i)
      found.stop()
    }
  }

  @Test(arguments: ["always", "everysec", "no", "snapshots", "released", "stopping"])
  func `a process that ends without stop loses nothing`(persistence: String) async throws {
    // The child finds the folder by its parent's number.
    let path = "\(NSTemporaryDirectory())/tern-exit-\(getpid())"
    let wish = path + ".wish"
    defer { for file in [path, wish] { try? FileManager.default.removeItem(atPath: file) } }
    try Data(persistence.utf8).write(to: URL(filePath: wish))
    await #expect(processExitsWith: .success) {
      let path = "\(NSTemporaryDirectory())/tern-exit-\(getppid())"
      let wish = try String(contentsOf: URL(filePath: path + ".wish"), encoding: .utf8)
      func write() throws -> Node {
        var configuration = Node.Configuration(directory: path)
        if ["snapshots", "stopping"].contains(wish) { configuration.persistence = .snapshots }
        if let sync = Node.Configuration.Persistence.Sync(rawValue: wish) {
          configuration.persistence = .appendOnly(sync)
        }
        let node = try started(configuration)
        for _ in 0..<100 { try node.standalone().increment("n") }
        return node
      }
      if wish == "released" {
        _ = try write()
      } else {
        let node = try write()
        if wish == "stopping" {
          Thread.detachNewThread { node.stop() }
          // It refuses calls as soon as it begins to stop.
          while (try? node.standalone().get("n", as: Int.self)) != nil {}
        }
        withExtendedLifetime(node) { exit(0) }
      }
      exit(0)
    }
    var configuration = Node.Configuration(directory: path)
    if ["snapshots", "stopping"].contains(persistence) { configuration.persistence = .snapshots }
    let node = try started(configuration)
    #expect(try node.standalone().get("n") == 100)
    node.stop()
  }
}
