internal import TernEngine

/// A type that offers the commands that read data, as synchronous calls: a ``Reader`` or a ``Writer`` inside a closure,
/// a ``Snapshot``, or a ``StandaloneKeyspace``. Only this package adds conformances.
public protocol KeyspaceReading: ~Copyable {
  /// The coder that converts values of the program's own types to bytes and back, for a typed ``Key``.
  var coder: any ValueCoder { get }

  /// Runs an encoded command, and returns its reply. All typed commands are built on this method.
  @_documentation(visibility: internal)
  func execute(_ request: KeyspaceRequest) throws(TernError) -> Reply

  /// Reads plain bytes without encoding a command. Every overload of `get` is built on this method.
  func _string<Value: KeyspaceValue>(at key: some KeyspaceBytes, as type: Value.Type) throws(TernError) -> Value?
}

/// A type that offers the commands that read and write data, as synchronous calls: a ``Writer`` inside a closure, or a
/// ``StandaloneKeyspace``.
public protocol KeyspaceWriting: KeyspaceReading, ~Copyable {
  /// Stores plain bytes without encoding a command. Every overload of `set` is built on this method.
  func _setString(
    _ value: some KeyspaceBytes, at key: some KeyspaceBytes, expiresIn lifetime: Duration?
  ) throws(TernError)

  /// Replaces a string by the result of `change` in one step, or removes it for nil. The key keeps its lifetime.
  func _updateString(at key: Bytes, _ change: (Bytes?) throws -> Bytes?) throws
}

extension KeyspaceReading where Self: ~Copyable {
  /// Runs any command, given its name and arguments. Use it for a command that has no typed method yet:
  /// `db.command("OBJECT", "FREQ", key)`.
  ///
  /// - Throws: the command's error reply. Commands about connections (`AUTH`, `SELECT`, `MULTI`, `SUBSCRIBE` …) fail
  ///   with ``TernError/Code/other``, as do commands that write where only reading is possible.
  public func command(_ name: String, _ arguments: any KeyspaceBytes...) throws(TernError) -> Reply {
    try execute(KeyspaceRequest(name: name, arguments: arguments))
  }
}

/// A command and its arguments, encoded as bytes and ready to run.
public struct KeyspaceRequest: Sendable {
  private(set) var bytes: [UInt8] = []
  private(set) var ends: [Int] = []
  var site: CallSite?

  package init(_ name: StaticString) {
    bytes.reserveCapacity(128)
    ends.reserveCapacity(6)
    token(name)
  }
  init(word: Bytes) { add(word) }
  init(name: String, arguments: [any KeyspaceBytes]) {
    add(Bytes(name))
    for argument in arguments { add(Bytes(argument)) }
  }

  mutating func token(_ word: StaticString) {
    word.withUTF8Buffer { bytes.append(contentsOf: $0) }
    ends.append(bytes.count)
  }

  mutating func add(_ argument: some KeyspaceBytes) {
    argument.withKeyspaceBytes { bytes.append(contentsOf: $0) }
    ends.append(bytes.count)
  }

  func withViews<R>(_ body: (UnsafeBufferPointer<ArgumentView>) throws -> R) rethrows -> R {
    try bytes.withUnsafeBytes { bytes in
      // Arguments need a valid pointer even if all are empty.
      try withUnsafeTemporaryAllocation(of: ArgumentView.self, capacity: ends.count) { views in
        let base = bytes.baseAddress ?? KeyspaceRequest.nothing
        var start = 0
        for (i, end) in ends.enumerated() {
          views.initializeElement(at: i, to: ArgumentView(base + start, end - start))
          start = end
        }
        return try body(UnsafeBufferPointer(rebasing: views[..<ends.count]))
      }
    }
  }

  private nonisolated(unsafe) static let nothing = UnsafeRawPointer(
    UnsafeMutableRawPointer.allocate(byteCount: 16, alignment: 16))
}

extension KeyspaceRequest {
  /// Runs within a transaction of the embedding program.
  func run(_ engine: Engine, database: Int, mayWrite: Bool) throws(TernError) -> Reply {
    var parser = RESPReplyParser(limits: .trusted)
    let changes = engine.dirty
    // For an unusable reply: the command has already run.
    func unread(_ reason: String) -> TernError {
      TernError(.other, reason).after(write: (try? writes(in: engine.table)) ?? true)
    }
    do {
      let value = try withViews { views in
        try engine.runForHost(views, database: database, mayWrite: mayWrite) { bytes in
          parser.append(bytes)
          return try parser.next()
        }
      }
      guard let value else { throw unread("the command gave no reply") }
      if case .error(let line) = value {
        // A script that fails keeps what it wrote before.
        let hasWritten = engine.dirty != changes && engine.keepsHostChanges
        throw TernError(line: String(decoding: line, as: UTF8.self)).after(write: hasWritten)
      }
      return Reply(value)
    } catch let error as TernError {
      throw error
    } catch let error as CommandError {
      throw TernError(error)
    } catch {
      throw unread("\(error)")
    }
  }
}
