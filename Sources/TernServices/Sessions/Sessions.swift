public import Tern

/// Data that a program keeps for each of its users between requests, shared by all instances. Create the store with
/// ``Services/sessions(_:of:lifetime:)``.
///
/// A session ends when it has not been used for its lifetime, and not before.
///
/// The leader's clock measures the lifetime.
public struct Sessions<Value: Codable & Sendable>: Sendable {
  let services: Services
  let name: Bytes
  /// How long a session lives after its last use.
  public let lifetime: Duration
  private var milliseconds: Int { Int(lifetime.wholeMilliseconds) }

  /// Begins a new session that holds `value`.
  ///
  /// - Returns: the session's id, which cannot be guessed: 256 random bits, in characters that cookies allow.
  public func begin(_ value: Value) async throws -> String { try await begin(stored: coder.bytes(of: value)) }

  package func begin(stored: Bytes) async throws -> String {
    let id = (0..<4).map { _ in
      let digits = String(UInt64.random(in: .min ... .max), radix: 36)
      return String(repeating: "0", count: 13 - digits.count) + digits
    }.joined()
    _ = try await services.run(WriteSession(key: key(id), value: stored, lifetime: milliseconds, isNew: true))
    return id
  }

  /// Returns the value of the session with this id, and renews the session's lifetime; `nil` if there is no such
  /// session. The read is linearizable, so a user who has just signed in is known on every instance.
  ///
  /// If this version of the program cannot decode the session, the call logs the reason and returns `nil`. The session
  /// is kept, because other instances may be able to read it.
  public func use(_ id: String) async throws -> Value? { try await stored(id).flatMap(readable) }

  /// Replaces the session's value. Stored fields that `Value` does not declare are preserved. Returns false if the
  /// session has ended.
  ///
  /// - Throws: `newerVersion` if a newer version of the program has written the session; a `TernError` if the request
  ///   fails, such as `unavailable` while there is no leader.
  @discardableResult
  public func set(_ id: String, _ value: Value) async throws -> Bool { try await set(id, value, expecting: nil) }

  /// - Parameter expected: the bytes that the caller has read, which saves a request unless they have changed.
  package func set(_ id: String, _ value: Value, expecting expected: Bytes?) async throws -> Bool {
    if let expected, try await replace(id, expected, with: value) { return true }
    while let old = try await stored(id) {
      if try await replace(id, old, with: value) { return true }
    }
    return false
  }

  /// Changes the session's value. If another request changes the session at the same time, `change` is called again
  /// with the newer value, so that no change is lost. Stored fields that `Value` does not declare are preserved.
  ///
  /// - Returns: the new value; nil if the session has ended.
  /// - Throws: `newerVersion` or `notConvertible` if this version of the program cannot read the session; errors of
  ///   `change`; a `TernError` if the request fails, such as `unavailable` while there is no leader.
  @discardableResult
  public nonisolated(nonsending) func update(_ id: String, _ change: (inout Value) throws -> Void) async throws
    -> Value?
  {
    while let old = try await stored(id) {
      var value = try decoded(old)
      try change(&value)
      if try await replace(id, old, with: value) { return value }
    }
    return nil
  }

  /// The session's bytes. It renews the lifetime.
  package func stored(_ id: String) async throws -> Bytes? {
    try await services.store.use(UseSession(key: key(id), lifetime: milliseconds))
  }

  /// An error would lock the user out of every route until the session ends, also out of the one that signs in.
  package func readable(_ stored: Bytes) -> Value? {
    do { return try decoded(stored) } catch {
      services.warn("a session is treated as absent: \(error)", "sessions", name)
      return nil
    }
  }

  /// Returns false if the session has changed or ended.
  private func replace(_ id: String, _ old: Bytes, with value: Value) async throws -> Bool {
    let new: Bytes = try coder.bytes(of: value, replacing: old, at: key("…"))
    return try await services.run(WriteSession(key: key(id), value: new, lifetime: milliseconds, old: old))
  }

  /// Ends a session. Returns false if it had already ended.
  @discardableResult
  public func end(_ id: String) async throws -> Bool { try await services.run(EndSession(key: key(id))) }

  private static var moduleKeys: ModuleKeys { ModuleKeys("sessions") }
  /// The key that holds a session's value: `{tern:sessions}:NAME:DIGEST`, with the digest of the id.
  private func key(_ id: String) -> Bytes {
    // The ids of release 0.7.0 have 39 characters, and are stored as they are. A digest has another length, so it
    // cannot serve as an id.
    let isStoredPlain: Bool = id.utf8.count == 39
    return Self.moduleKeys.key(ModuleKeys.inner(name), isStoredPlain ? Bytes(id) : Bytes(id).digest)
  }

  private var coder: any ValueCoder { services.coder }
  /// Errors do not name the id, which is a secret.
  private func decoded(_ bytes: Bytes) throws -> Value { try coder.value(Value.self, in: bytes, at: key("…")) }
}

extension Services {
  /// Returns a store of sessions that all instances share.
  ///
  /// ```swift
  /// let sessions = services.sessions("web", of: UserSession.self, lifetime: .seconds(1800))
  /// let id = try await sessions.begin(UserSession(user: "ada"))
  /// let session = try await sessions.use(id)
  /// ```
  ///
  /// - Parameters:
  ///   - name: identifies the store; any bytes.
  ///   - lifetime: how long a session lives after its last use.
  public func sessions<Value: Codable & Sendable>(
    _ name: some KeyspaceBytes, of type: Value.Type, lifetime: Duration = .seconds(1800)
  ) -> Sessions<Value> {
    Sessions(services: self, name: Bytes(name), lifetime: min(max(lifetime, .milliseconds(1)), .seconds(1 << 32)))
  }
}
