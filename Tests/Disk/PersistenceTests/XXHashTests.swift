import Testing

@testable import TernFiles

@Suite struct XXHashTests {
  @Test func `the checksum does not depend on how its input is divided`() {
    let bytes: [UInt8] = (0..<100).map { $0 &* 37 }
    for split in bytes.indices {
      var hash: XXHash32 = XXHash32(seed: 7)
      for part in [bytes[..<(split / 2)], bytes[(split / 2)..<split], bytes[split...]] {
        part.withUnsafeBytes { hash.update($0) }
      }
      #expect(hash.value == bytes.withUnsafeBytes { XXHash32.hash($0, seed: 7) })
    }
  }
}
