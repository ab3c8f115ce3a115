internal import Synchronization

/// The setup of an interpreter, and the limits for scripts.
package struct LuaSettings: Sendable {
  /// Bytes that scripts and their data may hold, garbage included.
  package var memoryLimit = 256 << 20
  /// How much address space to reserve. Less than all that 32 bits can name is for tests, which cannot take it from the
  /// process.
  package var addressSpace = 1 << 32
  /// Runs that make less than this many bytes never meet the garbage collector.
  package var collectionThreshold = 4 << 20
  /// The longest string that a script can make, in bytes.
  package var stringLengthMax = 512 << 20
  /// Shorter strings are always allowed, and cost no steps.
  static let shortStringBytes: Int = 256
  /// The limit for texts that are put together outside the heap.
  var textLengthMax: Int { min(stringLengthMax, memoryLimit) }
  /// The limit for a script's text. Compiling takes a microsecond for some ten bytes, and cannot be interrupted.
  var sourceLengthMax: Int { min(1 << 30, memoryLimit / 16) }
  /// How many steps the matching of one pattern may take.
  package var patternStepsMax = 10_000_000
  /// If an error is a table with a text in this field, pcall returns the text, as in Redis.
  package var errorTableField: StaticString? = "err"
  /// The result of os.clock in seconds. Without it there is no `os`.
  package var clock: (@Sendable () -> Double)?

  package init() {}
}

/// Why a script has ended early.
package enum LuaError: Error {
  /// An ordinary Lua error, which pcall catches. `LuaInterpreter.errorValue` has the raised value.
  case raised
  /// The host has stopped the script, or its steps are used up. Nothing in the script can catch it.
  case stopped
  /// The script holds more than it may. Nothing in the script can catch it.
  case outOfMemory
  /// `onPause` has suspended the run. `LuaInterpreter.resume` continues it.
  case suspended
  /// The run loop continues with another function. Never leaves the interpreter.
  case transferred
}

/// The host's decision on a long script.
package enum LuaPause: Sendable { case goOn, suspend, stop }

/// An interpreter could not be made.
package struct LuaSetupError: Error, CustomStringConvertible {
  package let description: String
  init(_ description: String) { self.description = description }
}

/// Ends the running script, from any thread.
package final class LuaStopFlag: Sendable {
  private let requested = Atomic<Bool>(false)
  package var isSet: Bool { requested.load(ordering: .relaxed) }
  /// The script ends with `LuaError.stopped` within 65 536 steps. Stays set until `clear`.
  package func stop() { requested.store(true, ordering: .relaxed) }
  package func clear() { requested.store(false, ordering: .relaxed) }
}

/// The generator of math.random: the 48-bit linear congruential one of POSIX (drand48), which Redis uses on all
/// platforms.
struct Random48 {
  /// As POSIX has it without a seed.
  private var state: UInt64 = 0x1234_ABCD_330E

  mutating func seed(_ seed: Int32) { state = UInt64(UInt32(bitPattern: seed)) << 16 | 0x330E }

  /// 31 random bits.
  mutating func next() -> UInt32 {
    state = (state &* 0x5_DEEC_E66D &+ 0xB) & 0xFFFF_FFFF_FFFF
    return UInt32(truncatingIfNeeded: state >> 17)
  }
}
