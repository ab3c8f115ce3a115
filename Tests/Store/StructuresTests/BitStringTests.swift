import Testing

@testable import TernEngine

/// Long strings, which are processed in blocks.
@Suite struct BitStringTests {
  @Test(arguments: [false, true]) func `a single bit is found wherever it is, and only within the range`(bit: Bool) {
    for position in stride(from: 0, to: 8 * 300, by: 37) {
      var bytes = [UInt8](repeating: bit ? 0 : 0xff, count: 300)
      bytes.withUnsafeMutableBytes { BitString.setBit($0, position, bit) }
      for (start, end) in [
        (0, 2400), (3, 2400), (64, 1100), (position, position + 1), (0, position), (position + 1, 2400),
      ] {
        let found: Int? = bytes.withUnsafeBytes { BitString.firstPosition(of: bit, in: $0, from: start, to: end) }
        #expect(found == (start <= position && position < end ? position : nil), "bit \(position) in \(start)..<\(end)")
      }
    }
  }

  @Test(arguments: [0, 1, 31, 64, 199, 200]) func `a shorter string counts as followed by zeros`(count: Int) {
    var random = SplitMix64(seed: UInt64(count))
    let first: [UInt8] = (0..<200).map { _ in .random(in: 0...255, using: &random) }
    let second: [UInt8] = (0..<count).map { _ in .random(in: 0...255, using: &random) }
    let operations: [(BitString.Combination, (UInt8, UInt8) -> UInt8)] = [(.and, &), (.or, |), (.xor, ^)]
    for (combination, operation) in operations {
      var result: [UInt8] = first
      result.withUnsafeMutableBytes { result in
        second.withUnsafeBytes { BitString.combine(combination, $0, into: result) }
      }
      #expect(result == zip(first, second + repeatElement(0, count: 200 - count)).map(operation), "\(combination)")
    }
  }
}
