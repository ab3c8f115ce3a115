/// Mistakes in the program's single operations that `ShortcutTests` must find. Only a build with `TERN_PLANTED_BUGS`
/// has them. Ask outside the fast path, since the instruction budget also measures that build.
package enum OperationPlants {
  package enum Plant: CaseIterable, Sendable {
    /// A read without the lock returns a key that has expired.
    case sharedReadShowsExpired
    /// An operation without a transaction runs although a gate is closed.
    case operationIgnoresGates
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    @inline(never) static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    @inline(__always) static func has(_ plant: Plant) -> Bool { false }
  #endif
}
