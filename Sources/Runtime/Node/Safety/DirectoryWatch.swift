/// Decides when a `DirectoryCheck` runs, and which of its results count.
struct DirectoryWatch {
  private static let periodMilliseconds: Int64 = 1000
  /// A directory that has not answered for this many periods is on a disk that hangs.
  private static let silentPeriodsMax: Int = 5

  private var dueAt: Int64 = .min
  /// The periods since the driver was asked to check the directory; nil after its answer.
  private var silentPeriods: Int?
  private var hasCheckFailed: Bool = false
  private var confirmed: DirectoryCheck.Problem?

  var problem: DirectoryCheck.Problem? { confirmed ?? (silentPeriods ?? 0 >= Self.silentPeriodsMax ? .silent : nil) }

  /// Returns whether the driver must begin a check now.
  mutating func takeDueCheck(now: Int64) -> Bool {
    guard now >= dueAt else { return false }
    dueAt = now + Self.periodMilliseconds
    silentPeriods = silentPeriods.map { $0 + 1 } ?? 0
    return silentPeriods == 0
  }

  /// A problem counts from the second time, since a check may overlap with an exchange of the files.
  mutating func checked(problem: DirectoryCheck.Problem?) {
    confirmed = hasCheckFailed ? problem : nil
    hasCheckFailed = problem != nil
    silentPeriods = nil
  }
}
