internal import TernEngine

/// Reads numbers with either decimal mark and with groups of digits. It keeps all digits, and refuses a number that has
/// two meanings, or a currency that the user has not named.
struct NumberSpelling {
  /// The decimal mark that the user has named.
  var mark: Character?
  /// Whether `1.234` is a fraction. That holds in JSON and between commas, since spreadsheets with a decimal comma use
  /// other delimiters.
  var expectsPoint: Bool = true
  /// The currency that the user has named for the column.
  var currency: String?
  var advice: ImportAdvice = .commandLine

  private static let invalid = Malformed("is not a number")
  /// The signs that stand for only one currency, unlike `$` or `kr`.
  private static let currencyCodes: [String: String] = [
    "€": "EUR", "£": "GBP", "₹": "INR", "US$": "USD", "A$": "AUD", "R$": "BRL", "zł": "PLN", "Kč": "CZK", "Ft": "HUF",
    "円": "JPY",
  ]

  static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }

  /// - Parameter onMissingDigits: is called for an integer such as `1.2E+15`, whose last digits the file lacks
  func json(
    of bytes: ArraySlice<UInt8>, isInteger: Bool, onMissingDigits: () throws -> Void = {}
  ) throws -> ArraySlice<UInt8> {
    if isJSON(bytes, isInteger: isInteger) { return bytes }
    let amount = try Amount(Substring(decoding: bytes, as: UTF8.self))
    var text: Substring = amount.number
    let isNegative: Bool = amount.isNegative
    let exponent: Substring = text.drop { $0 != "e" && $0 != "E" }
    text = text[..<exponent.startIndex]
    guard let power: Int = exponent.isEmpty ? 0 : Int(exponent.dropFirst()), text.utf8.contains(where: Self.isDigit)
    else { throw Self.invalid }
    // Scientific notation has no groups of digits, so its mark is not ambiguous.
    let mark: Character? =
      if let named: Character = self.mark {
        named
      } else if exponent.isEmpty {
        try decimalMark(in: text, mayBeGrouped: isInteger || amount.currency != nil)
      } else {
        text.last(where: { $0 == "." || $0 == "," })
      }
    let whole: Substring = text.prefix { $0 != mark }
    let fraction: Substring = text[whole.endIndex...].dropFirst()
    guard let digits: Substring = Self.ungrouped(whole)?.drop(while: { $0 == "0" }),
      fraction.utf8.allSatisfy(Self.isDigit), exponent.isEmpty || whole.utf8.allSatisfy(Self.isDigit)
    else {
      throw self.mark.map { Malformed("is not a number with the decimal mark '\($0)'") } ?? Self.invalid
    }
    if let found: Substring = amount.currency { try check(currency: String(found)) }
    if isInteger, power > fraction.count { try onMissingDigits() }
    return ArraySlice(
      "\(isNegative ? "-" : "")\(digits.isEmpty ? "0" : digits)\(fraction.isEmpty ? "" : ".")\(fraction)\(exponent)"
        .utf8)
  }

  private func check(currency found: String) throws(ValueLoss) {
    guard let named: String = currency else { throw ValueLoss.currency(found) }
    let isNamed: Bool = Self.currencyCodes[found, default: found] == Self.currencyCodes[named, default: named]
    guard isNamed else { throw ValueLoss.otherCurrency(named: readable(named.utf8)) }
  }

  /// A shortcut for the usual numbers.
  private func isJSON(_ bytes: ArraySlice<UInt8>, isInteger: Bool) -> Bool {
    let whole: ArraySlice<UInt8> = bytes.prefix(while: Self.isDigit)
    let rest: ArraySlice<UInt8> = bytes[whole.endIndex...]
    guard whole.count == 1 || whole.count > 1 && whole.first != UInt8(ascii: "0") else { return false }
    guard !rest.isEmpty else { return true }
    guard expectsPoint, mark != ",", !isInteger, rest.count > 1, rest.first == UInt8(ascii: ".") else { return false }
    return rest.dropFirst().allSatisfy(Self.isDigit)
  }

  /// - Parameter mayBeGrouped: whether `1.234` is doubtful even where a point is expected, as in an amount of money
  private func decimalMark(in text: Substring, mayBeGrouped: Bool) throws(Malformed) -> Character? {
    guard let last: Character = text.last(where: { $0 == "." || $0 == "," }), text.count(where: { $0 == last }) == 1
    else { return nil }
    guard Self.ungrouped(text) != nil, last == "," || mayBeGrouped || !expectsPoint else { return last }
    throw Malformed("is ambiguous, since '\(last)' may mark decimals or thousands: \(advice.decimalMark)")
  }

  /// nil unless it has only digits, or groups of three with one kind of separator.
  private static func ungrouped(_ text: Substring) -> String? {
    guard let separator: Character = text.first(where: { !$0.utf8.allSatisfy(isDigit) }) else { return String(text) }
    let groups: [Substring] = text.split(separator: separator, omittingEmptySubsequences: false)
    guard ".,' \u{A0}\u{202F}\u{2019}".contains(separator), text.first != "0",
      (1...3).contains(groups.first?.count ?? 0),
      groups.dropFirst().allSatisfy({ $0.count == 3 }), groups.allSatisfy({ $0.utf8.allSatisfy(isDigit) })
    else { return nil }
    return groups.joined()
  }
}

/// A number with its sign and currency in any of the usual positions: `-$5`, `$-5`, `(5.00)`, `12,50 €` or `CHF 5`.
private struct Amount {
  private static let currencyWords: Set<Substring> = [
    "R$", "US$", "A$", "C$", "kr", "kr.", "Fr.", "zł", "Kč", "Ft", "lei", "руб.", "円", "元", "USD", "EUR", "GBP", "CHF",
    "JPY", "CNY", "CAD", "AUD", "NZD", "SEK", "NOK", "DKK", "PLN", "CZK", "HUF", "RON", "INR", "BRL", "MXN", "ZAR",
  ]

  private(set) var number: Substring
  private(set) var isNegative: Bool = false
  private(set) var currency: Substring?
  private var hasSign: Bool = false

  init(_ text: Substring) throws(Malformed) {
    number = text
    takeSign()
    takeCurrency(number.prefix { !$0.isNumber && !$0.isWhitespace && !"+-\u{2212}(".contains($0) })
    takeSign()
    let suffixCount: Int = number.reversed().prefix { !$0.isNumber && !$0.isWhitespace }.count
    takeCurrency(number.suffix(suffixCount))
    guard !number.isEmpty else { throw Malformed("is not a number") }
  }

  /// Accountants put a negative amount in parentheses.
  private mutating func takeSign() {
    guard !hasSign, let first: Character = number.first else { return }
    let hasParentheses: Bool = first == "(" && number.last == ")"
    isNegative = hasParentheses || first == "-" || first == "\u{2212}"
    hasSign = isNegative || first == "+"
    if hasSign { number = number.dropFirst().dropLast(hasParentheses ? 1 : 0) }
  }

  /// - Parameter word: the start or the end of `number`
  private mutating func takeCurrency(_ word: Substring) {
    let isSign: Bool = word.count == 1 && word.first?.isCurrencySymbol == true
    guard currency == nil, isSign || Self.currencyWords.contains(word) else { return }
    currency = word
    number = word.startIndex == number.startIndex ? number[word.endIndex...] : number[..<word.startIndex]
    number = number.drop(while: \.isWhitespace)
    while number.last?.isWhitespace == true { number = number.dropLast() }
  }
}
