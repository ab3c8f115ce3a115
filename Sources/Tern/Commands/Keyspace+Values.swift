/// The most common operations, for code that is written against a protocol. They have the same names and meanings as
/// the methods of ``Reader``, ``Writer`` and ``StandaloneKeyspace``. Here each operation runs one command, whereas
/// those three types have faster versions that encode no command.
extension KeyspaceReading where Self: ~Copyable {
  /// Returns the value of a field of the hash at `key`, or nil if the key or the field does not exist.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func hget<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try run(.hget(key, field: field))?.converted(at: key)
  }

  /// Returns whether the set at `key` contains `member`.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try run(.contains(key, member: member))
  }

  /// Whether `key` exists, with any kind of value.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func exists(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try run(.exists(key)) }

  /// Returns the remaining lifetime of `key`: nil if the key does not exist, and ``Lifetime/unlimited`` if it does not
  /// expire.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func lifetime(of key: some KeyspaceBytes) throws(TernError) -> Lifetime? {
    try run(.lifetime(of: key))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Adds `amount` to the integer at `key`, and returns the sum. A missing key counts as 0.
  ///
  /// - Throws: ``TernError/Code/notAnInteger`` if the value is not an integer or the sum is out of range; see also
  ///   <doc:TypedCommands#Errors>.
  @discardableResult
  public func increment(_ key: some KeyspaceBytes, by amount: Int = 1) throws(TernError) -> Int {
    try run(.increment(key, by: amount))
  }

  /// Appends bytes to the string at `key`, and returns its new length in bytes. A missing key counts as an empty
  /// string.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func append(_ key: some KeyspaceBytes, _ value: some KeyspaceBytes) throws(TernError) -> Int {
    try run(.append(key, value: value))
  }

  /// Sets one field of the hash at `key`. Returns whether the field is new.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func hset(_ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes) throws(TernError)
    -> Bool
  {
    try run(.hset(key, field: field, value: value))
  }

  /// Sets the score of one member of the sorted set at `key`. Returns whether the member is new.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func zadd(_ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes) throws(TernError) -> Bool {
    try run(.zadd(key, score: score, member: member))
  }

  /// Removes `key`. Returns whether it existed.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func delete(_ key: some KeyspaceBytes) throws(TernError) -> Bool { try run(.delete(key)) }

  /// Makes `key` expire after `lifetime`, in whole milliseconds. A lifetime that is not positive removes the key at
  /// once. Returns whether the key existed.
  ///
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult
  public func expire(_ key: some KeyspaceBytes, in lifetime: Duration) throws(TernError) -> Bool {
    try run(.expire(key, in: lifetime))
  }
}
