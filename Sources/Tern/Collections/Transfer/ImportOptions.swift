/// How ``TernRecords/importJSONLines(fromFile:options:migration:progress:fileID:line:)`` reads its lines.
/// These are the options of `tern-server --import`: see <doc:ImportAndExport>.
///
/// ```swift
/// var options = ImportOptions()
/// options.existing = .update
/// options.ignoredColumns = ["_id"]
/// try await users.importJSONLines(fromFile: path, options: options)
/// ```
public struct ImportOptions: Sendable {
  /// What an import does with a line whose record already exists.
  public struct Existing: Hashable, Sendable {
    let rule: ExistingRecordRule

    /// The import throws if a line's record already exists.
    public static let refuse: Existing = Existing(rule: .refuse)
    /// The import skips the line, and leaves the existing record unchanged.
    public static let skip: Existing = Existing(rule: .skip)
    /// The line replaces the existing record. Fields that the line lacks are reset.
    public static let replace: Existing = Existing(rule: .replace)
    /// The line's fields are written to the existing record, which keeps its other fields and its lifetime.
    public static let update: Existing = Existing(rule: .update)
  }

  /// The meaning of a date such as `01/02/26`, or of a number in a field of the type `Date`.
  public struct DateForm: Hashable, Sendable {
    let form: DateSpelling.Form

    /// The day comes before the month, so `01/02/26` is 1 February.
    public static let dayFirst: DateForm = DateForm(form: .dmy)
    /// The month comes before the day, so `01/02/26` is 2 January.
    public static let monthFirst: DateForm = DateForm(form: .mdy)
    /// A number counts the seconds since 1970.
    public static let unixSeconds: DateForm = DateForm(form: .unix)
    /// A number counts the milliseconds since 1970.
    public static let unixMilliseconds: DateForm = DateForm(form: .unixMilliseconds)
  }

  /// The meaning of a number that is written as text, such as `"1,234"`.
  public struct DecimalMark: Hashable, Sendable {
    let character: Character

    /// The decimal mark is a point, so `"1,234"` is 1234.
    public static let point: DecimalMark = DecimalMark(character: ".")
    /// The decimal mark is a comma, so `"1,234"` is 1.234.
    public static let comma: DecimalMark = DecimalMark(character: ",")
  }

  /// What the import does with a line whose record already exists. By default, the import throws.
  public var existing: Existing = .refuse
  /// The name of a field with a unique index, by which a line is matched to an existing record. By default, lines are
  /// matched by id.
  public var matchedField: String?
  /// Maps a name in the imported lines to the name of the record's field, where the two differ.
  public var renamedColumns: [String: String] = [:]
  /// The names in the imported lines whose values are dropped.
  public var ignoredColumns: Set<String> = []
  /// The meaning of ambiguous dates. By default, they make the import throw.
  public var dates: DateForm?
  /// The earliest year that a two-digit year can mean, from 1000 to 9900. By default it is 1969, and the import warns
  /// about two-digit years.
  public var yearsFrom: Int?
  /// The time zone for times that do not name their own, such as `Europe/Berlin` or `+01:00`. The default is UTC.
  public var timeZone: String?
  /// The decimal mark of numbers that are written as text. By default, an ambiguous number makes the import throw.
  public var decimalMark: DecimalMark?
  /// Maps a name in the imported lines to the currency of its amounts, such as `€` or `EUR`. The field stores only the
  /// number. An amount with any other currency makes the import throw.
  public var currencies: [String: String] = [:]
  /// The names in the imported lines whose numbers and times may be rounded to fit their fields. Any other value that
  /// would lose digits makes the import throw.
  public var roundedColumns: Set<String> = []
  /// A closure that is called at the end of the import, once for each warning. A warning names the lines with values
  /// that an option or a default has changed. By default, warnings go to the node's log.
  public var onWarning: (@Sendable (String) -> Void)?

  /// Creates the default options.
  public init() {}
}
