public import Tern

/// Work to be done later by any instance: its data, and the settings of its queue.
///
/// ```swift
/// struct Mail: Job {
///   var to: String
///   var order: Int
/// }
/// ```
///
/// ``Services/jobs(_:)`` returns its queue, and `db.enqueue(Mail(…))` adds a job as part of a transaction.
public protocol Job: Codable, Sendable, _CheckedJobDeclarations {
  /// The queue's name, by default the type's. The keyspace contains it, so keep it when you rename the type. A second
  /// type with the same default name is refused: its calls and its worker throw `configuration`.
  static var queue: String { get }
  /// How often a job is tried, and when. ``JobRetries/init(attempts:first:longest:)`` has the defaults. An `Int` is the
  /// number of attempts after the first: with `static let retries = 1`, a job is tried twice.
  static var retries: JobRetries { get }
  /// How many run at once on all instances together; `nil`, the default, means no limit. It may be declared as an
  /// `Int`.
  static var limit: Int? { get }
}

extension Job {
  /// The type's name.
  public static var queue: String { DefaultNameProbe.name(of: Self.self) }
  /// Ten attempts within about ten minutes, unless the type declares a number of retries.
  public static var retries: JobRetries { retriesDeclaredAsInt ?? JobRetries() }
  /// No limit, unless the type declares one as an `Int`.
  public static var limit: Int? { limitDeclaredAsInt }
}

/// When a failed job is tried again: the pauses double, and vary by a quarter either way, so that jobs that failed
/// together do not return together.
public struct JobRetries: Codable, Hashable, Sendable {
  /// The number of attempts before a job becomes a dead letter. An attempt also counts if its process dies. A job
  /// whose process keeps dying is given up earlier: at its second death, if that follows right after its start.
  public var attempts: Int
  /// The first pause, in milliseconds.
  public var first: Int
  /// The longest pause, in milliseconds.
  public var longest: Int
  /// Optional, so that the encoding of other rules stays as earlier releases know it.
  private var countsCancellation: Bool?

  /// The work is never started a second time. If it throws, is cancelled by a shutdown, or loses its process or its
  /// lease, it becomes a dead letter. That includes a process that dies just before the start, so the work may not
  /// start at all.
  ///
  /// `JobRetries(attempts: 1)` differs in one case: there, work that a shutdown cancels returns to the queue.
  public static var atMostOnce: JobRetries {
    var retries: JobRetries = JobRetries(attempts: 1)
    retries.countsCancellation = true
    return retries
  }

  /// Whether an attempt that its worker cancels returns to the queue without being counted.
  var returnsCancelledAttempts: Bool { countsCancellation != true }

  /// Creates a rule.
  public init(attempts: Int = 10, first: Duration = .seconds(1), longest: Duration = .seconds(3600)) {
    self.attempts = max(1, attempts)
    self.first = max(0, Int(first.wholeMilliseconds))
    self.longest = max(0, Int(longest.wholeMilliseconds))
  }

  /// The pause after an attempt, in milliseconds: always the same for the same job and attempt.
  package func pause(after attempt: Int, of id: Int) -> Int {
    let doubled = Double(first) * Double(sign: .plus, exponent: min(max(0, attempt - 1), 60), significand: 1)
    // A multiplication that mixes well: splitmix64's last steps.
    var mixed = UInt64(truncatingIfNeeded: id) &* 0x9E37_79B9_7F4A_7C15 &+ UInt64(truncatingIfNeeded: attempt)
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    let share = Double((mixed ^ (mixed >> 31)) >> 11) / Double(1 << 53)
    return Int(min(Double(longest), doubled) * (0.75 + share / 2))
  }
}

/// Identifies one attempt at a job, so that a transaction can check that the job still belongs to its worker.
///
/// ```swift
/// struct Ship: CustomCommand {
///   var order: Int, job: JobTicket
///   func run(_ db: borrowing Writer) throws {
///     try db.complete(job)          // throws if another worker has the job by now
///     try db.hset("order:\(order)", field: "state", value: "shipped")
///   }
/// }
/// ```
public struct JobTicket: Codable, Hashable, Sendable {
  /// The queue's name.
  public let queue: Bytes
  /// The job's number in its queue.
  public let id: Int
  /// From 1.
  public let attempt: Int
  package let worker: Bytes

  package init(queue: Bytes, id: Int, attempt: Int, worker: Bytes) {
    self.queue = queue
    self.id = id
    self.attempt = attempt
    self.worker = worker
  }
}

/// An error after which a job is not tried again: it becomes a dead letter at once.
public struct PermanentFailure: Error, CustomStringConvertible {
  /// The reason, which is stored with the job.
  public let description: String
  /// Creates an error with this reason.
  public init(_ description: String) { self.description = description }
}
