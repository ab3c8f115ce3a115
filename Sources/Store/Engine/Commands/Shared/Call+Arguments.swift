/// Arguments that several groups of commands share.
extension Call {
  /// The command's name in error messages.
  package var name: String { command.pointee.fullName }

  /// A 32-bit integer, such as the number of a database.
  func int32(_ index: Int) throws(CommandError) -> Int {
    let value = try integer(index)
    guard value >= Int64(Int32.min), value <= Int64(Int32.max) else {
      throw CommandError("ERR value is out of range, value must between \(Int32.min) and \(Int32.max)")
    }
    return Int(value)
  }

  package func double(_ index: Int, or error: CommandError = .notFloat) throws(CommandError) -> Double {
    guard let score = ScoreText.parse(self[index].buffer) else { throw error }
    return score
  }

  /// The database whose number is in this argument.
  func database(numbered index: Int) throws(CommandError) -> Database {
    let number = try int32(index)
    guard number >= 0, number < engine.databaseCount else { throw .databaseOutOfRange }
    return engine.database(number)
  }

  /// The keys from argument `first` on, at intervals of `step`, for operations on many keys.
  @inline(__always)
  func keys(from first: Int, step: Int = 1) -> (count: Int, at: (Int) -> KeyView) {
    ((count - first + step - 1) / step, { self.key(first + $0 * step) })
  }

  /// The unit of an expiry, and whether it is a duration or a point in time.
  enum ExpiryForm {
    case seconds, milliseconds, unixSeconds, unixMilliseconds
  }

  /// An expiry as ms since 1970.
  ///
  /// - Parameter allowsPast: for commands like EXPIRE, where zero or less deletes the key
  func expiry(_ index: Int, _ form: ExpiryForm, allowsPast: Bool = false) throws(CommandError) -> Int64 {
    var time = try integer(index)
    guard allowsPast || time > 0 else { throw .invalidExpire(name) }
    if form == .seconds || form == .unixSeconds {
      let (milliseconds, overflow) = time.multipliedReportingOverflow(by: 1000)
      if overflow { throw .invalidExpire(name) }
      time = milliseconds
    }
    if form == .seconds || form == .milliseconds {
      let (sum, overflow) = time.addingReportingOverflow(engine.dataTime)
      if overflow { throw .invalidExpire(name) }
      time = sum
    }
    return time
  }
}
