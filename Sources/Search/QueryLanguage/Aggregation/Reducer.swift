internal import TernEngine

/// `REDUCE function count argument … [AS name]`
struct Reducer {
  enum Kind: String {
    case count, sum, min, max, avg, stddev, quantile, tolist
    case countDistinct = "count_distinct"
    /// Exact as well.
    case countDistinctish = "count_distinctish"
    case firstValue = "first_value"
    case randomSample = "random_sample"
  }

  static let sampleSizeMax: Int = 1000

  let kind: Kind
  var name: [UInt8]
  private(set) var property: [UInt8]?
  /// `FIRST_VALUE … BY property [ASC | DESC]`
  private(set) var order: (property: [UInt8], isAscending: Bool)?
  /// The quantile, or the size of the sample.
  private var amount: Double = 0

  @_optimize(none)
  init(_ function: [UInt8], _ arguments: [[UInt8]]) throws(CommandError) {
    guard let kind: Kind = Kind(rawValue: excerpt(function).lowercased()) else {
      throw CommandError("No such reducer: \(excerpt(function))")
    }
    self.kind = kind
    name = Array("__generated_alias".utf8) + function
    for (i, argument) in arguments.enumerated() { name += (i > 0 ? [44] : []) + argument.asProperty }
    name = name.map(\.asciiLowercased)

    let title: String = kind.rawValue.uppercased()
    var expected: Int = kind == .count ? 0 : kind == .quantile || kind == .randomSample ? 2 : 1
    if kind == .firstValue, arguments.count > 1, arguments[1].spells("by") { expected = 3 }
    guard arguments.count >= expected else { throw CommandError("Missing arguments for \(title)") }
    property = arguments.first?.asProperty
    if expected == 3 {
      order = (arguments[2].asProperty, arguments.count == 3 || !arguments[3].spells("desc"))
      if arguments.count > 3, arguments[3].spells("asc") || arguments[3].spells("desc") { expected = 4 }
    } else if expected == 2 {
      amount = RowValue.text(arguments[1]).asNumber ?? -1
      guard kind != .quantile || (amount >= 0 && amount <= 1) else {
        throw CommandError("Percentage must be between 0.0 and 1.0")
      }
      guard amount >= 0, amount <= Double(Self.sampleSizeMax) else {
        throw CommandError("Sample size must be between 0 and \(Self.sampleSizeMax)")
      }
      // The resolution of an estimate, which an exact quantile does not need.
      if kind == .quantile, arguments.count == 3 { expected = 3 }
    }
    guard arguments.count == expected else {
      throw CommandError("Unknown argument `\(excerpt(arguments[expected]))` for \(title)")
    }
  }

  /// What a reducer knows of one group.
  struct State {
    fileprivate var count: Int = 0
    /// The sum, the extreme, or the mean so far.
    fileprivate var number: Double = 0
    /// The sum of the squared deviations from the mean (Welford's method).
    fileprivate var squares: Double = 0
    /// For FIRST_VALUE, the value and its sort key.
    fileprivate var values: [RowValue] = []
    fileprivate var seen: Set<RowValue> = []
  }

  /// Returns by how many bytes the state has grown. A list counts as its elements, so results are never lists of lists.
  func add(_ value: RowValue?, sortKey: RowValue?, to state: inout State) -> Int {
    if kind == .count {
      state.count += 1
      return 0
    }
    if kind == .firstValue { return offer(value ?? .null, sortKey ?? .null, &state) }
    guard let value, value != .null else { return 0 }
    guard case .list(let elements) = value else { return add(element: value, &state) }
    var bytes: Int = 0
    for element in elements { bytes += add(element: element, &state) }
    return bytes
  }

  private func offer(_ value: RowValue, _ key: RowValue, _ state: inout State) -> Int {
    if let best: RowValue = state.values.last {
      guard let order, key != .null, best == .null || key.compare(best) == (order.isAscending ? -1 : 1) else {
        return 0
      }
    }
    let before: Int = state.values.reduce(0) { $0 + $1.bytes }
    state.values = [value, key]
    return value.bytes + key.bytes - before
  }

  private func add(element value: RowValue, _ state: inout State) -> Int {
    switch kind {
    case .countDistinct, .countDistinctish, .tolist:
      guard state.seen.insert(value).inserted else { return 0 }
      if kind == .tolist { state.values.append(value) }
      return value.bytes + 48
    case .randomSample: return sample(value, &state)
    default: break
    }
    guard let number: Double = value.asNumber else { return 0 }
    state.count += 1
    switch kind {
    case .min: if state.count == 1 || number < state.number { state.number = number }
    case .max: if state.count == 1 || number > state.number { state.number = number }
    case .stddev:
      let deviation: Double = number - state.number
      state.number += deviation / Double(state.count)
      state.squares += deviation * (number - state.number)
    case .quantile:
      state.values.append(.number(number))
      return 32
    default: state.number += number
    }
    return 0
  }

  /// Reservoir sampling, with a hash of the count for randomness: the same rows give the same sample.
  private func sample(_ value: RowValue, _ state: inout State) -> Int {
    state.count += 1
    if state.values.count < Int(amount) {
      state.values.append(value)
      return value.bytes
    }
    var hash: UInt64 = UInt64(state.count) &* 0x9E37_79B9_7F4A_7C15
    hash = (hash ^ hash >> 30) &* 0xBF58_476D_1CE4_E5B9
    let slot: Int = Int((hash ^ hash >> 27) % UInt64(state.count))
    guard slot < state.values.count else { return 0 }
    defer { state.values[slot] = value }
    return value.bytes - state.values[slot].bytes
  }

  func result(_ state: State, _ limit: WorkLimit) throws(CommandError) -> RowValue {
    switch kind {
    case .count: return .number(Double(state.count))
    case .countDistinct, .countDistinctish: return .number(Double(state.seen.count))
    case .sum, .min, .max: return .number(state.number)
    case .avg: return .number(state.number / Double(Swift.max(1, state.count)))
    case .stddev: return .number((state.squares / Double(Swift.max(1, state.count - 1))).squareRoot())
    case .tolist, .randomSample: return .list(state.values)
    case .firstValue: return state.values.first ?? .null
    case .quantile:
      guard state.count > 0 else { return .number(.nan) }
      let order: [Int] = try sortedIndices(state.count, limit, nanoseconds: 20) {
        state.values[$0].compare(state.values[$1]) < 0
      }
      return state.values[order[Swift.max(1, Int((amount * Double(state.count)).rounded(.up))) - 1]]
    }
  }
}
