import TernEngine
import TernNode
import TestSupport
import Testing

/// CONFIG REWRITE with `include`: the next start has what was saved.
@Suite struct IncludedFileTests {
  private let folder: TemporaryDirectory
  private let file: ConfigurationFile
  private let environment: ConfigurationEnvironment

  init() throws {
    folder = try TemporaryDirectory()
    environment = .onDisk(folder.path)
    file = ConfigurationFile(environment: environment, commands: NodeCommands.all, isSentinel: false)
  }

  /// Starts a node, sends it commands, rewrites its file twice, and returns the configuration of the next start.
  private func nextStart(_ main: String, included: String, _ commands: [[String]]) throws -> Configuration {
    try folder.write(Array(included.utf8), to: "more.conf")
    let first: Configuration = try Configuration.parse(main.utf8, environment: environment)
    let host: FailoverTests.Host = FailoverTests.Host { $0 = first }
    let session: Session = host.connect()
    for words in commands {
      RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes {
        _ = host.core.receive(session, $0, now: host.now)
      }
    }
    #expect(!session.reply.bytes.contains(UInt8(ascii: "-")))
    let text: [UInt8] = try file.text(of: host.core.rewritableConfiguration, old: Array(main.utf8))
    #expect(
      try file.text(of: host.core.rewritableConfiguration, old: text).split(separator: 10).count
        == text.split(separator: 10).count)
    let next: Configuration = try Configuration.parse(text, environment: environment)
    #expect(file.access(of: next).allLines.starts(with: host.core.engine.access.allLines))
    return next
  }

  @Test(arguments: ["", "include more.conf\n"]) func `an omitted maxmemory stays omitted, and a stated 0 stays stated`(
    main: String
  ) throws {
    #expect(try nextStart(main, included: "", []).maxmemory == nil)
    #expect(try nextStart(main + "maxmemory 0\n", included: "", []).maxmemory == 0)
    #expect(try nextStart(main, included: "", [["CONFIG", "SET", "maxmemory", "0"]]).maxmemory == 0)
  }

  @Test func `an included user is not repeated`() throws {
    #expect(try nextStart("include more.conf\n", included: "user app on >p ~* +@all\n", []).users.count == 1)
  }

  @Test func `a changed user stays changed, and a removed one cannot log in`() throws {
    let next: Configuration = try nextStart(
      "include more.conf\n", included: "user app on >old ~* +@all\nuser leaver on >old +@all\n",
      [["ACL", "SETUSER", "app", "resetpass", ">new"], ["ACL", "DELUSER", "leaver"]])
    #expect(next.users.contains([Array("leaver".utf8), Array("off".utf8)]))
  }

  @Test(arguments: ["requirepass old\ninclude more.conf\n", "include more.conf\n"])
  func `an included file does not take a changed setting back`(main: String) throws {
    let next: Configuration = try nextStart(
      main, included: "requirepass old\nmaxmemory 1gb\n",
      [["AUTH", "old"], ["CONFIG", "SET", "requirepass", "new", "maxmemory", "0"]])
    #expect(next.texts("requirepass", "maxmemory") == ["requirepass": "new", "maxmemory": "0"])
  }

  @Test func `a rewrite fails if the next start would`() throws {
    let error: ConfigurationReason? = #expect(throws: ConfigurationReason.self) {
      try file.text(of: Configuration(), old: Array("include gone.conf\n".utf8))
    }
    #expect(error?.description.contains("gone.conf") == true)
  }

  @Test func `files that newer servers have rewritten are accepted`() throws {
    let text: String =
      """
      user default on nopass ~* &* alldbs +@all\narray-slice-size 4096\nstream-idmp-maxsize 7\n\
      slowlog-entry-max-argc 32\ncluster-slot-migration-max-archived-tasks 32\n
      """
    #expect(try Configuration.parse(text.utf8, environment: environment).unkeptPromise == nil)
  }
}
