/// The short forms of the most used commands, for pipelines. Each means the same as the method of ``TernKeyspace`` with
/// its name. Keyspace+Strings.swift explains the overloads of `get` and `set`.
extension KeyspaceCommand {
  // MARK: strings and numbers

  /// Gets the string at `key` as a `Content`, or nil if there is none.
  public static func get<Content: KeyspaceValue & Decodable & SendableMetatype>(
    _ key: String, as type: Content.Type = Content.self
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.bytes(at: key).converted(at: Bytes(key))
  }

  /// Gets the string at a key whose name is not a `String`, or nil if there is none.
  @_disfavoredOverload
  public static func get<Content: KeyspaceValue & SendableMetatype>(
    _ key: some KeyspaceBytes, as type: Content.Type = Content.self
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.bytes(at: key).converted(at: Bytes(key))
  }

  /// Gets the decoded value at `key`, or nil if there is none.
  public static func get<Content: Decodable & SendableMetatype>(
    _ key: Key<Content>, as type: Content.Type = Content.self
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.bytes(at: key).decoded(as: key)
  }

  /// Gets the string at `key` as a `Content`, and makes the key expire after `lifetime`.
  public static func get<Content: KeyspaceValue & Decodable & SendableMetatype>(
    _ key: String, as type: Content.Type = Content.self, expiresIn lifetime: Duration
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.bytes(at: key, expiresIn: lifetime).converted(at: Bytes(key))
  }

  /// Gets the decoded value at `key`, and makes the key expire after `lifetime`.
  public static func get<Content: Decodable & SendableMetatype>(
    _ key: Key<Content>, as type: Content.Type = Content.self, expiresIn lifetime: Duration
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.bytes(at: key, expiresIn: lifetime).decoded(as: key)
  }

  /// Sets `key` to `value`, whatever it held, or removes it for nil. Without `expiresIn` it does not expire.
  public static func set<Content: KeyspaceBytes & Encodable & Sendable>(
    _ key: String, _ value: Content?, expiresIn lifetime: Duration? = nil
  ) -> Self where Value == Void {
    store(value, at: key, expiresIn: lifetime)
  }

  /// Sets a key whose name is not a `String` to `value`, or removes it for nil.
  @_disfavoredOverload
  public static func set<Content: KeyspaceBytes>(
    _ key: some KeyspaceBytes, _ value: Content?, expiresIn lifetime: Duration? = nil
  ) -> Self where Value == Void {
    store(value, at: key, expiresIn: lifetime)
  }

  /// Sets `key` to the encoded `value`, or removes it for nil. If the value cannot be encoded, no command of the
  /// pipeline runs.
  public static func set<Content: Encodable & Sendable>(
    _ key: Key<Content>, _ value: Content?, expiresIn lifetime: Duration? = nil
  ) -> Self where Value == Void {
    Self { coder in store(try key.bytes(of: value, coder: coder), at: key, expiresIn: lifetime) }
  }

  /// Gets the decoded value at the key with this name, for a type that has no plain bytes.
  public static func get<Content: Decodable & SendableMetatype>(
    _ key: String, as type: Content.Type = Content.self
  ) -> Self where Value == Content? {
    get(Key<Content>(plainName: key))
  }

  /// Gets the decoded value at the key with this name, and makes the key expire after `lifetime`.
  public static func get<Content: Decodable & SendableMetatype>(
    _ key: String, as type: Content.Type = Content.self, expiresIn lifetime: Duration
  ) -> Self where Value == Content? {
    get(Key<Content>(plainName: key), expiresIn: lifetime)
  }

  /// Sets the key with this name to the encoded `value`, for a type that has no plain bytes.
  public static func set<Content: Encodable & Sendable>(
    _ key: String, _ value: Content?, expiresIn lifetime: Duration? = nil
  ) -> Self where Value == Void {
    set(Key<Content>(plainName: key), value, expiresIn: lifetime)
  }

  /// Adds `amount` to the integer at `key`, which is 0 if the key is missing. The result is the sum.
  public static func increment(_ key: some KeyspaceBytes, by amount: Int = 1) -> Self where Value == Int {
    incrby(key, increment: amount)
  }

  // MARK: hashes, sets and sorted sets

  /// Gets a field of the hash at `key` as a `Content`, or nil if there is none.
  public static func hget<Content: KeyspaceValue & SendableMetatype>(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, as type: Content.Type
  ) -> Self where Value == Content? {
    KeyspaceCommand<Bytes?>.hget(key, field: field).converted(at: Bytes(key))
  }

  /// Sets one field of the hash at `key`. The result is whether the field is new.
  public static func hset(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes
  ) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("HSET").value(key).value(field).value(value))
  }

  /// Asks whether the set at `key` contains `member`.
  public static func contains(_ key: some KeyspaceBytes, member: some KeyspaceBytes) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("SISMEMBER").value(key).value(member))
  }

  /// Sets the score of one member of the sorted set at `key`. The result is whether the member is new.
  public static func zadd(
    _ key: some KeyspaceBytes, score: Double, member: some KeyspaceBytes
  ) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("ZADD").value(key).value(score).value(member))
  }

  // MARK: keys of any kind

  /// Asks whether `key` exists.
  public static func exists(_ key: some KeyspaceBytes) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("EXISTS").value(key))
  }

  /// Removes `key`. The result is whether it existed.
  public static func delete(_ key: some KeyspaceBytes) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("DEL").value(key))
  }

  /// Lets `key` expire after `lifetime`, or at once if that is not positive. The result is whether the key existed.
  public static func expire(_ key: some KeyspaceBytes, in lifetime: Duration) -> Self where Value == Bool {
    Self(isPositive: KeyspaceRequest("PEXPIRE").value(key).value(lifetime.wholeMilliseconds))
  }

  /// Gets the remaining lifetime of `key`: nil if it does not exist, ``Lifetime/unlimited`` if it does not expire.
  public static func lifetime(of key: some KeyspaceBytes) -> Self where Value == Lifetime? {
    Self(KeyspaceRequest("PTTL").value(key)) { Lifetime(pttlReply: try $0.asInteger()) }
  }
}

extension KeyspaceCommand<Bool> {
  fileprivate init(isPositive request: KeyspaceRequest) { self.init(request) { try $0.asInteger() > 0 } }
}

extension KeyspaceCommand<Void> {
  /// `SET`, or `DEL` for nil.
  package static func store<Content: KeyspaceBytes>(
    _ value: Content?, at key: some KeyspaceBytes, expiresIn lifetime: Duration?
  ) -> Self {
    guard let value else { return Self(KeyspaceRequest("DEL").value(key)) { _ in } }
    let milliseconds: Int? = lifetime.map { Int(clamping: $0.wholeMilliseconds) }
    return Self(KeyspaceRequest("SET").value(key).value(value).part(milliseconds, after: "PX")) { _ in }
  }
}

extension KeyspaceCommand<Bytes?> {
  /// `GET`, or `GETEX` with a lifetime.
  package static func bytes(at key: some KeyspaceBytes, expiresIn lifetime: Duration? = nil) -> Self {
    guard let lifetime else { return Self(KeyspaceRequest("GET").value(key)) { try $0.asOptionalBytes() } }
    let request: KeyspaceRequest = KeyspaceRequest("GETEX").value(key).value(lifetime.wholeMilliseconds, after: "PX")
    return Self(request) { try $0.asOptionalBytes() }
  }

  fileprivate func converted<Content: KeyspaceValue & SendableMetatype>(at key: Bytes) -> KeyspaceCommand<Content?> {
    map { bytes throws(TernError) in try bytes?.converted(at: key) }
  }

  fileprivate func decoded<Content: Decodable & SendableMetatype>(as key: Key<Content>) -> KeyspaceCommand<Content?> {
    KeyspaceCommand<Content?> { coder in map { bytes throws(TernError) in try key.value(in: bytes, coder: coder) } }
  }
}

extension Lifetime {
  /// PTTL returns -2 if the key does not exist, and -1 if it does not expire.
  init?(pttlReply milliseconds: Int) {
    guard milliseconds > -2 else { return nil }
    self = milliseconds < 0 ? .unlimited : .limited(.milliseconds(milliseconds))
  }
}
