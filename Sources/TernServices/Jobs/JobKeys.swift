package import Tern

/// The keys of one queue. They are never searched: a step of a job costs about the same with ten jobs and with ten
/// million.
///
/// | `{tern:jobs}:…:QUEUE`, or `tern:jobs:…:QUEUE` if the queue's name has a hash tag | |
/// |---|---|
/// | `number` | the number of the newest job |
/// | `data` | a hash: number → what the program enqueued |
/// | `waiting:PRIORITY` | a list of numbers, for each priority that has any |
/// | `priorities` | a sorted set of these priorities, the greatest first |
/// | `delayed` | a sorted set: number by the time when it is due |
/// | `workers` | a hash, only of workers with jobs: worker → a count that each report raises, and the lease in ms |
/// | `running:WORKER` | a hash: number → attempt |
/// | `notes` | a hash, only of jobs that have any: `attempts priority unique-name` |
/// | `unique` | a hash: unique name → number |
/// | `progress`, `errors` | hashes: number → text |
/// | `dead` | a sorted set: number by the time when it was given up |
/// | `suspects` | a hash: number → the worker that got it as a suspect, or nothing. |
/// | | The field `all` stands for every job, and counts the deaths. |
/// | | The fields `history:NUMBER` hold a `SuspectHistory`. |
/// | `cancelled` | a hash: number → the worker whose handler has yet to end |
/// | `paused` | exists while no job may start |
/// | `slot` | of a recurring task: the last slot, in milliseconds since 1970 |
/// | `schedule` | of a recurring task: the schedule that an instance has run last |
package struct JobKeys: Sendable {
  private static let keys = ModuleKeys("jobs")
  let queue: Bytes
  package init(_ queue: Bytes) { self.queue = queue }

  /// Each key is this, its kind, a colon and the queue's name.
  var prefix: Bytes { Bytes(Self.keys.prefix(inSlotOf: queue)) }
  var number: Bytes { Self.keys.key("number", inSlotOf: queue) }
  var data: Bytes { Self.keys.key("data", inSlotOf: queue) }
  func waiting(_ priority: Int) -> Bytes { Self.keys.key("waiting:\(priority)", inSlotOf: queue) }
  var priorities: Bytes { Self.keys.key("priorities", inSlotOf: queue) }
  package var delayed: Bytes { Self.keys.key("delayed", inSlotOf: queue) }
  var workers: Bytes { Self.keys.key("workers", inSlotOf: queue) }
  package func running(_ worker: Bytes) -> Bytes {
    Self.keys.key("running:" + ModuleKeys.inner(worker), inSlotOf: queue)
  }
  var notes: Bytes { Self.keys.key("notes", inSlotOf: queue) }
  var unique: Bytes { Self.keys.key("unique", inSlotOf: queue) }
  var progress: Bytes { Self.keys.key("progress", inSlotOf: queue) }
  var errors: Bytes { Self.keys.key("errors", inSlotOf: queue) }
  var slot: Bytes { Self.keys.key("slot", inSlotOf: queue) }
  var schedule: Bytes { Self.keys.key("schedule", inSlotOf: queue) }
  var dead: Bytes { Self.keys.key("dead", inSlotOf: queue) }
  var suspects: Bytes { Self.keys.key("suspects", inSlotOf: queue) }
  var cancelled: Bytes { Self.keys.key("cancelled", inSlotOf: queue) }
  var paused: Bytes { Self.keys.key("paused", inSlotOf: queue) }
  /// A field of `suspects`.
  static let everyJob: Bytes = "all"

  var isRecurring: Bool { queue.starts(with: TickSchedule.queue.utf8) }
  /// Changes of these wake the workers.
  var observed: [Bytes] { [priorities, delayed, paused, cancelled] }

  /// For ACL rules: the main keys. All others end with the queue's name, too.
  var all: [Bytes] { [number, data, priorities, delayed, workers, notes, unique, progress, errors, dead] }
}

/// Attributes that few jobs have, and that are therefore stored separately.
struct JobNotes: Equatable {
  /// The number of attempts before the current one.
  var attempts = 0
  var priority = 0
  var unique: Bytes?

  init() {}

  init(_ text: Bytes) {
    let words = text.array.split(separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false)
    guard words.count >= 2 else { return }
    attempts = Bytes(Array(words[0])).as(Int.self) ?? 0
    priority = Bytes(Array(words[1])).as(Int.self) ?? 0
    if words.count == 3 { unique = Bytes(Array(words[2])) }
  }

  var text: Bytes {
    var text = Array("\(attempts) \(priority)".utf8)
    if let unique { text += [UInt8(ascii: " ")] + unique.array }
    return Bytes(text)
  }
}
