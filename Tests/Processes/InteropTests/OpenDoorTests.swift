import Foundation
import SampleSupport
import TestSupport
import Testing

/// What a neighbour on the network, or another user of the machine, can do to servers with default settings.
@Suite(.long, .enabled(if: NetworkPair.obstacle == nil, "\(NetworkPair.obstacle ?? "")"))
final class OpenDoorTests {
  private let network: NetworkPair
  private let directory: TemporaryDirectory
  private let (here, there) = NetworkPair.addresses
  private var children: [ChildProcess] = []

  init() throws {
    network = try NetworkPair()
    directory = try TemporaryDirectory()
  }

  deinit { for child in children { child.signal(9) } }

  /// Starts tern-server in a folder of its own, with a umask that protects nothing.
  @discardableResult
  private func start(_ name: String, in namespace: String, _ arguments: String) throws -> ChildProcess {
    let folder = directory.file(name)
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let line = "PATH=$PATH:/usr/sbin:/sbin; cd \"$1\"; umask 0; exec ip netns exec \(namespace) \"$0\" \(arguments)"
    let child = try ChildProcess(
      executable: "/bin/sh", arguments: ["-c", line, try ServerProgram.tern.path(), folder], log: folder + ".log")
    children.append(child)
    return child
  }

  private func startSentinel(_ name: String, in namespace: String, port: Int, _ lines: String = "") throws {
    let text = """
      port \(port)
      sentinel monitor shop \(here) 6379 2
      sentinel auth-pass shop canary
      sentinel down-after-milliseconds shop 1000
      \(lines)
      """
    try text.write(toFile: directory.file(name + ".conf"), atomically: true, encoding: .utf8)
    try start(name, in: namespace, "../\(name).conf --sentinel")
  }

  private func run(_ command: String, in namespace: String) throws -> String {
    let output = directory.file("output")
    NetworkPair.run("ip netns exec \(namespace) timeout 10 \(command) > \(output) 2>&1")
    return try String(contentsOfFile: output, encoding: .utf8)
  }

  /// Asks a server on the first machine. By default, the client is on the second.
  private func ask(_ words: String, port: Int = 6379, isLocal: Bool = false) throws -> String {
    let command = "\(try RedisProgram.commandLine.path()) -h \(isLocal ? "127.0.0.1" : here) -p \(port) \(words)"
    return try run(command, in: isLocal ? network.left : network.right)
  }

  private func waitFor(_ text: String, in reply: () throws -> String) async throws {
    _ = try await waitUntil(text, within: .seconds(90)) { () -> Attempt<Bool> in
      let reply = try reply()
      return reply.contains(text) ? .done(true) : .missing(reply)
    }
  }

  /// The listeners and the files are found by looking, so that a new kind is covered as soon as it exists.
  @Test(arguments: ["", "--requirepass canary"])
  func `no listener serves a neighbour, and no file is another user's to read`(password: String) async throws {
    let options = """
      --tern-join 127.0.0.1 --tern-size 1 --tern-cluster shop --console 8080 --unixsocket tern.sock \
      --tern-backup-dir backup --logfile tern.log --pidfile tern.pid
      """
    let server = try start("node", in: network.left, "\(options) \(password)")
    try startSentinel("sentinel", in: network.left, port: 26380, "tern-sentinel-state own")
    let login = password.isEmpty ? "" : "-a canary"
    try await waitFor("OK") { try ask("\(login) SET order paid", isLocal: true) }
    try await waitFor("OK") { try ask("\(login) SAVE", isLocal: true) }
    try await waitFor("OK") { try ask("SENTINEL FLUSHCONFIG", port: 26380, isLocal: true) }
    try await waitFor("\n") { try run("ls \(directory.file("node/backup"))/ -1", in: network.left) }

    let listeners = try run("ss -H -l -t -n -4", in: network.left).matches(of: /(\d+\.\d+\.\d+\.\d+):(\d+)/)
    #expect(listeners.count >= 4)
    for listener in listeners {
      let port = try #require(Int(listener.2))
      guard listener.1 != "127.0.0.1" else {
        // A proxy on the machine lets neighbours reach such a port.
        let request = "printf 'GET /metrics HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3; head -n 1 <&3"
        let reply = try run("bash -c \"exec 3<>/dev/tcp/127.0.0.1/\(port); \(request)\"", in: network.left)
        #expect(reply.contains(" 401 "), "port \(port)")
        continue
      }
      for command in ["GET order", "SENTINEL REMOVE shop", "ACL SETUSER eve on nopass", "CLIENT LIST", "SHUTDOWN"] {
        let reply = try ask(command, port: port)
        #expect(reply.contains(/NOAUTH|DENIED|unknown command/), "port \(port), \(command): \(reply)")
      }
    }

    for folder in ["node", "sentinel"] {
      let open = try run("find \(directory.file(folder)) -mindepth 1 -perm /077 ! -name tern.pid", in: network.left)
      #expect(open == "")
    }
    #expect(try !run("cat /proc/\(server.pid)/cmdline", in: network.left).contains("canary"))
  }

  @Test func `stated permissions apply to the data, the backup and the log`() async throws {
    try start("node", in: network.left, "--tern-file-permissions 640 --tern-backup-dir backup --logfile tern.log")
    try await waitFor("OK") { try ask("SAVE", isLocal: true) }
    let others = "find \(directory.file("node")) -mindepth 1 ! -perm 640 ! -perm 750 ! -name '*.lock'"
    #expect(try run(others, in: network.left) == "")
  }

  @Test func `sentinels on two machines guard a group by its password, which a neighbour needs to change it`()
    async throws
  {
    let passwords = "--requirepass canary --masterauth canary"
    let primary = try start("primary", in: network.left, passwords)
    try start("replica", in: network.right, "\(passwords) --replicaof \(here) 6379")
    try startSentinel("first", in: network.left, port: 26379, "sentinel monitor other \(here) 1 2")
    try startSentinel("second", in: network.right, port: 26379)
    try startSentinel("third", in: network.right, port: 26380)
    // Its first epoch needs a sentinel on the other machine to store a record.
    try await waitFor("tern_state:leader") { try ask("-a canary INFO") }
    #expect(try ask("SENTINEL GET-MASTER-ADDR-BY-NAME shop", port: 26379).contains(here))
    for command in ["FAILOVER shop", "REMOVE shop", "RESET shop", "SET shop quorum 9", "TERN-RECORD shop 9 a RECALL"] {
      #expect(try ask("SENTINEL \(command)", port: 26379).contains("NOAUTH"), "\(command)")
      #expect(try ask("-a wrong SENTINEL \(command)", port: 26379).contains("NOAUTH"), "\(command)")
    }
    for command in ["SENTINEL REMOVE other", "SENTINEL RESET '*'", "SENTINEL CONFIG GET '*'", "SHUTDOWN"] {
      #expect(try ask("-a canary \(command)", port: 26379).contains("NOAUTH"), "\(command)")
    }
    let hello = "\(there),9,\(String(repeating: "e", count: 40)),99,shop,\(there),9,99"
    _ = try ask("PUBLISH __sentinel__:hello \(hello)", port: 26379)
    #expect(try !ask("SENTINEL SENTINELS shop", port: 26379).contains("eeee"))
    _ = try ask("ACL SETUSER reader on '>other' +@connection", port: 26379, isLocal: true)
    let commands = directory.file("commands")
    try "AUTH reader other\nAUTH default any\nSENTINEL REMOVE shop\n".write(
      toFile: commands, atomically: true, encoding: .utf8)
    #expect(try ask("< \(commands)", port: 26379).contains("NOAUTH From another machine"))
    #expect(try ask("-3 -a canary SENTINEL SET shop parallel-syncs 2", port: 26379).contains("OK"))

    #expect(try ask("SENTINEL REMOVE other", port: 26379, isLocal: true).contains("OK"))
    try await waitFor("SAFE") { try ask("TERN DOCTOR", port: 26379).replacing("UNSAFE", with: "") }
    primary.signal(9)
    try await waitFor(there) { try ask("SENTINEL GET-MASTER-ADDR-BY-NAME shop", port: 26379) }
    // The rewritten file must not open the door at the next start.
    #expect(try !String(contentsOfFile: directory.file("first.conf"), encoding: .utf8).contains("protected-mode"))
  }

  @Test func `a stated protected-mode no keeps Redis's open sentinel`() async throws {
    try startSentinel("sentinel", in: network.left, port: 26379, "protected-mode no")
    try await waitFor("OK") { try ask("SENTINEL REMOVE shop", port: 26379) }
  }
}
