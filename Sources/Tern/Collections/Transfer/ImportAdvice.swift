internal import TernEngine

/// The remedies that an import's errors and warnings name, in the terms of the command line or of Swift.
struct ImportAdvice: Sendable {
  let dateOrder: String
  let unixTime: String
  let century: String
  let decimalMark: String
  let dropColumn: String
  let keepFields: String
  let renameOrIgnore: @Sendable (_ column: String) -> String
  let nameCurrency: @Sendable (_ column: String, _ currency: String) -> String
  let allowRounding: @Sendable (_ column: String) -> String

  static let commandLine: ImportAdvice = ImportAdvice(
    dateOrder: "add --dates dmy or --dates mdy",
    unixTime: "add --dates unix or unix-ms",
    century: "--years-from chooses other years",
    decimalMark: "add --decimal point or --decimal comma",
    dropColumn: "drop one with --ignore",
    keepFields: "--existing update keeps it",
    renameOrIgnore: { "add --rename \(ShellWord.quoted($0 + "=FIELD")) or --ignore \(ShellWord.quoted($0))" },
    nameCurrency: { "add --currency \(ShellWord.quoted($0 + "=" + $1))" },
    allowRounding: { "add --round \(ShellWord.quoted($0))" })

  static let swift: ImportAdvice = ImportAdvice(
    dateOrder: "set ImportOptions.dates to .dayFirst or .monthFirst",
    unixTime: "set ImportOptions.dates to .unixSeconds or .unixMilliseconds",
    century: "ImportOptions.yearsFrom chooses other years",
    decimalMark: "set ImportOptions.decimalMark",
    dropColumn: "add one to ImportOptions.ignoredColumns",
    keepFields: "with ImportOptions.existing set to .update, it is kept",
    renameOrIgnore: { "add '\($0)' to ImportOptions.renamedColumns or ignoredColumns" },
    nameCurrency: { "set ImportOptions.currencies[\"\($0)\"] to \"\($1)\"" },
    allowRounding: { "add '\($0)' to ImportOptions.roundedColumns" })
}
