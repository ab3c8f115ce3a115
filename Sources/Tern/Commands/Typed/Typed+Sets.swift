// Generated from the command table. To update it, run `swift run tern-generate`.

extension KeyspaceReading where Self: ~Copyable {
  /// Counts the members of a set.
  ///
  /// This is the command `SCARD`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func scard(_ key: some KeyspaceBytes) throws(TernError) -> Int { try run(.scard(key)) }

  /// Returns the members of the first set that no other has.
  ///
  /// This is the command `SDIFF`, available since Redis 1.0.0. Complexity: O(N) in the members of all sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sdiff(keys: [some KeyspaceBytes]) throws(TernError) -> [Bytes] {
    try run(.sdiff(keys: keys))
  }

  /// Returns the members that all sets have.
  ///
  /// This is the command `SINTER`, available since Redis 1.0.0. Complexity: O(N*M): N members of the smallest set, M
  /// sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sinter(keys: [some KeyspaceBytes]) throws(TernError) -> [Bytes] {
    try run(.sinter(keys: keys))
  }

  /// Counts the members that all sets have.
  ///
  /// This is the command `SINTERCARD`, available since Redis 7.0.0. Complexity: O(N*M): N members of the smallest set,
  /// M sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sintercard(keys: [some KeyspaceBytes], limit: Int? = nil) throws(TernError) -> Int {
    try run(.sintercard(keys: keys, limit: limit))
  }

  /// Tells whether a set has a member.
  ///
  /// This is the command `SISMEMBER`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sismember(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.sismember(key, member: member))
  }

  /// Returns all members of a set.
  ///
  /// This is the command `SMEMBERS`, available since Redis 1.0.0. Complexity: O(N) in the members of the set.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func smembers(_ key: some KeyspaceBytes) throws(TernError) -> [Bytes] { try run(.smembers(key)) }

  /// Tells which of the given members a set has.
  ///
  /// This is the command `SMISMEMBER`, available since Redis 6.2.0. Complexity: O(N) in the members given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func smismember(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.smismember(key, members: members))
  }

  /// Returns members of a set by chance.
  ///
  /// This is the command `SRANDMEMBER`, available since Redis 1.0.0. Complexity: O(N) in the members returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func srandmember(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError) -> [Bytes] {
    try run(.srandmember(key, count: count))
  }

  /// Walks over the members of a set in steps.
  ///
  /// This is the command `SSCAN`, available since Redis 2.8.0. Complexity: O(1) a call, O(N) for all members.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sscan(_ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil) throws(TernError)
    -> ScanPage<[Bytes]>
  { try run(.sscan(key, cursor: cursor, pattern: pattern, count: count)) }

  /// Returns the members that any of the sets has.
  ///
  /// This is the command `SUNION`, available since Redis 1.0.0. Complexity: O(N) in the members of all sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func sunion(keys: [some KeyspaceBytes]) throws(TernError) -> [Bytes] {
    try run(.sunion(keys: keys))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds members to a set.
  ///
  /// This is the command `SADD`, available since Redis 1.0.0. Complexity: O(N) in the members given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func sadd(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> Int
  { try run(.sadd(key, members: members)) }

  /// Keeps the members of the first set that no other has.
  ///
  /// This is the command `SDIFFSTORE`, available since Redis 1.0.0. Complexity: O(N) in the members of all sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func sdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) throws(TernError) -> Int { try run(.sdiffstore(destination: destination, keys: keys)) }

  /// Keeps the members that all sets have.
  ///
  /// This is the command `SINTERSTORE`, available since Redis 1.0.0. Complexity: O(N*M): N members of the smallest set,
  /// M sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func sinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) throws(TernError) -> Int { try run(.sinterstore(destination: destination, keys: keys)) }

  /// Moves a member from a set to another.
  ///
  /// This is the command `SMOVE`, available since Redis 1.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func smove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, member: some KeyspaceBytes
  ) throws(TernError) -> Int { try run(.smove(source: source, destination: destination, member: member)) }

  /// Takes members of a set by chance.
  ///
  /// This is the command `SPOP`, available since Redis 1.0.0. Complexity: O(N) in the members returned.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func spop(_ key: some KeyspaceBytes, count: Int? = nil) throws(TernError) -> [Bytes] {
    try run(.spop(key, count: count))
  }

  /// Removes members of a set.
  ///
  /// This is the command `SREM`, available since Redis 1.0.0. Complexity: O(N) in the members given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func srem(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) throws(TernError) -> Int
  { try run(.srem(key, members: members)) }

  /// Keeps the members that any of the sets has.
  ///
  /// This is the command `SUNIONSTORE`, available since Redis 1.0.0. Complexity: O(N) in the members of all sets.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func sunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes]
  ) throws(TernError) -> Int { try run(.sunionstore(destination: destination, keys: keys)) }
}

extension KeyspaceCommand {
  /// Adds members to a set. This is the command `SADD`.
  public static func sadd(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == Int { Self(.init("SADD").value(key).values(members)) { try $0.asInteger() } }
  /// Counts the members of a set. This is the command `SCARD`.
  public static func scard(_ key: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("SCARD").value(key)) { try $0.asInteger() }
  }
  /// Returns the members of the first set that no other has. This is the command `SDIFF`.
  public static func sdiff(keys: [some KeyspaceBytes]) -> Self where Value == [Bytes] {
    Self(.init("SDIFF").values(keys)) { try $0.asBytesArray() }
  }
  /// Keeps the members of the first set that no other has. This is the command `SDIFFSTORE`.
  public static func sdiffstore(destination: some KeyspaceBytes, keys: [some KeyspaceBytes])
    -> Self where Value == Int
  { Self(.init("SDIFFSTORE").value(destination).values(keys)) { try $0.asInteger() } }
  /// Returns the members that all sets have. This is the command `SINTER`.
  public static func sinter(keys: [some KeyspaceBytes]) -> Self where Value == [Bytes] {
    Self(.init("SINTER").values(keys)) { try $0.asBytesArray() }
  }
  /// Counts the members that all sets have. This is the command `SINTERCARD`.
  public static func sintercard(keys: [some KeyspaceBytes], limit: Int? = nil) -> Self
  where Value == Int {
    Self(.init("SINTERCARD").value(keys.count).values(keys).part(limit, after: "LIMIT")) { try $0.asInteger() }
  }
  /// Keeps the members that all sets have. This is the command `SINTERSTORE`.
  public static func sinterstore(destination: some KeyspaceBytes, keys: [some KeyspaceBytes])
    -> Self where Value == Int
  { Self(.init("SINTERSTORE").value(destination).values(keys)) { try $0.asInteger() } }
  /// Tells whether a set has a member. This is the command `SISMEMBER`.
  public static func sismember(_ key: some KeyspaceBytes, member: some KeyspaceBytes) -> Self
  where Value == Int { Self(.init("SISMEMBER").value(key).value(member)) { try $0.asInteger() } }
  /// Returns all members of a set. This is the command `SMEMBERS`.
  public static func smembers(_ key: some KeyspaceBytes) -> Self where Value == [Bytes] {
    Self(.init("SMEMBERS").value(key)) { try $0.asBytesArray() }
  }
  /// Tells which of the given members a set has. This is the command `SMISMEMBER`.
  public static func smismember(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == [Int] { Self(.init("SMISMEMBER").value(key).values(members)) { try $0.asIntegerArray() } }
  /// Moves a member from a set to another. This is the command `SMOVE`.
  public static func smove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, member: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("SMOVE").value(source).value(destination).value(member)) { try $0.asInteger() }
  }
  /// Takes members of a set by chance. This is the command `SPOP`.
  public static func spop(_ key: some KeyspaceBytes, count: Int? = nil) -> Self
  where Value == [Bytes] { Self(.init("SPOP").value(key).part(count)) { try $0.asElements() } }
  /// Returns members of a set by chance. This is the command `SRANDMEMBER`.
  public static func srandmember(_ key: some KeyspaceBytes, count: Int? = nil) -> Self
  where Value == [Bytes] { Self(.init("SRANDMEMBER").value(key).part(count)) { try $0.asElements() } }
  /// Removes members of a set. This is the command `SREM`.
  public static func srem(_ key: some KeyspaceBytes, members: [some KeyspaceBytes]) -> Self
  where Value == Int { Self(.init("SREM").value(key).values(members)) { try $0.asInteger() } }
  /// Walks over the members of a set in steps. This is the command `SSCAN`.
  public static func sscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil
  ) -> Self where Value == ScanPage<[Bytes]> {
    Self(.init("SSCAN").value(key).cursor(cursor).part(pattern, after: "MATCH").part(count, after: "COUNT")) {
      try $0.asScanPage()
    }
  }
  /// Returns the members that any of the sets has. This is the command `SUNION`.
  public static func sunion(keys: [some KeyspaceBytes]) -> Self where Value == [Bytes] {
    Self(.init("SUNION").values(keys)) { try $0.asBytesArray() }
  }
  /// Keeps the members that any of the sets has. This is the command `SUNIONSTORE`.
  public static func sunionstore(destination: some KeyspaceBytes, keys: [some KeyspaceBytes])
    -> Self where Value == Int
  { Self(.init("SUNIONSTORE").value(destination).values(keys)) { try $0.asInteger() } }
}
