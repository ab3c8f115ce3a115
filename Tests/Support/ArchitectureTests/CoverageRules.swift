/// The simulator can only miss a case of an enum that is in its list.
enum CoverageRules {
  static let listPath = "Tests/Simulate/Trials/ReachedCases.swift"

  /// The types that conform to `CoveredCase`, and that the list lacks.
  static func unlisted(_ types: [TypeText], in list: SourceText) -> [String] {
    let listed = Set(list.lines.flatMap { $0.code.split(whereSeparator: { " [],".contains($0) }) })
    let covered = types.filter { $0.name != "CoveredCase" && $0.lines[0].code.contains("CoveredCase") }
    return covered.map(\.name).filter { !listed.contains("\($0).self") }
  }
}
