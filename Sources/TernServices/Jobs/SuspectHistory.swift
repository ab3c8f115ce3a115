internal import Tern

/// Tells a job that crashes its process from one whose process was killed, or was crashed by other code.
///
/// Other instances see only that a worker has died. But a job's own crash recurs, usually soon after the job starts,
/// while a kill can come at any time. So a second death right after the start convicts the job. Later deaths are
/// weighed as `Suspicion` weighs those of leading tasks.
///
/// The queue's hash of suspects stores this value as three numbers.
struct SuspectHistory {
  static let fieldPrefix: String = "history:"
  /// A worker sends a sign of life this long after it has started a suspect. A kill hardly ever comes before that.
  static let startPeriod: Duration = .milliseconds(500)

  /// The weight of the deaths so far. How long the job ran before its first death is unknown, so that one weighs most.
  private var points: Int = Suspicion.pointsOfEarlyDeath
  /// When the latest attempt began, in milliseconds since 1970.
  private var startTime: Int = 0
  /// For how many milliseconds that attempt is known to have run.
  private var runTime: Int = 0

  /// The job has most likely crashed the processes that ran it.
  var isGuilty: Bool { points >= Suspicion.pointsMax }

  static func field(of id: Int) -> Bytes { Bytes(fieldPrefix + String(id)) }

  /// The job whose history is in this field of the suspects; nil for any other field.
  static func job(inField field: Bytes) -> Int? {
    guard field.starts(with: fieldPrefix.utf8) else { return nil }
    return Bytes(Array(field.array.dropFirst(fieldPrefix.utf8.count))).as(Int.self)
  }

  /// Loads the job's history. A job without one has died once.
  init(of id: Int, keys: JobKeys, in db: borrowing Writer) throws {
    let text: String = try db.hget(keys.suspects, field: Self.field(of: id), as: Bytes.self)?.as(String.self) ?? ""
    let numbers: [Int] = text.split(separator: " ").compactMap { UInt64($0).flatMap(Int.init(exactly:)) }
    guard numbers.count == 3 else { return }
    points = min(numbers[0], Suspicion.pointsMax)
    startTime = numbers[1]
    runTime = numbers[2]
  }

  func store(for id: Int, keys: JobKeys, in db: borrowing Writer) throws {
    try db.hset(keys.suspects, field: Self.field(of: id), value: "\(points) \(startTime) \(runTime)")
  }

  mutating func noteStart(at now: Int64) {
    startTime = Int(now)
    runTime = 0
  }

  mutating func noteStillRunning(at now: Int64) { runTime = max(0, Int(now) - startTime) }

  mutating func noteDeath() {
    let duration: Duration = .milliseconds(runTime)
    runTime = 0
    if duration < Self.startPeriod {
      points = Suspicion.pointsMax
    } else {
      points = Suspicion.points(
        afterDeathWith: points, wasEarly: duration < Suspicion.trial, wasCleared: duration >= Suspicion.probation)
    }
  }
}
