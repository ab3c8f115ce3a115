import Foundation
import SampleSupport
import TestSupport

/// A `tern-member` (see Tests/Processes/Member): a node whose own tasks write and read through the Swift API, and
/// report the outcomes.
final class MemberProcess {
  let name: String
  let port: Int
  private(set) var ledger = MemberLedger()
  private let directory: TemporaryDirectory
  private var child: ChildProcess?
  /// Closed, it ends the member.
  private var orders: FileHandle?
  private var starts = 0
  private var heardBytes: UInt64 = 0

  init(name: String, port: Int, configuration: [String]) throws {
    self.name = name
    self.port = port
    directory = try TemporaryDirectory()
    let lines = ["port \(port)", "bind 127.0.0.1", "dir \"\(directory.path)\""] + configuration
    try lines.joined(separator: "\n").appending("\n").write(
      toFile: directory.file("member.conf"), atomically: true, encoding: .utf8)
  }

  /// May be called again after `kill`; the files are kept.
  func start() throws {
    if starts > 0 { try listen() }
    ledger.forgetPending()
    starts += 1
    let pipe = directory.file("orders-\(starts)")
    guard mkfifo(pipe, 0o600) == 0 else { throw TestFailure("\(pipe): \(String(cString: strerror(errno)))") }
    // With both ends open here, neither side waits for the other to open its own.
    let descriptor = open(pipe, O_RDWR | O_CLOEXEC)
    guard descriptor >= 0 else { throw TestFailure("\(pipe): \(String(cString: strerror(errno)))") }
    orders = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    // The shell opens the pipe, and becomes the member: the pid is the member's.
    child = try ChildProcess(
      executable: "/bin/sh",
      arguments: [
        "-c", #"exec "$0" "$1" "$2" <"$3""#, try BuildProducts.path("tern-member"), directory.file("member.conf"), name,
        pipe,
      ], log: directory.file("log"))
  }

  func order(_ line: String) throws { try orders?.write(contentsOf: Data((line + "\n").utf8)) }

  var isRunning: Bool { child?.isRunning ?? false }
  func signal(_ number: Int32) {
    child?.signal(number)
    if number == SIGSTOP { child?.waitUntilStopped() }
  }

  /// `kill -9`; returns when it is dead.
  func kill() async throws {
    child?.signal(SIGKILL)
    _ = try await child?.waitForExit()
  }

  /// Reads new output of the member.
  func listen() throws {
    let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: directory.file("log")))
    defer { try? file.close() }
    try file.seek(toOffset: heardBytes)
    let told = try file.readToEnd() ?? Data()
    guard let end = told.lastIndex(of: UInt8(ascii: "\n")) else { return }
    let whole = told[...end]
    heardBytes += UInt64(whole.count)
    for line in String(decoding: whole, as: UTF8.self).split(separator: "\n") { ledger.hear(line) }
  }

  /// The lines that are not operations: its log.
  var log: String {
    let text = (try? String(contentsOfFile: directory.file("log"), encoding: .utf8)) ?? ""
    let lines = text.split(separator: "\n").filter {
      !$0.hasPrefix("begin ") && !$0.hasPrefix("end ") && !$0.hasPrefix("error ")
    }
    return "\(name):\n\(lines.suffix(40).joined(separator: "\n"))\n"
  }
}

/// The outcomes of a member's operations.
struct MemberLedger {
  struct Operation {
    var client: String
    var verb: String
    var value: String
  }

  /// Started, but not answered.
  private(set) var pending: [Int: Operation] = [:]
  /// The members that the operations were to add to the set, by the outcome that the caller saw.
  private(set) var acknowledged: Set<String> = []
  private(set) var refused: Set<String> = []
  private(set) var unknown: Set<String> = []
  /// Operations of any kind that succeeded, by client.
  private(set) var successes: [String: Int] = [:]
  /// The codes of the errors, by client.
  private(set) var codes: [String: Set<String>] = [:]
  private(set) var complaints: [String] = []
  private(set) var isPaused = false

  /// A new process numbers its operations from the beginning.
  mutating func forgetPending() {
    pending = [:]
    isPaused = false
  }

  mutating func hear(_ line: Substring) {
    let words = line.split(separator: " ").map(String.init)
    switch words.first {
    case "begin" where words.count == 7:
      guard let id = Int(words[1]) else { return }
      pending[id] = Operation(client: words[2], verb: words[4], value: words[5])
    case "end" where words.count == 5:
      guard let id = Int(words[1]), let operation = pending.removeValue(forKey: id) else { return }
      if words[2] == "ok" { successes[operation.client, default: 0] += 1 }
      guard operation.verb == "SADD" else { return }
      switch words[2] {
      case "ok": acknowledged.insert(operation.value)
      case "refused": refused.insert(operation.value)
      default: unknown.insert(operation.value)
      }
    case "error" where words.count > 2: codes[words[1], default: []].insert(words[2].replacing(":", with: ""))
    case "paused": isPaused = true
    case "applied", "unknown": complaints.append(String(line))
    default: break
    }
  }
}
