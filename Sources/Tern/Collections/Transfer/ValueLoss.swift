/// Why a field cannot store a value as the file has it. It stops an import, unless an option for the column accepts it.
enum ValueLoss: Error {
  case currency(String)
  case otherCurrency(named: String)
  /// The text continues a sentence that begins with the value.
  case rounding(String)

  /// Continues a sentence that begins with the value.
  func explanation(column: String, advice: ImportAdvice) -> String {
    switch self {
    case .currency(let currency):
      "would lose its currency: if all amounts of the column are in \(currency), "
        + advice.nameCurrency(column, currency)
    case .otherCurrency(let named): "is not in \(named), the currency of its column: convert the amount"
    case .rounding(let reason): "\(reason): to accept that, \(advice.allowRounding(column))"
    }
  }
}
