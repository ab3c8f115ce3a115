internal import Synchronization
internal import TernNode
internal import TernQuorum

/// The calls and declarations of this instance that would fail after a mirror's switch: one note for each call site in
/// the program.
///
/// Notes are never removed, since the code of a process does not change. `MirrorObstacles` takes them to the other
/// instances.
final class ObstacleNotes: ObstacleSource {
  enum NoteKey: Hashable {
    /// `name`: the address of the file's or method's name, which is quicker to compare than its text.
    case source(name: UInt, line: UInt)
    case named(String)

    init(_ name: StaticString, _ line: UInt = 0) {
      self =
        name.hasPointerRepresentation
        ? .source(name: UInt(bitPattern: name.utf8Start), line: line) : .named("\(name):\(line)")
    }
  }

  private struct State {
    var notes: [NoteKey: Obstacle] = [:]
    /// Set when a note about slots, or another one, has found no room.
    var overflows: (slots: Bool, others: Bool) = (false, false)
    var report: String = ""
    var announce: (@Sendable () -> Void)?

    /// A note that holds for every target replaces one about slots.
    func wants(_ key: NoteKey, isAboutSlots: Bool) -> Bool {
      guard !(isAboutSlots ? overflows.slots : overflows.others) else { return false }
      return notes[key].map { $0.isAboutSlots && !isAboutSlots } ?? true
    }

    mutating func add(_ obstacle: Obstacle, at key: NoteKey) {
      if notes.values.count(where: { $0.isAboutSlots == obstacle.isAboutSlots }) < Obstacle.countMax - 1 {
        notes[key] = obstacle
      } else if obstacle.isAboutSlots {
        overflows.slots = true
      } else {
        overflows.others = true
      }
      var all: [Obstacle] = Set(notes.values).sorted { $0.text < $1.text }
      if overflows.slots {
        all.append(Obstacle("more places use several slots than this list can hold", isAboutSlots: true))
      }
      if overflows.others {
        all.append(Obstacle("more places would fail than this list can hold", isAboutSlots: false))
      }
      report = Obstacle.text(of: all)
    }
  }

  private let isNoting: Atomic<Bool> = Atomic(false)
  private let state: Mutex<State> = Mutex(State())

  /// A mirror runs, here or on another instance. Otherwise calls only pay for this question.
  @inline(__always)
  var isOn: Bool { isNoting.load(ordering: .relaxed) }

  var report: String { state.withLock { $0.report } }

  func setNoting(_ isOn: Bool) { if isOn != self.isOn { isNoting.store(isOn, ordering: .relaxed) } }

  /// - Parameter announce: is called after each new note, perhaps under the node's lock; nil releases it
  func setAnnouncer(_ announce: (@Sendable () -> Void)?) { state.withLock { $0.announce = announce } }

  /// - Parameters:
  ///   - isAboutSlots: see `Obstacle`
  ///   - text: is only asked for once
  func add(at key: NoteKey, isAboutSlots: Bool = false, _ text: @autoclosure () -> String) {
    let announce: (@Sendable () -> Void)? = state.withLock { state in
      guard state.wants(key, isAboutSlots: isAboutSlots) else { return nil }
      state.add(Obstacle(text(), isAboutSlots: isAboutSlots), at: key)
      return state.announce
    }
    if isOn { announce?() }
  }
}
