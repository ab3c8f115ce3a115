internal import TernEngine

/// Sends random pipelines on one connection. Its keys are its own, and each write stores the number of its request. So
/// the final data show which writes were applied and in which order, whatever their replies said. `JournalCheck`
/// compares the two.
final class JournalWriter {
  static let databases: Range<Int> = 0..<2
  private static let outstandingMax: Int = 16

  let conversation: Conversation
  private unowned let world: World
  private let untidiness: Untidiness
  private let endsAt: Int64
  private var sendsAt: Int64 = .min
  /// The pipeline that is being composed.
  private var batch: [Request] = []

  init(_ world: World, _ conversation: Conversation, _ untidiness: Untidiness) {
    (self.world, self.conversation, self.untidiness) = (world, conversation, untidiness)
    endsAt = world.now + Int64.random(in: 500...9_000, using: &world.random)
  }

  var journal: String { "journal:\(conversation.number)" }

  func step(isStopping: Bool) {
    guard conversation.state == .open, world.now >= sendsAt else { return }
    sendsAt = world.now + Int64(draw(1...300))
    guard world.now < endsAt, !isStopping else {
      // Some clients leave without waiting for their replies.
      if conversation.isIdle || conversation.number.isMultiple(of: 5) { conversation.close() }
      return
    }
    let pipelines: Bool = untidiness.contains(.pipelines)
    guard conversation.isIdle || pipelines && conversation.outstanding < Self.outstandingMax && world.draws(0.3) else {
      return
    }
    for _ in 0..<(pipelines ? draw(1...draw(1...10)) : 1) { addUnit() }
    conversation.send(batch)
    batch = []
  }

  private func draw(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &world.random) }

  private func addUnit() {
    switch draw(0...19) {
    case 0...1 where untidiness.contains(.transactions):
      if world.draws(0.2) { batch.append(Request(["WATCH", journal], .ok, .watch)) }
      batch.append(Request(["MULTI"], .ok, .multi))
      for _ in 0..<draw(1...3) { batch.append(command()) }
      batch.append(Request(["EXEC"], .results, .exec))
    case 2 where untidiness.contains(.blocking): batch.append(Request(["BLPOP", "nothing", "0.01"], .null, .pause))
    default: batch.append(command())
    }
  }

  /// A command that may also be part of a transaction.
  private func command() -> Request {
    let number: Int = conversation.exchanges.count + batch.count
    let value: String = "\(number)" + String(repeating: ".", count: draw(0...(world.draws(0.03) ? 1_000 : 12)))
    switch draw(0...15) {
    case 0 where untidiness.contains(.databases):
      let database: Int = Int.random(in: Self.databases, using: &world.random)
      return Request(["SELECT", "\(database)"], .ok, .select(database))
    case 1:
      var echo: Request = Request(["ECHO", value], .text(value))
      echo.isInline = world.draws(0.3)
      return echo
    case 2...3:
      let key: String = "lock:\(conversation.number):\(number / 32)"
      return Request(
        ["SET", key, value] + (world.draws(0.5) ? ["NX"] : ["KEEPTTL", "NX"]), .okOrNull, .lock(key: key))
    case 4:
      return Request(["EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", "1", journal, value], .integer, .append)
    case 5...9: return Request(["RPUSH", journal, value], .integer, .append)
    default: return Request(["LINDEX", journal, "-1"], .textOrNull, .readLast)
    }
  }
}
