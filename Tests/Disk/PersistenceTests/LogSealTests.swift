import Testing

@testable import TernFiles

@Suite struct LogSealTests {
  @Test(arguments: [0, 1, 9]) func `a line has room for the longest numbers`(fileCount: Int) {
    let file = LogSeal.File(type: .increment, sequence: .min, byteCount: .min, digest: .max, head: .max)
    for epoch in [0, UInt64(Int64.max), .max] {
      let seal = LogSeal(historyEpoch: epoch, offset: .min, files: Array(repeating: file, count: fileCount))
      let text =
        "\(epoch) \(Int64.min)"
        + String(repeating: " i\(Int64.min):\(Int.min):\(UInt32.max):\(UInt32.max)", count: fileCount)
      #expect(String(decoding: seal.line, as: UTF8.self) == "\(text) \(XXHash32.hash(text))\n")
    }
  }
}
