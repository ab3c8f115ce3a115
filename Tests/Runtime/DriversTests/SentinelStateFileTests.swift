import TernEngine
import TernFormats
import TernNode
import TernSentinel
import Testing

@testable import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// Where a sentinel's state is kept, on a disk that refuses some of it.
@Suite struct SentinelStateFileTests {
  private struct NoDirectory: Error {
    let code: Int32
  }

  /// A directory with a sentinel.conf, and the sentinel that is started with it.
  private final class Machine {
    let directory: String
    let disk = FaultyFileSystem(PosixFileSystem())
    private(set) var warnings: [String] = []
    private var core = SentinelCore(configuration: SentinelConfiguration(), seed: 1)
    private var file: SentinelStateFile?

    init(_ text: String) throws {
      var template = Array("/tmp/tern-XXXXXX".utf8CString)
      guard mkdtemp(&template) != nil else { throw NoDirectory(code: errno) }
      directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
      try disk.write(Array(text.utf8), to: configurationFile)
    }

    deinit {
      disk.plan(nil)
      for name in (try? disk.entries(of: directory)) ?? [] { try? disk.remove(directory + "/" + name) }
      try? disk.remove(directory)
    }

    var configurationFile: String { directory + "/sentinel.conf" }
    var ownFile: String { directory + "/tern-sentinel-26379.state" }
    var names: [String] { get throws { try disk.entries(of: directory) } }
    var isInOwnFile: Bool { file?.storage == .own }
    func text(_ path: String) throws -> String { String(decoding: try disk.bytes(path), as: UTF8.self) }

    /// Equivalent to `tern-server sentinel.conf --sentinel`, with the settings it read.
    @discardableResult
    func start(_ choice: SentinelStateLocation = .auto, included: String = "") throws -> SentinelConfiguration {
      var configuration = TernNode.Configuration()
      configuration.dir.path = directory
      configuration.port = 26379
      configuration.ternSentinelState = choice
      let file = SentinelStateFile(configuration, configurationFile: configurationFile, files: disk)
      let lines = try (included + text(configurationFile)).split(separator: "\n").compactMap {
        QuotedArguments.split($0.utf8)
      }
      var sentinel = try SentinelConfiguration(
        lines: lines.filter { $0.first == Array("sentinel".utf8) }.enumerated().map {
          SentinelConfigurationLine(number: $0.offset + 1, arguments: Array($0.element.dropFirst()))
        })
      try file.restore(into: &sentinel)
      core = SentinelCore(configuration: sentinel, seed: 2)
      core.start(now: 0)
      self.file = file
      return sentinel
    }

    /// The reason why it is not saved.
    @discardableResult
    func command(_ text: String) throws -> String? {
      core.command(QuotedArguments.split(text.utf8) ?? [], from: SentinelClientID(rawValue: 1), now: 0)
      return try #require(file).write(core.directives()) { warnings.append($0) }
    }

    /// The vote in an epoch, as requested by another sentinel.
    func vote(_ epoch: Int) throws {
      let candidate = String(repeating: "b", count: 40)
      let failure = try command("SENTINEL IS-MASTER-DOWN-BY-ADDR 10.0.1.0 6379 \(epoch) \(candidate)")
      #expect(failure == nil)
    }

    /// Renames of these files' new contents fail from now on.
    func refuse(_ names: String..., code: Int32 = 16) {
      disk.plan { _, operation, path in
        operation == .rename && names.contains { path.contains("/\($0).") } ? .error(code) : nil
      }
    }
  }

  private static let text = "# mine\nport 26379\nsentinel monitor mymaster 10.0.1.0 6379 2\n"

  /// EBUSY: the file is a mount point. EROFS: the disk has become read-only.
  @Test(arguments: [Int32(16), 30])
  func `if a configuration file cannot be rewritten, the state moves to a separate file, with one warning`(code: Int32)
    throws
  {
    let machine = try Machine(Self.text)
    try machine.start()
    machine.refuse("sentinel.conf", code: code)
    #expect(try machine.command("SENTINEL SET mymaster quorum 3") == nil)
    #expect(machine.warnings.count == 1)
    #expect(machine.warnings.first?.contains(machine.ownFile) == true)
    #expect(machine.isInOwnFile)
    #expect(try machine.text(machine.configurationFile) == Self.text)
    #expect(try machine.text(machine.ownFile).contains("\nsentinel monitor mymaster 10.0.1.0 6379 3\n"))
    // It stays there, although the other would take it again.
    machine.disk.plan(nil)
    #expect(try machine.command("SENTINEL SET mymaster quorum 4") == nil)
    #expect(machine.warnings.count == 1)
    #expect(try machine.text(machine.configurationFile) == Self.text)
    #expect(try machine.names == ["sentinel.conf", "tern-sentinel-26379.state"])
    #expect(try machine.start().masters.map(\.settings.quorum) == [4])
  }

  @Test func `a master that stands in an included file stays the user's`() throws {
    let machine = try Machine("port 26379\ninclude group.conf\n")
    func group(_ period: Int) -> String {
      "sentinel monitor mymaster 10.0.1.0 6379 2\nsentinel down-after-milliseconds mymaster \(period)\n"
    }
    try machine.start(included: group(4000))
    #expect(try machine.command("SENTINEL SET mymaster quorum 3") == nil)
    #expect(machine.isInOwnFile)
    let restored = try machine.start(included: group(5000))
    #expect(restored.masters.map(\.settings.quorum) == [3])
    #expect(restored.masters.map(\.settings.downAfter) == [5000])
    // With the state in the configuration file, the master is listed twice, and a start must accept that.
    try machine.start(.file, included: group(5000))
    #expect(try machine.command("SENTINEL SET mymaster quorum 4") == nil)
    #expect(try machine.start(.file, included: group(5000)).masters.map(\.settings.quorum) == [4])
  }

  @Test func `with the place set to the configuration file, no other file is used`() throws {
    let machine = try Machine(Self.text)
    try machine.start(.file)
    machine.refuse("sentinel.conf")
    #expect(try machine.command("SENTINEL SET mymaster quorum 3") != nil)
    #expect(!machine.isInOwnFile)
    #expect(try machine.names == ["sentinel.conf"])
  }

  @Test func `where neither file can be written nothing is saved, and the configuration file is tried again`() throws {
    let machine = try Machine(Self.text)
    try machine.start()
    machine.refuse("sentinel.conf", "tern-sentinel-26379.state")
    let reason = try #require(try machine.command("SENTINEL SET mymaster quorum 3"))
    #expect(reason.contains("sentinel.conf"))
    #expect(reason.contains("tern-sentinel-26379.state"))
    #expect(machine.warnings.isEmpty)
    machine.disk.plan(nil)
    #expect(try machine.command("SENTINEL SET mymaster quorum 4") == nil)
    #expect(!machine.isInOwnFile)
    #expect(try machine.names == ["sentinel.conf"])
    #expect(try machine.text(machine.configurationFile).contains("\nsentinel monitor mymaster 10.0.1.0 6379 4\n"))
  }

  @Test func `settings from before and after the move of the state apply`() throws {
    let machine = try Machine(Self.text)
    try machine.start()
    #expect(try machine.command("SENTINEL SET mymaster quorum 3 parallel-syncs 3") == nil)
    machine.refuse("sentinel.conf")
    #expect(try machine.command("SENTINEL SET mymaster quorum 4") == nil)
    let restored = try machine.start()
    #expect(restored.masters.map(\.settings.quorum) == [4])
    #expect(restored.masters.map(\.settings.parallelSyncs) == [3])
  }

  @Test func `a vote is remembered wherever the state is kept next`() throws {
    let machine = try Machine(Self.text)
    let id = try machine.start(.file).myID
    #expect(id == nil)
    try machine.vote(7)
    let first = try machine.start(.own)
    #expect(first.masters.map(\.leaderEpoch) == [7])
    try machine.vote(9)
    let second = try machine.start(.file)
    #expect(second.masters.map(\.leaderEpoch) == [9])
    #expect(second.currentEpoch == 9)
    #expect(second.myID == first.myID)
    #expect(second.myID != nil)
    try machine.vote(11)
    // The configuration file has everything now.
    #expect(try machine.names == ["sentinel.conf"])
    let third = try machine.start(.own)
    #expect(third.masters.map(\.leaderEpoch) == [11])
    #expect(third.myID == first.myID)
  }

  @Test func `an outdated state that cannot be removed is reported once, and causes no failure`() throws {
    let machine = try Machine(Self.text)
    try machine.start(.own)
    try machine.vote(7)
    try machine.start(.file)
    let own = machine.ownFile
    machine.disk.plan { _, operation, path in operation == .remove && path == own ? .error(30) : nil }
    try machine.vote(8)
    try machine.vote(9)
    #expect(machine.warnings.count == 1)
    #expect(try machine.start(.file).masters.map(\.leaderEpoch) == [9])
  }

  @Test func `an unreadable state refuses the start`() throws {
    let machine = try Machine(Self.text)
    try machine.start(.own)
    try machine.vote(7)
    let own = machine.ownFile
    machine.disk.plan { _, operation, path in operation == .open && path == own ? .error(5) : nil }
    #expect(throws: StartError.self) { try machine.start(.file) }
  }

  @Test func `only the owner may read a state file, as it has passwords`() throws {
    let machine = try Machine(Self.text)
    try machine.start(.own)
    try machine.disk.write([], to: machine.ownFile)
    #expect(try machine.command("SENTINEL SET mymaster auth-pass secret") == nil)
    var information = stat()
    let result = stat(machine.ownFile, &information)
    try #require(result == 0)
    #expect(information.st_mode & 0o777 == 0o600)
  }
}
