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
  /// What happens to a line whose record exists.
  public struct Existing: Hashable, Sendable {
    let rule: ExistingRecordRule

    /// The import throws.
    public static let refuse: Existing = Existing(rule: .refuse)
    /// The record stays as it is.
    public static let skip: Existing = Existing(rule: .skip)
    /// The line becomes the record. Fields that the line lacks are reset.
    public static let replace: Existing = Existing(rule: .replace)
    /// The fields of the line change. The record keeps its other fields and its lifetime.
    public static let update: Existing = Existing(rule: .update)
  }

  /// The meaning of a date such as `01/02/26`, or of a number in a field of the type `Date`.
  public struct DateForm: Hashable, Sendable {
    let form: DateSpelling.Form

    /// `01/02/26` is 1 February.
    public static let dayFirst: DateForm = DateForm(form: .dmy)
    /// `01/02/26` is 2 January.
    public static let monthFirst: DateForm = DateForm(form: .mdy)
    /// A number counts the seconds since 1970.
    public static let unixSeconds: DateForm = DateForm(form: .unix)
    /// A number counts the milliseconds since 1970.
    public static let unixMilliseconds: DateForm = DateForm(form: .unixMilliseconds)
  }

  /// The meaning of a number that is written as text, such as `"1,234"`.
  public struct DecimalMark: Hashable, Sendable {
    let character: Character

    /// `"1,234"` is 1234.
    public static let point: DecimalMark = DecimalMark(character: ".")
    /// `"1,234"` is 1.234.
    public static let comma: DecimalMark = DecimalMark(character: ",")
  }

  /// What happens to a line whose record exists. By default, the import throws.
  public var existing: Existing = .refuse
  /// The name of a field with a unique index, by which a line finds its existing record. By default, the id does that.
  public var matchedField: String?
  /// For each name in the lines that differs from its field's, the name of that field.
  public var renamedColumns: [String: String] = [:]
  /// The names in the lines whose values are dropped.
  public var ignoredColumns: Set<String> = []
  /// The meaning of ambiguous dates. By default, they make the import throw.
  public var dates: DateForm?
  /// The earliest year that two digits can mean, from 1000 to 9900. By default it is 1969, and the import warns.
  public var yearsFrom: Int?
  /// The zone of times that name none, such as `Europe/Berlin` or `+01:00`. By default, it is UTC.
  public var timeZone: String?
  /// The decimal mark of numbers that are written as text. By default, an ambiguous number makes the import throw.
  public var decimalMark: DecimalMark?
  /// Is called at the end with each warning, which names the lines of values that were dropped, emptied or rounded. By
  /// default, warnings go to the node's log.
  public var onWarning: (@Sendable (String) -> Void)?

  /// Creates the default options.
  public init() {}
}
