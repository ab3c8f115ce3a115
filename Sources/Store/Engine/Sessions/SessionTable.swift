/// The open sessions, and those that need their driver's attention.
package final class SessionTable {
  private var byID: [Int64: Session] = [:]
  private var nextID: Int64 = 1
  /// The sessions that have sent MONITOR.
  private(set) var monitors: [Session] = []

  // The driver empties these after every call. They have no exclusivity checks, as nothing else runs during a change.
  /// Sessions with output that others have caused.
  @exclusivity(unchecked) package private(set) var touched: [Session] = []
  /// Sessions to close.
  @exclusivity(unchecked) package var killed: [Session] = []
  /// Sessions whose waiting requests can continue.
  @exclusivity(unchecked) package var resumed: [Session] = []
  /// Some session has received empty lines.
  @exclusivity(unchecked) package var hasEmptyLines: Bool = false

  package subscript(id: Int64) -> Session? { byID[id] }
  package var count: Int { byID.count }
  /// In any order.
  package var values: Dictionary<Int64, Session>.Values { byID.values }
  /// Sorted by id.
  package var inOrder: [Session] { byID.values.sorted { $0.id < $1.id } }
  @inline(__always) var needDriver: Bool { !touched.isEmpty || !killed.isEmpty || !resumed.isEmpty }

  func open(address: String, localAddress: String, now: Int64) -> Session {
    let session: Session = Session(id: nextID, address: address, localAddress: localAddress, now: now)
    nextID += 1
    byID[session.id] = session
    return session
  }

  /// Returns false if the session is not open.
  func remove(_ session: Session) -> Bool { byID.removeValue(forKey: session.id) != nil }

  /// A closed session needs nothing of its driver.
  func forgetWork(for session: Session) {
    touched.removeAll { $0 === session }
    killed.removeAll { $0 === session }
    resumed.removeAll { $0 === session }
  }

  /// Marks a session that has output for its driver.
  package func touch(_ session: Session) {
    guard !session.isOnFlushList else { return }
    session.isOnFlushList = true
    touched.append(session)
  }

  func takeTouched() -> [Session] {
    for session in touched { session.isOnFlushList = false }
    defer { touched.removeAll(keepingCapacity: true) }
    return touched
  }

  func setMonitoring(_ isOn: Bool, of session: Session) {
    guard isOn != session.gates.contains(.monitor) else { return }
    session.gates.formSymmetricDifference(.monitor)
    if isOn { monitors.append(session) } else { monitors.removeAll { $0 === session } }
  }
}
