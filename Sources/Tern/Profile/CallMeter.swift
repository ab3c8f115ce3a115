internal import TernDrivers
internal import TernEngine
internal import TernIndex

/// Measures one call that may wait, or run several times. Its task uses it, and must end it.
///
/// Calls that take only microseconds, such as `get` and a synchronous `write`, are sampled instead
/// (`CallSiteHandle.beginBrief`): after a call site's first 128 calls, one call in 64 is timed, so their total time is
/// an estimate. A node still notices each slow `write`.
package final class CallMeter: @unchecked Sendable {
  let callSite: CallSiteHandle
  private let table: CallSiteTable
  private let began: Int = CallSiteHandle.now
  private var runs: Int = 0
  private var running: Int = 0
  private var longestRun: Int = 0

  init(_ callSite: CallSiteHandle, in table: CallSiteTable) {
    self.callSite = callSite
    self.table = table
  }

  /// Call this without the node's lock.
  package func end() {
    callSite.add(1, to: .calls)
    if runs > 1 {
      callSite.add(runs - 1, to: .reruns)
      callSite.add(running - longestRun, to: .time)
    }
    callSite.noteRun(nanoseconds: longestRun)
    callSite.noteEnd(since: began, running: running)
  }

  fileprivate func endRun(since start: Int) {
    let length: Int = CallSiteHandle.now &- start
    runs += 1
    running += length
    longestRun = max(longestRun, length)
  }

  fileprivate func holdLock(_ isHeld: Bool) { table.locked.pointee = isHeld ? callSite : nil }
}

/// Simulations and Redis Clusters have no meters.
extension CallMeter? {
  @inline(__always)
  func run<Value>(_ body: () throws -> Value) rethrows -> Value {
    let start: Int = self == nil ? 0 : CallSiteHandle.now
    defer { self?.endRun(since: start) }
    return try body()
  }

  /// A run on a snapshot.
  package func run<Value>(in db: borrowing Reader, _ body: (borrowing Reader) throws -> Value) rethrows -> Value {
    guard let meter: CallMeter = self else { return try body(db) }
    let start: Int = CallSiteHandle.now
    defer { meter.endRun(since: start) }
    db.trace?.callSite = meter.callSite
    return try body(db)
  }

  /// A run under the node's lock.
  func run<Value>(writing db: borrowing Writer, _ body: (borrowing Writer) throws -> Value) rethrows -> Value {
    guard let meter: CallMeter = self else { return try body(db) }
    let start: Int = CallSiteHandle.now
    meter.holdLock(true)
    defer {
      meter.holdLock(false)
      meter.endRun(since: start)
    }
    return try body(db)
  }
}

extension CallSiteTable {
  func meter(_ site: CallSite, _ kind: CallKind) -> CallMeter { CallMeter(handle(site, kind), in: self) }

  /// The row of a named call, such as a pipeline or a custom command. The name is shown, so it must not hold data.
  func handle(at site: CallSite, command name: String) -> CallSiteHandle {
    handle(site, .command, subjectID: name.utf8.reduce(0) { $0 &* 31 &+ UInt($1) }, subject: name)
  }

  /// Only the name of a command that the node knows is shown, since any other word may be a value.
  func handle(of request: KeyspaceRequest) -> CallSiteHandle {
    let name: ArraySlice<UInt8> = request.bytes.prefix(Int(request.ends.first ?? 0))
    return handle(
      request.site ?? .unknown, .command, subjectID: name.reduce(0) { $0 &* 31 &+ UInt($1) },
      subject: profile.host?.commandTable.find(request.name.lowercased()) == nil ? "" : request.name)
  }
}

extension TernRecords {
  @inline(__always)
  func callSite(_ kind: CallKind, _ fileID: StaticString, _ line: UInt) -> CallSiteHandle? {
    callSites?.handle(
      CallSite(fileID, line), kind, subjectID: UInt(bitPattern: ObjectIdentifier(schema)), subject: schema.layout.name)
  }

  package func meter(_ kind: CallKind, _ fileID: StaticString, _ line: UInt) -> CallMeter? {
    guard let places = callSites, let callSite: CallSiteHandle = callSite(kind, fileID, line) else { return nil }
    return CallMeter(callSite, in: places)
  }
}
