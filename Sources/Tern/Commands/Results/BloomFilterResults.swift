internal import TernEngine

/// The size and settings of a Bloom filter, as `bfInfo` returns them.
public struct BloomFilterInfo: Hashable, Sendable {
  /// The number of items that fit before the filter grows, or is full.
  public var capacity: Int
  /// The number of bytes that the filter needs when it is full.
  public var size: Int
  /// The number of sub-filters. Each one makes a lookup slower.
  public var filterCount: Int
  /// The number of items that were added, not counting those that the filter considered already present.
  public var itemCount: Int
  /// The factor by which each new sub-filter's capacity exceeds the previous one's, or nil if the filter does not grow.
  public var expansion: Int?
}

/// A part of a Bloom filter: the result of `bfScandump`, and the arguments of `bfLoadchunk`.
public struct BloomFilterChunk: Hashable, Sendable {
  /// The position in the dump after this chunk. Pass it to the next call of `bfScandump`.
  public var iterator: Int
  /// The bytes of this part of the filter.
  public var data: Bytes
}

extension Reply {
  func asBool(_ call: StaticString = #function) throws(TernError) -> Bool {
    // A filter that has become full ends the list of results with an error.
    if case .bytes(let line) = self, integer == nil { throw TernError(CommandError(String(line))) }
    return try asInteger(call) != 0
  }

  func asBoolArray(_ call: StaticString = #function) throws(TernError) -> [Bool] {
    try list(call) { (element) throws(TernError) in try element.asBool(call) }
  }

  func asBloomFilterInfo(_ call: StaticString = #function) throws(TernError) -> BloomFilterInfo {
    func number(_ name: String) throws(TernError) -> Int { try field(name, call).asInteger(call) }
    return BloomFilterInfo(
      capacity: try number("Capacity"), size: try number("Size"), filterCount: try number("Number of filters"),
      itemCount: try number("Number of items inserted"), expansion: try self["Expansion rate"].asOptionalInteger(call))
  }

  /// nil after the last chunk.
  func asBloomFilterChunk(_ call: StaticString = #function) throws(TernError) -> BloomFilterChunk? {
    let parts: [Reply] = try exactly(2, "an iterator and bytes", call)
    let iterator: Int = try parts[0].asInteger(call)
    return iterator == 0 ? nil : BloomFilterChunk(iterator: iterator, data: try parts[1].asBytes(call))
  }
}
