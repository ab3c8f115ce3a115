import TernEngine
import Testing

@Suite struct TextBuilderTests {
  @Test(arguments: 1...5) func `pieces of any length give the text that a String gives`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    var builder = TextBuilder()
    var expected: String = ""
    #expect(builder.isEmpty && builder.text.isEmpty)
    for number in [Int64.min, .max, 0]
      + (0..<200).map({ _ in Int64(bitPattern: random.next()) >> (random.next() % 64) })
    {
      let label = String(repeating: "aé", count: 700 >> Int(random.next() % 11))
      builder.append(label, number)
      expected += label + String(number)
    }
    #expect(builder.text == expected)
  }
}
