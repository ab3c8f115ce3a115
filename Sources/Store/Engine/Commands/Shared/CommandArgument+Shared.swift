/// Arguments that many commands share.
extension CommandArgument {
  /// The command's only or first key.
  package static let key = CommandArgument("key", .key, keySpec: 0)
  package static let keys = CommandArgument("key", .key, keySpec: 0, multiple: true)

  /// The condition on the present expiry.
  package static func expiryCondition(since: StaticString? = nil) -> CommandArgument {
    CommandArgument(
      "condition",
      .oneOf([
        CommandArgument("nx", .pureToken, token: "NX"),
        CommandArgument("xx", .pureToken, token: "XX"),
        CommandArgument("gt", .pureToken, token: "GT"),
        CommandArgument("lt", .pureToken, token: "LT"),
      ]), since: since, optional: true)
  }

  /// Several fields of a hash, preceded by their number.
  package static let fields = CommandArgument(
    "fields",
    .block([
      CommandArgument("numfields", .integer),
      CommandArgument("field", .string, multiple: true),
    ]), token: "FIELDS")

  /// The unit of a distance.
  package static let unit = CommandArgument(
    "unit",
    .oneOf([
      CommandArgument("m", .pureToken, token: "M"),
      CommandArgument("km", .pureToken, token: "KM"),
      CommandArgument("ft", .pureToken, token: "FT"),
      CommandArgument("mi", .pureToken, token: "MI"),
    ]))

  package static let order = CommandArgument(
    "order",
    .oneOf([
      CommandArgument("asc", .pureToken, token: "ASC"),
      CommandArgument("desc", .pureToken, token: "DESC"),
    ]), optional: true)

  package static let limit = CommandArgument(
    "limit",
    .block([
      CommandArgument("offset", .integer),
      CommandArgument("count", .integer),
    ]), token: "LIMIT", optional: true)

  /// How to combine the scores of a member that is in several sorted sets.
  package static let aggregate = CommandArgument(
    "aggregate",
    .oneOf([
      CommandArgument("sum", .pureToken, token: "SUM"),
      CommandArgument("min", .pureToken, token: "MIN"),
      CommandArgument("max", .pureToken, token: "MAX"),
      CommandArgument("count", .pureToken, token: "COUNT", since: "8.8.0"),
    ]), token: "AGGREGATE", optional: true)

  package static let withScores = CommandArgument("withscores", .pureToken, token: "WITHSCORES", optional: true)
}
