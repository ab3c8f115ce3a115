import TernEngine
import TernQueryLanguage
import TernWire
import TestSupport
import Testing

@Suite struct ExpressionTests {
  private static let row: [String: RowValue] = [
    "s": .text(bytes("Arctic Tern")), "n": .number(7), "when": .number(951_827_696),
    "at": .text(bytes("10.1228,54.3233")),
  ]

  private static func result(_ text: [UInt8]) -> String {
    outcome {
      let expression: TernQueryLanguage.Expression = try text.withUnsafeBytes {
        try TernQueryLanguage.Expression(parsing: $0)
      }
      return show(try expression.evaluate(expression.properties.map { row[string($0)] }))
    }
  }

  private static let table: [(input: String, expected: String)] = examples(
    #"""
    1 + @n*2 - 3  ->  12
    format('%s %s %s %s %s %s', @n/3, @n%4, 2^3^2, (1+2)*-3, 8/2/2, -@n)  ->  2.33333333333 3 64 -9 2 -7
    format('%s %s %s %s %s', 1/0, 10^15, 10^20, 0.1+0.2, 1/3000000)  ->  nan 1000000000000000 1e+20 0.3 \#
    3.33333333333e-07
    format('%s %s %s %s %s', floor(-1.5), ceil(1.2), abs(-2), log2(8), sqrt(@s))  ->  -2 2 2 3 nan
    format('%s %s %s', sqrt(@n), log(@n), EXP(1))  ->  2.64575131106 1.94591014906 2.71828182846
    format('%s%s%s%s%s%s%s', @n==7, @n!='7', !(@n>=8), @s<'B', 0||2, exists(@m), 1||0&&0)  ->  1011101
    exists(@m) && @m>9 || case(@n<=7, 0, @m)  ->  0
    case(NULL, @m, "a\"b")  ->  a"b
    format('%s %s %s %s%%', upper(@s), lower('MÖWE'), substr(@s,7,-1), substr(@s,-4,1e30))  ->  ARCTIC TERN möwe Ter \#
    Tern%
    format('%s %s %s %s', strlen(@s), startswith(@s,'Arc'), contains(@s,'r'), to_number('2.50'))  ->  11 1 2 2.5
    split(' a, b,,c ')  ->  [a,b,c]
    format('%s %s %s %s', timefmt(@when), minute(@when), hour(@when), day(@when))  ->  2000-02-29T12:34:56Z \#
    951827640 951825600 951782400
    format('%s %s %s', month(@when), year(@when), monthofyear(@when))  ->  949363200 2000 1
    format('%s %s %s %s', dayofweek(@when), dayofmonth(@when), dayofyear(@when), year(1e300))  ->  2 29 59 (null)
    timefmt(-1, '%c %j %I%p %G-%V %q')  ->  Wed Dec 31 23:59:59 1969 365 11PM 1970-01 %q
    parsetime('29 feb 2000 1:34:56 PM +01:00', '%d %b %Y %r %z')  ->  951827696
    parsetime('2000-13-01', '%F')  ->  null
    geodistance(@at,10.2167,54.4)  ->  10479.11
    @n-1  ->  -Syntax error at offset 2 near '-1'
    1 +  ->  -Syntax error at offset 2 near '1'
    @m + 1  ->  -m: has no value, consider using EXISTS if applicable
    @s + 1  ->  -Could not convert value to a number
    sing(@n)  ->  -Unknown function name 'sing'
    substr(@s)  ->  -Invalid number of arguments (1) for function 'substr'
    format('%s')  ->  -Not enough arguments for format
    """#)

  @Test func `operators and functions give Redis Stack's results`() {
    for (input, expected) in Self.table { #expect(Self.result(bytes(input)) == expected) }
  }

  @Test(arguments: testSeeds(1...1)) func `a formatted time parses to itself`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    for time in [-62_135_596_800, 253_402_300_799]
      + (0..<200).map({ _ in Int.random(in: -6 << 33...29 << 33, using: &random) })
    {
      #expect(Self.result(bytes("parsetime(timefmt(\(time)), '%FT%TZ')")) == "\(time)")
    }
  }

  @Test func `limits give errors, and long chains need no stack`() async {
    let nested: @Sendable (Int) -> [UInt8] = {
      bytes(String(repeating: "0||1&&1==0+1*1^abs(", count: $0) + "1" + String(repeating: ")", count: $0))
    }
    #expect(await onSmallStack { Self.result(nested(63)) } == "1")
    #expect(Self.result(nested(64)) == "-The expression has more than 64 levels of nesting")
    #expect(await onSmallStack { Self.result(bytes(String(repeating: "1+", count: 4095) + "1")) } == "4096")
    #expect(
      Self.result(bytes(String(repeating: "1+", count: 4096) + "1")) == "-The expression has more than 4096 operands")
  }

  @Test(arguments: testSeeds(1...1)) func `damaged expressions never trap`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let inputs: [String] = Self.table.map(\.input)
    #expect((0..<3000).count { _ in !Self.result(mutated(inputs, &random)).hasPrefix("-") } > 100)
  }
}
