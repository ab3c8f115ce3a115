/// Bugs that can be planted in reads on purpose, to prove that the tests detect them. They exist only in a build with
/// `TERN_PLANTED_BUGS`.
package enum ReadPlants {
  package enum Plant: CaseIterable, Sendable {
    case footprintLacksKeys
    case footprintLacksRanges
    /// A closure's error is thrown without waiting until the data that the closure read are committed.
    case trustsErrors
    /// An observer misses the changes made after it took its snapshot and before it registered its footprint.
    case watchesLate
    /// An observer delivers a result before the data that it read are committed.
    case deliversEarly
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    @inline(__always) static func has(_ plant: Plant) -> Bool { false }
  #endif
}
