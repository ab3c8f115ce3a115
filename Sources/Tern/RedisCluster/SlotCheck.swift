internal import TernDrivers
package import TernEngine

/// How a node reacts to calls that a Valkey or Redis Cluster could not run. Above all, such a cluster requires that
/// keys that are used together are in one hash slot. See <doc:Growing>.
///
/// The check reports these obstacles:
///
/// - closures, scripts and commands that use several slots, such as a query that names no partition, or `keys`, `count`
///   and `removeAll()`
/// - synchronous reads of a collection, subqueries outside of a transaction, and searches by words or vectors
/// - references between partitions, or from or to a type without a partition key
/// - record ids with a hash tag, unless the type has a partition key
public enum SlotCheck: String, Hashable, Sendable {
  /// Nothing is checked, so any keys can be used together.
  case off
  /// The call runs, and the first violation at each call site in the program is logged.
  case warn
  /// A call that uses keys of several slots throws ``TernError/Code/severalSlots``, and changes nothing.
  case refuse
}

/// Keys of several slots that were used together.
package struct SlotViolation: Sendable {
  /// Begins with the file and line in the program, or with the name of one of its own commands.
  package let message: String
  /// An identifier that all violations at one call site in the program share.
  let id: String
}

extension SlotCheck {
  /// The part of the program that uses keys together.
  enum Origin: CustomStringConvertible {
    case closure(CallSite)
    case command(String)
    case requests([KeyspaceRequest])

    var description: String {
      switch self {
      case .closure(let site): "\(site)"
      case .command(let name): name
      case .requests(let commands): KeyspaceRequest.site(of: commands)
      }
    }
  }

  /// Runs a closure or commands of the program, and then looks at their keys.
  ///
  /// - Parameter site: where they are in the program
  package func run<Value>(
    at site: @autoclosure () -> String, warn: (SlotViolation) -> Void, _ body: (KeyTracker?) throws -> Value
  ) throws
    -> Value
  {
    guard self != .off else { return try body(nil) }
    let site: String = site()
    let tracker = KeyTracker(.slotCheck)
    let value = try withExtendedLifetime(tracker) { try body(tracker) }
    if let obstacle: String = tracker.obstacle?.reason {
      // A collection's own calls have no call site in the program.
      try tell(SlotViolation(message: tracker.isExempt ? obstacle : "\(site): \(obstacle)", id: site + obstacle), warn)
    } else if !tracker.isExempt, let (first, second) = tracker.conflict {
      try tell(SlotViolation(at: site, .severalSlots(first.array, second.array)), warn)
    }
    return value
  }

  /// Looks at the keys that commands name, before they are sent elsewhere.
  package func check(_ commands: [KeyspaceRequest], in table: CommandTable, warn: (SlotViolation) -> Void)
    throws(TernError)
  {
    guard self != .off else { return }
    do throws(TernError) {
      _ = try SlotRoute(commands, in: table)
    } catch {
      try tell(SlotViolation(at: KeyspaceRequest.site(of: commands), error), warn)
    }
  }

  private func tell(_ violation: SlotViolation, _ warn: (SlotViolation) -> Void) throws(TernError) {
    if self == .refuse { throw TernError(.severalSlots, violation.message, serverCode: "CROSSSLOT") }
    warn(violation)
  }
}

extension SlotViolation {
  init(at site: String, _ problem: TernError) {
    message = "\(site): \(problem.message)"
    id = site
  }
}

extension KeyspaceRequest {
  /// Describes commands by the first call site that any of them has, and all their names:
  /// `Shop/Cart.swift:41: INCR, EXPIRE`.
  package static func site(of commands: [KeyspaceRequest]) -> String {
    let names: String = commands.map(\.name).joined(separator: ", ")
    guard let site = commands.lazy.compactMap(\.site).first(where: \.isInProgram) else { return names }
    return "\(site): \(names)"
  }
}

extension SlowCallLog {
  /// Someone wants to know the keys of closures.
  @inline(__always)
  var tracksKeys: Bool { slotCheck != .off || obstacles.isOn }

  /// For a closure on this node's own data, which fails after a switch whatever its keys are. Most programs do not
  /// check, and should not pay for it.
  @inline(__always)
  func checkingOwnData<Value>(_ call: StaticString, _ site: CallSite, _ body: (KeyTracker?) throws -> Value) throws
    -> Value
  {
    if obstacles.isOn { obstacles.noteOwnData(call, at: site) }
    return slotCheck == .off ? try body(nil) : try tracking(.closure(site), notes: false, body)
  }

  /// For work that goes to the target after a switch.
  @inline(__always)
  func checkingSlots<Value>(of origin: @autoclosure () -> SlotCheck.Origin, _ body: (KeyTracker?) throws -> Value)
    throws
    -> Value
  {
    tracksKeys ? try tracking(origin(), notes: obstacles.isOn, body) : try body(nil)
  }

  /// - Parameter notes: whether the findings are obstacles of a switch. They also count if `body` throws.
  @inline(never)
  func tracking<Value>(_ origin: SlotCheck.Origin, notes: Bool, _ body: (KeyTracker?) throws -> Value) throws -> Value {
    try slotCheck.run(at: "\(origin)", warn: { tell($0) }) { checked in
      guard notes else { return try body(checked) }
      let tracker: KeyTracker = checked ?? KeyTracker(.slotCheck)
      defer { obstacles.note(tracker, of: origin) }
      return try body(tracker)
    }
  }
}
