internal import TernDrivers
package import TernEngine

/// Whether a program keeps to what a Valkey or Redis Cluster can do: above all, keys that are used together must be in
/// one slot. See <doc:Growing>.
public enum SlotCheck: String, Hashable, Sendable {
  /// Any keys can be used together.
  case off
  /// Logs the first violation at each place in the program.
  case warn
  /// Throws ``TernError/Code/severalSlots``, and nothing is changed.
  case refuse
}

/// Keys of several slots that were used together.
package struct SlotViolation: Sendable {
  /// Begins with the file and line in the program, or with the name of one of its own commands.
  package let message: String
  /// The same for all violations at one place in the program.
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
    let watch = KeyTracker(.slotCheck)
    let value = try withExtendedLifetime(watch) { try body(watch) }
    if let obstacle: String = watch.obstacle?.reason {
      // A collection's own calls have no place in the program.
      try tell(SlotViolation(message: watch.isExempt ? obstacle : "\(site): \(obstacle)", id: site + obstacle), warn)
    } else if !watch.isExempt, let (first, second) = watch.conflict {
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
  /// The place of the first command that knows it, and the names of all: `Shop/Cart.swift:41: INCR, EXPIRE`.
  package static func site(of commands: [KeyspaceRequest]) -> String {
    let names: String = commands.map(\.name).joined(separator: ", ")
    guard let site = commands.lazy.compactMap(\.site).first(where: \.isInProgram) else { return names }
    return "\(site): \(names)"
  }
}

extension Node {
  /// For commands that another node runs, and those that wait.
  func checkSlots(_ commands: [KeyspaceRequest]) throws(TernError) {
    try closures.slotCheck.check(commands, in: host.commandTable, warn: { closures.tell($0) })
  }
}

extension SlowCallLog {
  /// Someone wants to know the keys of closures.
  @inline(__always)
  var watchesKeys: Bool { slotCheck != .off || obstacles.isOn }

  /// For a closure on this node's own data, which fails after a switch whatever its keys are. Most programs do not
  /// check, and should not pay for it.
  @inline(__always)
  func checkingOwnData<Value>(_ call: StaticString, _ site: CallSite, _ body: (KeyTracker?) throws -> Value) throws
    -> Value
  {
    if obstacles.isOn { obstacles.noteOwnData(call, at: site) }
    return slotCheck == .off ? try body(nil) : try watching(.closure(site), notes: false, body)
  }

  /// For work that goes to the target after a switch.
  @inline(__always)
  func checkingSlots<Value>(of origin: @autoclosure () -> SlotCheck.Origin, _ body: (KeyTracker?) throws -> Value)
    throws
    -> Value
  {
    watchesKeys ? try watching(origin(), notes: obstacles.isOn, body) : try body(nil)
  }

  /// - Parameter notes: whether the findings are obstacles of a switch. They also count if `body` throws.
  @inline(never)
  func watching<Value>(_ origin: SlotCheck.Origin, notes: Bool, _ body: (KeyTracker?) throws -> Value) throws -> Value {
    try slotCheck.run(at: "\(origin)", warn: { tell($0) }) { checked in
      guard notes else { return try body(checked) }
      let watch: KeyTracker = checked ?? KeyTracker(.slotCheck)
      defer { obstacles.note(watch, of: origin) }
      return try body(watch)
    }
  }
}
