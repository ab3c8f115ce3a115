import Foundation
import SampleSupport
import Synchronization
import TestSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A browser without a window, which a test controls by the DevTools protocol: JSON messages that end with a zero byte,
/// through two named pipes.
final class Browser: Sendable {
  /// Chromium or Chrome; nil if neither is installed.
  static let program: String? = {
    let folders = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
    let names = ["chromium-headless-shell", "chromium", "google-chrome"]
    return names.lazy.flatMap { name in folders.map { "\($0)/\(name)" } }.first {
      FileManager.default.isExecutableFile(atPath: $0)
    }
  }()

  private struct Message: Decodable {
    struct Value: Decodable { var value: String? }
    struct Exception: Decodable { var description: String? }
    struct ExceptionDetails: Decodable {
      var text: String?
      var exception: Exception?
      var description: String { exception?.description ?? text ?? "an exception" }
    }
    struct Target: Decodable { var targetId, type: String }
    struct Result: Decodable {
      var result: Value?
      var exceptionDetails: ExceptionDetails?
      var targetInfos: [Target]?
      var sessionId: String?
    }
    struct Entry: Decodable { var source, level, text: String }
    struct Parameters: Decodable {
      var exceptionDetails: ExceptionDetails?
      var entry: Entry?
    }
    struct Failure: Decodable { var message: String }
    var id: Int?
    var result: Result?
    var error: Failure?
    var params: Parameters?
  }

  private struct State {
    var lastID = 0
    var waiting: [Int: CheckedContinuation<Message, any Error>] = [:]
    var session: String?
    var complaints: [String] = []
    var hasEnded = false
  }

  private let directory: TemporaryDirectory
  private let process: ChildProcess
  private let requests: FileHandle
  private let state = Mutex(State())

  /// - Parameter size: of the window, in pixels
  init(_ size: (width: Int, height: Int) = (1400, 900)) async throws {
    guard let program = Self.program else { throw TestFailure("no browser is installed") }
    directory = try TemporaryDirectory()
    let (input, output) = (directory.file("input"), directory.file("output"))
    guard mkfifo(input, 0o600) == 0, mkfifo(output, 0o600) == 0 else {
      throw TestFailure("no pipes: \(String(cString: strerror(errno)))")
    }
    // Open for both directions, so that neither side waits for the other.
    guard let requests = FileHandle(forUpdatingAtPath: input), let replies = FileHandle(forUpdatingAtPath: output)
    else {
      throw TestFailure("the pipes in \(directory.path) cannot be opened")
    }
    self.requests = requests
    let options = [
      "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run",
      "--remote-debugging-pipe",
      "--user-data-dir=\(directory.file("profile"))", "--window-size=\(size.width),\(size.height)", "about:blank",
    ]
    process = try ChildProcess(
      executable: "/bin/sh",
      arguments: ["-c", "exec \"$@\" 3<\"$0/input\" 4>\"$0/output\"", directory.path, program] + options,
      log: directory.file("log"))
    let process = self.process
    Task { [weak self] in
      _ = try? await process.waitForExit()
      self?.end()
    }
    Thread.detachNewThread { [weak self] in
      var received = Data()
      // Its own end of the pipe stays open, so `end` writes a last byte.
      while true {
        received.append(replies.availableData)
        while let end = received.firstIndex(of: 0) {
          guard let self, !self.state.withLock({ $0.hasEnded }) else { return }
          self.take(received[received.startIndex..<end])
          received = received[(end + 1)...]
        }
      }
    }
    let targets = try await send("Target.getTargets").targetInfos ?? []
    guard let page = targets.first(where: { $0.type == "page" }) else { throw TestFailure("the browser has no page") }
    let session = try await send("Target.attachToTarget", ["targetId": page.targetId, "flatten": true]).sessionId
    state.withLock { $0.session = session }
    for domain in ["Page", "Runtime", "Log"] { _ = try await send("\(domain).enable") }
  }

  deinit { end() }

  /// Exceptions in the page, and violations of its security policy. Failed requests are left out.
  var complaints: [String] { state.withLock { $0.complaints } }

  private func end() {
    let waiting = state.withLock { state in
      defer { (state.waiting, state.hasEnded) = ([:], true) }
      return state.waiting
    }
    for continuation in waiting.values { continuation.resume(throwing: TestFailure("the browser has ended")) }
    process.signal(SIGKILL)
    try? FileHandle(forUpdatingAtPath: directory.file("output"))?.write(contentsOf: [0])
  }

  private func take(_ bytes: Data) {
    guard let message = try? JSONDecoder().decode(Message.self, from: bytes) else { return }
    state.withLock { state in
      if let id = message.id { state.waiting.removeValue(forKey: id)?.resume(returning: message) }
      guard message.id == nil else { return }
      if let exception = message.params?.exceptionDetails { state.complaints.append(exception.description) }
      if let entry = message.params?.entry, entry.level == "error", entry.source != "network" {
        state.complaints.append(entry.text)
      }
    }
  }

  @discardableResult
  private func send(_ method: String, _ parameters: [String: any Sendable] = [:]) async throws -> Message.Result {
    let message = try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Message, any Error>) in
      do {
        let request = try state.withLock { state in
          guard !state.hasEnded else { throw TestFailure("the browser has ended") }
          state.lastID += 1
          var request: [String: Any] = ["id": state.lastID, "method": method, "params": parameters]
          if let session = state.session { request["sessionId"] = session }
          let bytes = try JSONSerialization.data(withJSONObject: request)
          state.waiting[state.lastID] = continuation
          return bytes
        }
        requests.write(request + [0])
      } catch {
        continuation.resume(throwing: error)
      }
    }
    if let error = message.error { throw TestFailure("\(method): \(error.message)") }
    return message.result ?? Message.Result()
  }

  // MARK: the page

  func open(_ address: String) async throws { try await send("Page.navigate", ["url": address]) }

  /// The value of an expression as text. A promise is waited for.
  @discardableResult
  func run(_ expression: String) async throws -> String {
    let reply = try await send(
      "Runtime.evaluate",
      ["expression": "(async () => String(await (\(expression))))()", "returnByValue": true, "awaitPromise": true])
    if let exception = reply.exceptionDetails { throw TestFailure("\(expression): \(exception.description)") }
    return reply.result?.value ?? ""
  }

  /// Waits until an element has the text.
  func shows(_ text: String, in selector: String, within limit: Duration = .seconds(60)) async throws {
    let found = "[...document.querySelectorAll(\(Self.quote(selector)))].map((element) => element.textContent)"
    try await waits(
      "'\(text)' in '\(selector)'", for: "\(found).some((text) => text.includes(\(Self.quote(text))))", instead: found,
      limit)
  }

  /// Waits until an element exists, and clicks on it.
  func click(_ selector: String) async throws {
    let element = "document.querySelector(\(Self.quote(selector)))"
    try await waits("'\(selector)'", for: "\(element) !== null", instead: "document.body.innerText", .seconds(60))
    try await run("\(element).click()")
  }

  private func waits(_ what: String, for condition: String, instead: String, _ limit: Duration) async throws {
    _ = try await waitUntil(what, within: limit, every: .milliseconds(50)) { () -> Attempt<Bool> in
      do {
        return try await run(condition) == "true" ? .done(true) : .missing(try await run(instead))
      } catch let failure as TestFailure {
        // The page was just replaced by another one.
        return .missing(failure.description)
      }
    }
  }

  /// As a string of JavaScript.
  static func quote(_ text: String) -> String {
    (try? JSONEncoder().encode(text)).map { String(decoding: $0, as: UTF8.self) } ?? "null"
  }
}
