// Generated from the command table. To update it, run `swift run tern-generate`.

public import Tern

/// The types of the options that the command `JSON.MSET` takes.
public enum JSONMSET {
  /// Arguments that `JSON.MSET` takes together: `key path value`.
  public struct Data: KeyspaceRequestPart, Hashable, Sendable {
    /// The key to write. This is `key` in the syntax of `JSON.MSET`.
    public var key: Bytes
    /// The path within the JSON document. This is `path` in the syntax of `JSON.MSET`.
    public var path: Bytes
    /// The value to store, as JSON text. This is `value` in the syntax of `JSON.MSET`.
    public var json: Bytes
    /// Creates the arguments `key path value` of `JSON.MSET`.
    public init(key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes) {
      self.key = Bytes(key)
      self.path = Bytes(path)
      self.json = Bytes(json)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(key).value(path).value(json)
    }
  }
}

/// The types of the options that the command `JSON.SET` takes.
public enum JSONSET {
  /// A choice between these options of `JSON.SET`: `NX | XX`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Writes only if there is no value at the path. This is `NX` in the syntax of `JSON.SET`.
    public static let nx = Self(word: "NX")
    /// Writes only if there is a value at the path. This is `XX` in the syntax of `JSON.SET`.
    public static let xx = Self(word: "XX")
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Appends JSON values to the arrays at a path.
  ///
  /// This is the command `JSON.ARRAPPEND`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for
  /// each match, with N siblings and a value of size M.
  @discardableResult public func jsonArrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, jsons: [some KeyspaceBytes]
  ) throws(TernError) -> [Int?] { try run(.jsonArrappend(key, path: path, jsons: jsons)) }

  /// Inserts JSON values into the arrays at a path.
  ///
  /// This is the command `JSON.ARRINSERT`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for
  /// each match, with N siblings and a value of size M.
  @discardableResult public func jsonArrinsert(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, index: Int, jsons: [some KeyspaceBytes]
  ) throws(TernError) -> [Int?] { try run(.jsonArrinsert(key, path: path, index: index, jsons: jsons)) }

  /// Removes and returns an element of the arrays at a path.
  ///
  /// This is the command `JSON.ARRPOP`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  @discardableResult public func jsonArrpop(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", index: Int? = nil
  ) throws(TernError) -> [Bytes?] { try run(.jsonArrpop(key, path: path, index: index)) }

  /// Keeps only a range of the arrays at a path.
  ///
  /// This is the command `JSON.ARRTRIM`, available since Redis's module ReJSON 1.0.0. Complexity: O(N) in the removed
  /// elements.
  @discardableResult public func jsonArrtrim(_ key: some KeyspaceBytes, path: some KeyspaceBytes, start: Int, end: Int)
    throws(TernError) -> [Int?]
  { try run(.jsonArrtrim(key, path: path, start: start, end: end)) }

  /// Empties the arrays and objects at a path, and sets its numbers to 0.
  ///
  /// This is the command `JSON.CLEAR`, available since Redis's module ReJSON 2.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  @discardableResult public func jsonClear(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError)
    -> Int
  { try run(.jsonClear(key, path: path)) }

  /// Deletes the JSON values at a path.
  ///
  /// This is the command `JSON.DEL`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  @discardableResult public func jsonDel(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError)
    -> Int
  { try run(.jsonDel(key, path: path)) }

  /// Deletes the JSON values at a path, as JSON.DEL.
  ///
  /// This is the command `JSON.FORGET`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  @discardableResult public func jsonForget(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError)
    -> Int
  { try run(.jsonForget(key, path: path)) }

  /// Applies a JSON merge patch to the values at a path.
  ///
  /// This is the command `JSON.MERGE`, available since Redis's module ReJSON 2.6.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  public func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes) throws(TernError)
  { try run(.jsonMerge(key, path: path, json: json)) }

  /// Sets JSON values in several keys, all or none.
  ///
  /// This is the command `JSON.MSET`, available since Redis's module ReJSON 2.6.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  public func jsonMset(data: [JSONMSET.Data]) throws(TernError) { try run(.jsonMset(data: data)) }

  /// Adds to the numbers at a path.
  ///
  /// This is the command `JSON.NUMINCRBY`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  @discardableResult public func jsonNumincrby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes
  ) throws(TernError) -> [Double?] { try run(.jsonNumincrby(key, path: path, number: number)) }

  /// Multiplies the numbers at a path.
  ///
  /// This is the command `JSON.NUMMULTBY`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  @discardableResult public func jsonNummultby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes
  ) throws(TernError) -> [Double?] { try run(.jsonNummultby(key, path: path, number: number)) }

  /// Raises the numbers at a path to a power.
  ///
  /// This is the command `JSON.NUMPOWBY`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  @discardableResult public func jsonNumpowby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes
  ) throws(TernError) -> [Double?] { try run(.jsonNumpowby(key, path: path, number: number)) }

  /// Sets or adds the JSON value at a path.
  ///
  /// This is the command `JSON.SET`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  @discardableResult public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes, condition: JSONSET.Condition? = nil
  ) throws(TernError) -> Bool { try run(.jsonSet(key, path: path, json: json, condition: condition)) }

  /// Appends a JSON string to the strings at a path.
  ///
  /// This is the command `JSON.STRAPPEND`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for
  /// each match, with N siblings and a value of size M.
  @discardableResult public func jsonStrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", jsonString: some KeyspaceBytes
  ) throws(TernError) -> [Int?] { try run(.jsonStrappend(key, path: path, jsonString: jsonString)) }

  /// Inverts the booleans at a path.
  ///
  /// This is the command `JSON.TOGGLE`, available since Redis's module ReJSON 2.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  @discardableResult public func jsonToggle(_ key: some KeyspaceBytes, path: some KeyspaceBytes) throws(TernError)
    -> [Bool?]
  { try run(.jsonToggle(key, path: path)) }
}

extension KeyspaceCommand {
  /// Appends JSON values to the arrays at a path. This is the command `JSON.ARRAPPEND`.
  public static func jsonArrappend(_ key: some KeyspaceBytes, path: some KeyspaceBytes, jsons: [some KeyspaceBytes])
    -> Self where Value == [Int?]
  { Self(.init("JSON.ARRAPPEND").value(key).value(path).values(jsons)) { try $0.asJSONIntegers() } }
  /// Inserts JSON values into the arrays at a path. This is the command `JSON.ARRINSERT`.
  public static func jsonArrinsert(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, index: Int, jsons: [some KeyspaceBytes]
  ) -> Self where Value == [Int?] {
    Self(.init("JSON.ARRINSERT").value(key).value(path).value(index).values(jsons)) { try $0.asJSONIntegers() }
  }
  /// Removes and returns an element of the arrays at a path. This is the command `JSON.ARRPOP`.
  public static func jsonArrpop(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", index: Int? = nil) -> Self
  where Value == [Bytes?] { Self(.init("JSON.ARRPOP").value(key).value(path).part(index)) { try $0.asJSONTexts() } }
  /// Keeps only a range of the arrays at a path. This is the command `JSON.ARRTRIM`.
  public static func jsonArrtrim(_ key: some KeyspaceBytes, path: some KeyspaceBytes, start: Int, end: Int) -> Self
  where Value == [Int?] {
    Self(.init("JSON.ARRTRIM").value(key).value(path).value(start).value(end)) { try $0.asJSONIntegers() }
  }
  /// Empties the arrays and objects at a path, and sets its numbers to 0. This is the command `JSON.CLEAR`.
  public static func jsonClear(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self where Value == Int {
    Self(.init("JSON.CLEAR").value(key).value(path)) { try $0.asInteger() }
  }
  /// Deletes the JSON values at a path. This is the command `JSON.DEL`.
  public static func jsonDel(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self where Value == Int {
    Self(.init("JSON.DEL").value(key).value(path)) { try $0.asInteger() }
  }
  /// Deletes the JSON values at a path, as JSON.DEL. This is the command `JSON.FORGET`.
  public static func jsonForget(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self where Value == Int {
    Self(.init("JSON.FORGET").value(key).value(path)) { try $0.asInteger() }
  }
  /// Applies a JSON merge patch to the values at a path. This is the command `JSON.MERGE`.
  public static func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes) -> Self
  where Value == Void { Self(.init("JSON.MERGE").value(key).value(path).value(json)) { _ in } }
  /// Sets JSON values in several keys, all or none. This is the command `JSON.MSET`.
  public static func jsonMset(data: [JSONMSET.Data]) -> Self where Value == Void {
    Self(.init("JSON.MSET").parts(data)) { _ in }
  }
  /// Adds to the numbers at a path. This is the command `JSON.NUMINCRBY`.
  public static func jsonNumincrby(_ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes)
    -> Self where Value == [Double?]
  { Self(.init("JSON.NUMINCRBY").value(key).value(path).value(number)) { try $0.asJSONNumbers() } }
  /// Multiplies the numbers at a path. This is the command `JSON.NUMMULTBY`.
  public static func jsonNummultby(_ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes)
    -> Self where Value == [Double?]
  { Self(.init("JSON.NUMMULTBY").value(key).value(path).value(number)) { try $0.asJSONNumbers() } }
  /// Raises the numbers at a path to a power. This is the command `JSON.NUMPOWBY`.
  public static func jsonNumpowby(_ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes)
    -> Self where Value == [Double?]
  { Self(.init("JSON.NUMPOWBY").value(key).value(path).value(number)) { try $0.asJSONNumbers() } }
  /// Sets or adds the JSON value at a path. This is the command `JSON.SET`.
  public static func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes, condition: JSONSET.Condition? = nil
  ) -> Self where Value == Bool {
    Self(.init("JSON.SET").value(key).value(path).value(json).part(condition)) { try $0.asJSONWasSet() }
  }
  /// Appends a JSON string to the strings at a path. This is the command `JSON.STRAPPEND`.
  public static func jsonStrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", jsonString: some KeyspaceBytes
  ) -> Self where Value == [Int?] {
    Self(.init("JSON.STRAPPEND").value(key).value(path).value(jsonString)) { try $0.asJSONIntegers() }
  }
  /// Inverts the booleans at a path. This is the command `JSON.TOGGLE`.
  public static func jsonToggle(_ key: some KeyspaceBytes, path: some KeyspaceBytes) -> Self where Value == [Bool?] {
    Self(.init("JSON.TOGGLE").value(key).value(path)) { try $0.asJSONBooleans() }
  }
}

extension TernKeyspace {
  /// Appends JSON values to the arrays at a path. This is the command `JSON.ARRAPPEND`.
  @discardableResult public func jsonArrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, jsons: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Int?] { try await run(.jsonArrappend(key, path: path, jsons: jsons), fileID: fileID, line: line) }

  /// Inserts JSON values into the arrays at a path. This is the command `JSON.ARRINSERT`.
  @discardableResult public func jsonArrinsert(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, index: Int, jsons: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] {
    try await run(.jsonArrinsert(key, path: path, index: index, jsons: jsons), fileID: fileID, line: line)
  }

  /// Removes and returns an element of the arrays at a path. This is the command `JSON.ARRPOP`.
  @discardableResult public func jsonArrpop(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", index: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Bytes?] { try await run(.jsonArrpop(key, path: path, index: index), fileID: fileID, line: line) }

  /// Keeps only a range of the arrays at a path. This is the command `JSON.ARRTRIM`.
  @discardableResult public func jsonArrtrim(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, start: Int, end: Int, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Int?] {
    try await run(.jsonArrtrim(key, path: path, start: start, end: end), fileID: fileID, line: line)
  }

  /// Empties the arrays and objects at a path, and sets its numbers to 0. This is the command `JSON.CLEAR`.
  @discardableResult public func jsonClear(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.jsonClear(key, path: path), fileID: fileID, line: line) }

  /// Deletes the JSON values at a path. This is the command `JSON.DEL`.
  @discardableResult public func jsonDel(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.jsonDel(key, path: path), fileID: fileID, line: line) }

  /// Deletes the JSON values at a path, as JSON.DEL. This is the command `JSON.FORGET`.
  @discardableResult public func jsonForget(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.jsonForget(key, path: path), fileID: fileID, line: line) }

  /// Applies a JSON merge patch to the values at a path. This is the command `JSON.MERGE`.
  public func jsonMerge(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.jsonMerge(key, path: path, json: json), fileID: fileID, line: line) }

  /// Sets JSON values in several keys, all or none. This is the command `JSON.MSET`.
  public func jsonMset(data: [JSONMSET.Data], fileID: StaticString = #fileID, line: UInt = #line) async throws {
    try await run(.jsonMset(data: data), fileID: fileID, line: line)
  }

  /// Adds to the numbers at a path. This is the command `JSON.NUMINCRBY`.
  @discardableResult public func jsonNumincrby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Double?] {
    try await run(.jsonNumincrby(key, path: path, number: number), fileID: fileID, line: line)
  }

  /// Multiplies the numbers at a path. This is the command `JSON.NUMMULTBY`.
  @discardableResult public func jsonNummultby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Double?] {
    try await run(.jsonNummultby(key, path: path, number: number), fileID: fileID, line: line)
  }

  /// Raises the numbers at a path to a power. This is the command `JSON.NUMPOWBY`.
  @discardableResult public func jsonNumpowby(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, number: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Double?] {
    try await run(.jsonNumpowby(key, path: path, number: number), fileID: fileID, line: line)
  }

  /// Sets or adds the JSON value at a path. This is the command `JSON.SET`.
  @discardableResult public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, json: some KeyspaceBytes, condition: JSONSET.Condition? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.jsonSet(key, path: path, json: json, condition: condition), fileID: fileID, line: line)
  }

  /// Appends a JSON string to the strings at a path. This is the command `JSON.STRAPPEND`.
  @discardableResult public func jsonStrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", jsonString: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] {
    try await run(.jsonStrappend(key, path: path, jsonString: jsonString), fileID: fileID, line: line)
  }

  /// Inverts the booleans at a path. This is the command `JSON.TOGGLE`.
  @discardableResult public func jsonToggle(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bool?] { try await run(.jsonToggle(key, path: path), fileID: fileID, line: line) }
}
