public import Tern

/// Work that any instance may do later. A value holds the job's data, and the type's static properties configure its
/// queue.
///
/// ```swift
/// struct Mail: Job {
///   var to: String
///   var order: Int
/// }
/// ```
///
/// ``Services/jobs(_:)`` returns the queue of a job type, and `db.enqueue(Mail(…))` adds a job as part of a
/// transaction.
///
/// The settings `queue`, `retries` and `limit` must be static. A stored instance property with one of these names is
/// just part of the job's data. A computed instance property with such a name configures nothing either, and the log
/// warns about it.
public protocol Job: Codable, Sendable, _CheckedJobDeclarations {
  /// The name of the job's queue; by default the name of the type, without its module or enclosing types. The stored
  /// keys contain this name, so keep it when you rename the type.
  ///
  /// If an instance uses a second type with the same default name, that type's calls and its worker throw
  /// `configuration`. An instance cannot detect a clash with a type that only other instances use, so give each such
  /// type a name of its own with `static let queue`.
  static var queue: String { get }
  /// How many times a job is attempted, and the pauses between the attempts.
  /// ``JobRetries/init(attempts:first:longest:)`` shows the defaults. You may also declare an `Int`, which is the
  /// number of attempts after the first: with `static let retries = 1`, a job is tried twice.
  static var retries: JobRetries { get }
  /// The maximum number of jobs of this type that run at once on all instances together. The default, `nil`, means no
  /// limit. You may declare this property as an `Int`.
  static var limit: Int? { get }
  /// The fields that this type has given up on purpose, and the queues that it only resembles. None by default.
  static var schemaChanges: [SchemaChange] { get }
}

extension Job {
  /// The default name of the queue, which is the name of the job's type.
  public static var queue: String { DefaultNameProbe.name(of: Self.self) }
  /// The default retry policy: ten attempts within about ten minutes, unless the type declares `retries` as an `Int`.
  public static var retries: JobRetries { retriesDeclaredAsInt ?? JobRetries() }
  /// The default limit on concurrently running jobs: none, unless the type declares `limit` as an `Int`.
  public static var limit: Int? { limitDeclaredAsInt }
  /// None by default.
  public static var schemaChanges: [SchemaChange] { [] }
}

extension Job where Self: Record {
  /// None by default.
  public static var schemaChanges: [SchemaChange] { [] }
}

/// The policy for retrying a failed job. The pause doubles after each attempt, and varies by up to 25 % in either
/// direction, so that jobs that failed together are not retried together.
public struct JobRetries: Codable, Hashable, Sendable {
  /// The number of attempts after which a failing job becomes a dead letter. An attempt also counts if the process dies
  /// during it. Tern gives up earlier on a job whose process keeps dying: as early as the second crash, if that crash
  /// comes right after the job starts.
  public var attempts: Int
  /// The pause before the first retry, in milliseconds.
  public var first: Int
  /// The longest pause between two attempts, in milliseconds, before the variation of 25 % is applied.
  public var longest: Int
  /// Optional, so that the encoding of other rules stays as 0.7.0 stores it.
  private var countsCancellation: Bool?

  /// A policy that never starts a job a second time. If the job throws, is cancelled by a shutdown, or loses its
  /// process or its lease, it becomes a dead letter. This also happens if the process dies just before the job starts,
  /// so the job may not start at all.
  ///
  /// `JobRetries(attempts: 1)` differs in one case: it returns a job that a shutdown cancels to the queue.
  public static var atMostOnce: JobRetries {
    var retries: JobRetries = JobRetries(attempts: 1)
    retries.countsCancellation = true
    return retries
  }

  /// Whether an attempt that its worker cancels returns to the queue without being counted.
  var returnsCancelledAttempts: Bool { countsCancellation != true }

  /// Creates a retry policy.
  ///
  /// - Parameters:
  ///   - attempts: the total number of attempts, including the first; at least 1.
  ///   - first: the pause before the first retry.
  ///   - longest: the limit up to which the pause doubles.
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
///
/// Register such a command on every instance, since it runs on the leader.
public struct JobTicket: Codable, Hashable, Sendable {
  /// The name of the job's queue.
  public let queue: Bytes
  /// The job's number in its queue.
  public let id: Int
  /// The number of this attempt at the job; the first attempt is 1.
  public let attempt: Int
  package let worker: Bytes

  package init(queue: Bytes, id: Int, attempt: Int, worker: Bytes) {
    self.queue = queue
    self.id = id
    self.attempt = attempt
    self.worker = worker
  }
}

/// An error that a job's handler throws to prevent retries. The job becomes a dead letter at once.
public struct PermanentFailure: Error, CustomStringConvertible {
  /// The reason for the failure, which is stored with the dead letter.
  public let description: String
  /// Creates an error with this reason.
  public init(_ description: String) { self.description = description }
}
