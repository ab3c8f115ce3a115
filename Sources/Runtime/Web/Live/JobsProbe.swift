internal import TernEngine

/// A queue of jobs that the console shows.
package struct MonitoredQueue: Sendable {
  package var name: [UInt8]
  /// The next run of a recurring task after a time, both in milliseconds since 1970.
  package var nextSlot: @Sendable (Int64) -> Int64?

  package init(name: [UInt8], nextSlot: @escaping @Sendable (Int64) -> Int64?) {
    self.name = name
    self.nextSlot = nextSlot
  }
}

/// The state of a queue of jobs, or of a recurring task.
struct JobFigures: Sendable {
  var name: String
  var isRecurring = false
  var isPaused: Bool = false
  var waiting = 0
  var delayed = 0
  var running = 0
  var dead = 0
  /// Milliseconds since 1970: up to when a recurring task's slots are handled.
  var lastSlot: Int64?
  var nextSlot: Int64?

  var json: JSON {
    [
      "name": .string(name), "isRecurring": .bool(isRecurring), "waiting": JSON(waiting), "delayed": JSON(delayed),
      "running": JSON(running), "isPaused": .bool(isPaused),
      "dead": JSON(dead), "lastSlot": JSON(lastSlot), "nextSlot": JSON(nextSlot),
    ]
  }
}

/// Counts the jobs of TernServices, by the keys that `TernServices/Jobs/JobKeys.swift` describes.
enum JobsProbe {
  typealias Ask = @Sendable (_ commands: [[[UInt8]]]) async -> [RESPValue]?

  private static let queuesMax = 100
  /// Queues of recurring tasks begin with this.
  private static let recurringPrefix = Array("schedule:".utf8)

  static func look(_ monitored: [MonitoredQueue], now: Int64, _ ask: Ask) async -> [JobFigures] {
    let queues = monitored.prefix(queuesMax).map(\.name)
    guard !queues.isEmpty else { return [] }
    let commands = queues.flatMap { queue in
      [
        command("ZRANGE", key("priorities", queue), "0", "-1"), command("HKEYS", key("workers", queue)),
        command("ZCARD", key("delayed", queue)),
        command("ZCARD", key("dead", queue)),
        command("GET", key("slot", queue)), command("EXISTS", key("paused", queue)),
      ]
    }
    guard let replies = await ask(commands), replies.count == commands.count else { return [] }
    var figures: [JobFigures] = []
    // The lists of single priorities and workers, and whose they are.
    var parts: [(queue: Int, isWaiting: Bool, command: [[UInt8]])] = []
    for (i, queue) in queues.enumerated() {
      let replies = replies[6 * i..<6 * i + 6].map { $0 }
      let isRecurring = queue.starts(with: recurringPrefix)
      var entry = JobFigures(
        name: String(decoding: isRecurring ? queue.dropFirst(recurringPrefix.count) : queue[...], as: UTF8.self))
      entry.isRecurring = isRecurring
      entry.isPaused = replies[5].integerValue == 1
      entry.delayed = Int(clamping: replies[2].integerValue ?? 0)
      entry.dead = Int(clamping: replies[3].integerValue ?? 0)
      if isRecurring {
        entry.lastSlot = replies[4].integerValue
        entry.nextSlot = monitored[i].nextSlot(entry.lastSlot ?? now)
      }
      figures.append(entry)
      for priority in replies[0].elements ?? [] {
        parts.append((i, true, command("LLEN", key("waiting:\(priority.text ?? "0")", queue))))
      }
      for worker in replies[1].elements ?? [] {
        parts.append((i, false, command("HLEN", key("running:\(worker.text ?? "")", queue))))
      }
    }
    guard !parts.isEmpty, let counts = await ask(parts.map(\.command)), counts.count == parts.count else {
      return figures
    }
    for (part, count) in zip(parts, counts) {
      let count = Int(clamping: count.integerValue ?? 0)
      if part.isWaiting { figures[part.queue].waiting += count } else { figures[part.queue].running += count }
    }
    return figures
  }

  /// The hash tag of a queue's name, if it has one, replaces that of the module.
  private static func key(_ kind: String, _ queue: [UInt8]) -> [UInt8] {
    let hasTag = queue.withUnsafeBytes { HashSlot.tag(of: $0).count < $0.count }
    return Array((hasTag ? "tern:jobs:\(kind):" : "{tern:jobs}:\(kind):").utf8) + queue
  }

  private static func command(_ name: String, _ key: [UInt8], _ arguments: String...) -> [[UInt8]] {
    [Array(name.utf8), key] + arguments.map { Array($0.utf8) }
  }
}
