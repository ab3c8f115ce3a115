import Foundation
import TestSupport
import Testing

@testable import TernEngine

/// An engine and a real redis-server that get the same commands, and the comparisons between them. The first difference
/// is thrown.
final class EngineAndRedis {
  typealias Command = [[UInt8]]

  let ours: TestEngine
  let server: RedisServer
  let redis: TestClient
  private let seed: UInt64
  private let listener: TestClient
  private let ourListener: Session
  private var history: [Command] = []

  /// Both publish all keyspace events. Odd seeds speak RESP2, even ones RESP3.
  ///
  /// - Parameters:
  ///   - options: settings of redis-server
  ///   - limits: the same settings for the engine
  init(seed: UInt64, options: [String] = [], limits: EncodingLimits = EncodingLimits()) throws {
    self.seed = seed
    server = try RedisServer(options)
    (redis, listener) = (try server.connect(), try server.connect())
    try redis.expectOK("DEBUG", "SET-ACTIVE-EXPIRE", "0")
    try redis.expectOK("CONFIG", "SET", "notify-keyspace-events", "AKEnm")
    if seed.isMultiple(of: 2) { try redis.command("HELLO", "3") }
    try listener.command("PSUBSCRIBE", "__key*__:*")
    try redis.expectOK("CONFIG", "RESETSTAT")

    ours = TestEngine(seed: seed)
    ours.session.reply.isRESP3 = seed.isMultiple(of: 2)
    ours.engine.settings.encodingLimits = limits
    var notifications = KeyspaceNotifications()
    (notifications.keyspace, notifications.keyevent) = (true, true)
    for kind in [KeyEventKind.generic, .string, .list, .set, .sortedSet, .hash, .stream, .expired, .miss, .new] {
      notifications.insert(kind)
    }
    ours.engine.settings.notifications = notifications
    ourListener = ours.open()
    _ = ours.engine.pubsub.subscribe(ourListener, .pattern, Array("__key*__:*".utf8))
  }

  static func line(_ command: Command) -> String {
    String(command.map { QuotedArguments.quote($0.prefix(80)) }.joined(separator: " ").prefix(300))
  }

  private func difference(_ what: String, _ theirs: String, _ mine: String) -> TestFailure {
    let commands: String = history.suffix(60).map(Self.line).joined(separator: "\n")
    return TestFailure(
      "seed \(seed), \(what)\nredis-server: \(theirs)\nours:         \(mine)\nthe last commands:\n\(commands)")
  }

  /// Runs commands on both, and compares the replies.
  ///
  /// - Parameters:
  ///   - refusal: redis-server does not get a command if the engine's reply begins with this
  ///   - agree: is asked about every pair of replies
  func run(
    _ commands: [Command], skipping refusal: [UInt8]? = nil,
    agree: (_ command: Command, _ theirs: [UInt8], _ ours: [UInt8]) -> Bool = { $1 == $2 }
  ) throws {
    ours.now = Int64(Date().timeIntervalSince1970 * 1000)
    let replies: [[UInt8]] = Frame.split(ours.feed(commands.flatMap { RESPCommand.encode($0) }))
    try #require(replies.count == commands.count, "seed \(seed)")
    let steps: [(command: Command, reply: [UInt8])] = zip(commands, replies).filter {
      refusal.map($1.starts(with:)) != true
    }
    redis.write(steps.flatMap { RESPCommand.encode($0.command) })
    for (command, mine) in steps {
      let theirs: [UInt8] = try redis.reply()
      history.append(command)
      guard agree(command, theirs, mine) else {
        throw difference(
          "the reply to \(Self.line(command))", printable(theirs.prefix(2000)), printable(mine.prefix(2000)))
      }
    }
  }

  /// Compares the keyspace events since the last call.
  func compareEvents(inOrder: Bool = true) throws {
    try listener.send("PING", "<end>")
    var (theirs, mine): ([[UInt8]], [[UInt8]]) = ([], Frame.split(ours.takeReplies(of: ourListener)))
    while case let event = try listener.reply(), event.suffix(7) != Array("<end>\r\n".utf8)[...] {
      theirs.append(event)
    }
    if !inOrder {
      theirs.sort { $0.lexicographicallyPrecedes($1) }
      mine.sort { $0.lexicographicallyPrecedes($1) }
    }
    guard theirs != mine else { return }
    let i: Int = zip(theirs, mine).prefix { $0 == $1 }.count
    func near(_ events: [[UInt8]]) -> String { "\(events.dropFirst(max(0, i - 2)).prefix(5).map { printable($0) })" }
    throw difference("event \(i) of \(theirs.count) and \(mine.count)", near(theirs), near(mine))
  }

  func compareDigests() throws {
    let theirs: String = try redis.command("DEBUG", "DIGEST").text ?? ""
    let mine: String = ours.engine.datasetDigest().map { String(format: "%02x", $0) }.joined()
    guard theirs == mine else { throw difference("the digest", theirs, mine) }
  }

  /// - Parameter extraChanges: those that only redis-server counts
  func compareChanges(extraChanges: Int64 = 0) throws {
    #expect(try redis.info().integer("rdb_changes_since_last_save") == ours.engine.dirty + extraChanges, "seed \(seed)")
  }

  func compareHitsAndMisses() throws {
    let info: InfoText = try redis.info()
    #expect(info.integer("keyspace_hits") == ours.engine.keyspaceHits, "seed \(seed)")
    #expect(info.integer("keyspace_misses") == ours.engine.keyspaceMisses, "seed \(seed)")
  }

  /// An empty engine that has applied the log. It must have the same data.
  func replayed(limits: EncodingLimits? = nil) -> TestEngine {
    let copy = TestEngine(seed: seed + 1000, logging: false)
    copy.now = ours.now
    copy.session.gates.insert(.loader)
    copy.engine.settings.encodingLimits = limits ?? ours.engine.settings.encodingLimits
    let replies: [[UInt8]] = Frame.split(copy.feed(ours.engine.log.bytes(from: 0) ?? []))
    #expect(!replies.contains { $0.first == UInt8(ascii: "-") }, "seed \(seed): an effect failed")
    return copy
  }

  func compareWithReplay() {
    #expect(
      replayed().engine.datasetDigest() == ours.engine.datasetDigest(), "seed \(seed): the effects make other data")
  }

  /// Both replies as values; nil if one is an error, since errors must be equal to the byte.
  static func values(_ theirs: [UInt8], _ ours: [UInt8]) -> (RESPValue, RESPValue)? {
    guard let a = try? RESPValue(frame: theirs), let b = try? RESPValue(frame: ours), !a.isError, !b.isError else {
      return nil
    }
    return (a, b)
  }
}
