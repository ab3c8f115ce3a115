/// The result of `increx`: the number at the key after the command, and the amount by which it changed.
public struct BoundedIncrement: Hashable, Sendable {
  /// The number at the key after the command. Read it with `.as(Int.self)` or `.as(Double.self)`.
  public var value: Bytes
  /// The amount by which the number changed. It is `0` if a bound or a condition prevented the change.
  public var applied: Bytes
  /// Creates a result from the new number and the amount by which it changed.
  public init(value: Bytes, applied: Bytes) {
    self.value = value
    self.applied = applied
  }
}

extension Reply {
  func asBoundedIncrement(_ call: StaticString = #function) throws(TernError) -> BoundedIncrement {
    let parts = try exactly(2, "a number and its change", call)
    return BoundedIncrement(value: try parts[0].asBytes(call), applied: try parts[1].asBytes(call))
  }
}
