/// Mistakes that the tests of reads must find. Only a build with `TERN_PLANTED_BUGS` has them.
package enum ReadPlants {
  package enum Plant: CaseIterable, Sendable {
    case footprintLacksKeys
    case footprintLacksRanges
    /// A closure's error is thrown before the commit of what it has read.
    case trustsErrors
    /// An observer misses the changes between its snapshot and the registration of its footprint.
    case watchesLate
    /// An observer delivers a result before its commit.
    case deliversEarly
  }

  @TaskLocal package static var planted: Plant?

  #if TERN_PLANTED_BUGS
    static func has(_ plant: Plant) -> Bool { planted == plant }
  #else
    @inline(__always) static func has(_ plant: Plant) -> Bool { false }
  #endif
}
