// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceReading where Self: ~Copyable {
  /// Counts the items that a Bloom filter has taken as new.
  ///
  /// This is the command `BF.CARD`, available since Redis's module bf 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfCard(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.bfCard(key)) }

  /// Describes the sub-filters of a Bloom filter.
  ///
  /// This is the command `BF.DEBUG`, available since Redis's module bf 1.0.0. Complexity: O(N) in the sub-filters.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfDebug(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.bfDebug(key)) }

  /// Tells whether an item may have been added to a Bloom filter.
  ///
  /// This is the command `BF.EXISTS`, available since Redis's module bf 1.0.0. Complexity: O(k) for each item, with k
  /// hashes.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func bfExists(_ key: some KeyspaceBytes, item: some KeyspaceBytes) throws(TernError) -> Bool {
    try run(.bfExists(key, item: item))
  }

  /// Describes a Bloom filter.
  ///
  /// This is the command `BF.INFO`, available since Redis's module bf 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfInfo(_ key: some KeyspaceBytes) throws(TernError) -> BloomFilterInfo { try run(.bfInfo(key)) }

  /// Tells which items may have been added to a Bloom filter.
  ///
  /// This is the command `BF.MEXISTS`, available since Redis's module bf 1.0.0. Complexity: O(k) for each item, with k
  /// hashes.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func bfMexists(_ key: some KeyspaceBytes, items: [some KeyspaceBytes]) throws(TernError) -> [Bool] {
    try run(.bfMexists(key, items: items))
  }

  /// Returns the next chunk of a Bloom filter.
  ///
  /// This is the command `BF.SCANDUMP`, available since Redis's module bf 1.0.0. Complexity: O(N) in the chunk's size.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfScandump(_ key: some KeyspaceBytes, iterator: Int) throws(TernError) -> BloomFilterChunk? {
    try run(.bfScandump(key, iterator: iterator))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds an item to a Bloom filter, which is created if needed.
  ///
  /// This is the command `BF.ADD`, available since Redis's module bf 1.0.0. Complexity: O(k) for each item, with k
  /// hashes.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bfAdd(_ key: some KeyspaceBytes, item: some KeyspaceBytes) throws(TernError) -> Bool {
    try run(.bfAdd(key, item: item))
  }

  /// Adds items to a Bloom filter, which is created with these options if needed.
  ///
  /// This is the command `BF.INSERT`, available since Redis's module bf 1.0.0. Complexity: O(k) for each item, with k
  /// hashes.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bfInsert(
    _ key: some KeyspaceBytes, capacity: Int? = nil, error: Double? = nil, expansion: Int? = nil,
    nocreate: Bool = false, nonscaling: Bool = false, items: [some KeyspaceBytes]
  ) throws(TernError) -> [Bool] {
    try run(
      .bfInsert(
        key, capacity: capacity, error: error, expansion: expansion, nocreate: nocreate, nonscaling: nonscaling,
        items: items))
  }

  /// Restores a chunk that BF.SCANDUMP has returned.
  ///
  /// This is the command `BF.LOADCHUNK`, available since Redis's module bf 1.0.0. Complexity: O(N) in the chunk's size.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfLoadchunk(_ key: some KeyspaceBytes, iterator: Int, data: some KeyspaceBytes) throws(TernError) {
    try run(.bfLoadchunk(key, iterator: iterator, data: data))
  }

  /// Adds items to a Bloom filter, which is created if needed.
  ///
  /// This is the command `BF.MADD`, available since Redis's module bf 1.0.0. Complexity: O(k) for each item, with k
  /// hashes.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func bfMadd(_ key: some KeyspaceBytes, items: [some KeyspaceBytes]) throws(TernError)
    -> [Bool]
  { try run(.bfMadd(key, items: items)) }

  /// Creates an empty Bloom filter.
  ///
  /// This is the command `BF.RESERVE`, available since Redis's module bf 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func bfReserve(
    _ key: some KeyspaceBytes, errorRate: Double, capacity: Int, expansion: Int? = nil, nonscaling: Bool = false
  ) throws(TernError) {
    try run(.bfReserve(key, errorRate: errorRate, capacity: capacity, expansion: expansion, nonscaling: nonscaling))
  }
}

extension KeyspaceCommand {
  /// Adds an item to a Bloom filter, which is created if needed. This is the command `BF.ADD`.
  public static func bfAdd(_ key: some KeyspaceBytes, item: some KeyspaceBytes) -> Self
  where Value == Bool { Self(.init("BF.ADD").value(key).value(item)) { try $0.asBool() } }
  /// Counts the items that a Bloom filter has taken as new. This is the command `BF.CARD`.
  public static func bfCard(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("BF.CARD").value(key)) { try $0.asInteger() }
  }
  /// Describes the sub-filters of a Bloom filter. This is the command `BF.DEBUG`.
  public static func bfDebug(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("BF.DEBUG").value(key)) { try $0.asBytesArray() }
  }
  /// Tells whether an item may have been added to a Bloom filter. This is the command `BF.EXISTS`.
  public static func bfExists(_ key: some KeyspaceBytes, item: some KeyspaceBytes) -> Self
  where Value == Bool { Self(.init("BF.EXISTS").value(key).value(item)) { try $0.asBool() } }
  /// Describes a Bloom filter. This is the command `BF.INFO`.
  public static func bfInfo(_ key: some KeyspaceBytes) -> Self where Value == BloomFilterInfo {
    Self(.init("BF.INFO").value(key)) { try $0.asBloomFilterInfo() }
  }
  /// Adds items to a Bloom filter, which is created with these options if needed. This is the command `BF.INSERT`.
  public static func bfInsert(
    _ key: some KeyspaceBytes, capacity: Int? = nil, error: Double? = nil, expansion: Int? = nil,
    nocreate: Bool = false, nonscaling: Bool = false, items: [some KeyspaceBytes]
  ) -> Self where Value == [Bool] {
    Self(
      .init("BF.INSERT").value(key).part(capacity, after: "CAPACITY").part(error, after: "ERROR").part(
        expansion, after: "EXPANSION"
      ).word("NOCREATE", if: nocreate).word("NONSCALING", if: nonscaling).word("ITEMS").values(items)
    ) { try $0.asBoolArray() }
  }
  /// Restores a chunk that BF.SCANDUMP has returned. This is the command `BF.LOADCHUNK`.
  public static func bfLoadchunk(
    _ key: some KeyspaceBytes, iterator: Int, data: some KeyspaceBytes
  ) -> Self where Value == Void { Self(.init("BF.LOADCHUNK").value(key).value(iterator).value(data)) { _ in } }
  /// Adds items to a Bloom filter, which is created if needed. This is the command `BF.MADD`.
  public static func bfMadd(_ key: some KeyspaceBytes, items: [some KeyspaceBytes]) -> Self
  where Value == [Bool] { Self(.init("BF.MADD").value(key).values(items)) { try $0.asBoolArray() } }
  /// Tells which items may have been added to a Bloom filter. This is the command `BF.MEXISTS`.
  public static func bfMexists(_ key: some KeyspaceBytes, items: [some KeyspaceBytes]) -> Self
  where Value == [Bool] { Self(.init("BF.MEXISTS").value(key).values(items)) { try $0.asBoolArray() } }
  /// Creates an empty Bloom filter. This is the command `BF.RESERVE`.
  public static func bfReserve(
    _ key: some KeyspaceBytes, errorRate: Double, capacity: Int, expansion: Int? = nil, nonscaling: Bool = false
  ) -> Self where Value == Void {
    Self(
      .init("BF.RESERVE").value(key).value(errorRate).value(capacity).part(expansion, after: "EXPANSION").word(
        "NONSCALING", if: nonscaling)
    ) { _ in }
  }
  /// Returns the next chunk of a Bloom filter. This is the command `BF.SCANDUMP`.
  public static func bfScandump(_ key: some KeyspaceBytes, iterator: Int) -> Self
  where Value == BloomFilterChunk? {
    Self(.init("BF.SCANDUMP").value(key).value(iterator)) { try $0.asBloomFilterChunk() }
  }
}
