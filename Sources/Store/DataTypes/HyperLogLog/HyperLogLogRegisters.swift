/// The contents of a HyperLogLog, independent of its encoding and of its cached estimate.
package enum HyperLogLogRegisters {
  /// One byte for each register; nil if the string is not a valid HyperLogLog.
  package static func of(_ string: UnsafeRawBufferPointer) -> [UInt8]? {
    guard HyperLogLog.isValid(string) else { return nil }
    var registers: [UInt8] = Array(repeating: 0, count: HyperLogLog.registers)
    do {
      try registers.withUnsafeMutableBufferPointer { try HyperLogLog.merge(string, into: $0) }
    } catch {
      return nil
    }
    return registers
  }
}
