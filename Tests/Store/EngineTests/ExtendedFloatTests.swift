import Foundation
import TernEngine
import TestSupport
import Testing

@Suite struct ExtendedFloatTests {
  private func sum(_ a: String, _ b: String) -> String? {
    guard let a = ExtendedFloat(Array(a.utf8)), let b = ExtendedFloat(Array(b.utf8)) else { return nil }
    return (a + b).isInfinite ? "inf" : String(decoding: (a + b).text, as: UTF8.self)
  }

  @Test(arguments: [
    ("10.5", "0.1", "10.6"), ("5.0e3", "2.0e2", "5200"), ("1", "-1", "0"), ("-0", "-1e-30", "0"),
    ("0x1.8p1", ".5", "3.5"),
    ("1000", "1.8", "1001.79999999999999999"), ("18446744073709551615", "2", "18446744073709551616"),
    ("1e4932", "1e4932", "inf"),
    ("-Infinity", "inf", "inf"), ("0e99999999999999999999", "+5.", "5"),
  ])
  func `sums have the digits of x86 on every machine`(a: String, b: String, expected: String) {
    #expect(sum(a, b) == expected)
  }

  @Test(arguments: [
    "", " 1", "1 ", "nan", "1e", "1e+", ".", "-", "+-1", "0x", "0x1p", "1.2.3", "1e4933", "1e-4952", "1\0", "infinit",
    "1f",
  ])
  func `malformed and out-of-range numbers are refused`(text: String) { #expect(sum(text, "0") == nil) }

  @Test func `thousands of digits are in range if the exponent says so`() {
    let zeros = String(repeating: "0", count: 5000)
    #expect(sum("0x3\(zeros)p-20000", "0x1.\(zeros)") == "4")
    #expect(sum("3\(zeros)e-5000", "1.\(zeros)") == "4")
    #expect(sum("0x3\(zeros)", "0") == nil)
  }

  #if arch(x86_64)
    @Test(.long, arguments: 1...4 as ClosedRange<UInt64>)
    func `random sums equal those of the processor`(seed: UInt64) {
      var random = SplitMix64(seed: seed)
      func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
      func number() -> String {
        let isHex = Int.random(in: 0..<5, using: &random) == 0
        let alphabet = Array(isHex ? pick(["0123456789abcdef", "08f"]) : pick(["0123456789", "05", "09"]))
        func digits() -> String {
          String((0..<Int.random(in: 1...pick([3, 20, 60]), using: &random)).map { _ in pick(alphabet) })
        }
        let reach = pick([0, 0, 5, 40, 5000]) * (isHex ? 4 : 1)
        let exponent = Int.random(in: -reach...reach, using: &random)
        return pick(["", "-"]) + (isHex ? "0x" : "") + digits() + pick(["", "." + digits()]) + (isHex ? "p" : "e")
          + String(exponent)
      }
      func native(_ text: String) -> Float80? {
        errno = 0
        let value = strtold(text, nil)
        return errno == ERANGE && (value.isInfinite || value == 0) ? nil : value
      }
      func text(_ value: Float80) -> String {
        guard value.isFinite else { return "inf" }
        var room = [UInt8](repeating: 0, count: 5200)
        let count = room.withUnsafeMutableBytes { room in
          withVaList([value]) {
            vsnprintf(room.baseAddress?.assumingMemoryBound(to: CChar.self), room.count, "%.17Lf", $0)
          }
        }
        var text = String(decoding: room.prefix(Int(count)), as: UTF8.self)
        while text.hasSuffix("0") { text.removeLast() }
        return text == "-0." ? "0" : text.hasSuffix(".") ? String(text.dropLast()) : text
      }
      for _ in 0..<3000 {
        let (a, b) = (number(), number())
        let expected = native(a).flatMap { a in native(b).map { text(a + $0) } }
        #expect(sum(a, b) == expected, "\(a) + \(b)")
      }
    }
  #endif
}
