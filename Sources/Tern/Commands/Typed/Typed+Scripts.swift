// Generated from the command table. To update it, run `swift run tern-generate`.

/// The types of the options that the command `FUNCTION FLUSH` takes.
public enum FUNCTIONFLUSH {
  /// A choice between these options of `FUNCTION FLUSH`: `ASYNC | SYNC`.
  public struct FlushType: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Asks the server to free the memory in the background. This is `ASYNC` in the syntax of `FUNCTION FLUSH`.
    public static let async = Self(word: "ASYNC")
    /// Asks the server to free the memory before it replies. This is `SYNC` in the syntax of `FUNCTION FLUSH`.
    public static let sync = Self(word: "SYNC")
  }
}

/// The types of the options that the command `FUNCTION RESTORE` takes.
public enum FUNCTIONRESTORE {
  /// A choice between these options of `FUNCTION RESTORE`: `FLUSH | APPEND | REPLACE`.
  public struct Policy: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Removes all existing libraries first. This is `FLUSH` in the syntax of `FUNCTION RESTORE`.
    public static let flush = Self(word: "FLUSH")
    /// Adds the libraries, and fails if a name is already taken. This is `APPEND` in the syntax of `FUNCTION RESTORE`.
    public static let append = Self(word: "APPEND")
    /// Adds the libraries, and replaces existing libraries with the same names. This is `REPLACE` in the syntax of
    /// `FUNCTION RESTORE`.
    public static let replace = Self(word: "REPLACE")
  }
}

/// The types of the options that the command `SCRIPT FLUSH` takes.
public enum SCRIPTFLUSH {
  /// A choice between these options of `SCRIPT FLUSH`: `ASYNC | SYNC`.
  public struct FlushType: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Asks the server to free the memory in the background. This is `ASYNC` in the syntax of `SCRIPT FLUSH`.
    public static let async = Self(word: "ASYNC")
    /// Asks the server to free the memory before it replies. This is `SYNC` in the syntax of `SCRIPT FLUSH`.
    public static let sync = Self(word: "SYNC")
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Runs a script that only reads.
  ///
  /// This is the command `EVAL_RO`, available since Redis 7.0.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func evalRo(script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) throws(TernError) -> Reply {
    try run(.evalRo(script: script, keys: keys, args: args))
  }

  /// Runs a script that the server has and that only reads, by its SHA1.
  ///
  /// This is the command `EVALSHA_RO`, available since Redis 7.0.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func evalshaRo(sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) throws(TernError) -> Reply {
    try run(.evalshaRo(sha1: sha1, keys: keys, args: args))
  }

  /// Calls a function that only reads.
  ///
  /// This is the command `FCALL_RO`, available since Redis 7.0.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func fcallRo(function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) throws(TernError) -> Reply {
    try run(.fcallRo(function: function, keys: keys, args: args))
  }

  /// All libraries as bytes for `FUNCTION RESTORE`.
  ///
  /// This is the command `FUNCTION DUMP`, available since Redis 7.0.0. Complexity: O(N) in the functions.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func functionDump() throws(TernError) -> Bytes { try run(.functionDump()) }

  /// Lists the libraries.
  ///
  /// This is the command `FUNCTION LIST`, available since Redis 7.0.0. Complexity: O(N) in the functions.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func functionList(libraryNamePattern: Bytes? = nil, withcode: Bool = false) throws(TernError)
    -> [FunctionLibraryInfo]
  { try run(.functionList(libraryNamePattern: libraryNamePattern, withcode: withcode)) }

  /// Says which scripts the server has.
  ///
  /// This is the command `SCRIPT EXISTS`, available since Redis 2.6.0. Complexity: O(N) in the scripts asked for.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func scriptExists(sha1s: [some KeyspaceBytes]) throws(TernError) -> [Int] {
    try run(.scriptExists(sha1s: sha1s))
  }

  /// Forgets all scripts.
  ///
  /// This is the command `SCRIPT FLUSH`, available since Redis 2.6.0. Complexity: O(N) in the scripts.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func scriptFlush(flushType: SCRIPTFLUSH.FlushType? = nil) throws(TernError) {
    try run(.scriptFlush(flushType: flushType))
  }

  /// Keeps a script under its SHA1.
  ///
  /// This is the command `SCRIPT LOAD`, available since Redis 2.6.0. Complexity: O(N) in the bytes of the script.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func scriptLoad(script: some KeyspaceBytes) throws(TernError) -> Bytes { try run(.scriptLoad(script: script)) }

  /// The text of a script that the server has, by its SHA1.
  ///
  /// This is the command `SCRIPT SHOW`, available since Redis 8.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func scriptShow(sha1: some KeyspaceBytes) throws(TernError) -> Bytes { try run(.scriptShow(sha1: sha1)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Runs a script.
  ///
  /// This is the command `EVAL`, available since Redis 2.6.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func eval(script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [])
    throws(TernError) -> Reply
  { try run(.eval(script: script, keys: keys, args: args)) }

  /// Runs a script that the server has, by its SHA1.
  ///
  /// This is the command `EVALSHA`, available since Redis 2.6.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func evalsha(sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [])
    throws(TernError) -> Reply
  { try run(.evalsha(sha1: sha1, keys: keys, args: args)) }

  /// Calls a function.
  ///
  /// This is the command `FCALL`, available since Redis 7.0.0. Complexity: Depends on what it runs.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func fcall(function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [])
    throws(TernError) -> Reply
  { try run(.fcall(function: function, keys: keys, args: args)) }

  /// Removes a library.
  ///
  /// This is the command `FUNCTION DELETE`, available since Redis 7.0.0. Complexity: O(1).
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func functionDelete(libraryName: some KeyspaceBytes) throws(TernError) {
    try run(.functionDelete(libraryName: libraryName))
  }

  /// Removes all libraries.
  ///
  /// This is the command `FUNCTION FLUSH`, available since Redis 7.0.0. Complexity: O(N) in the functions.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func functionFlush(flushType: FUNCTIONFLUSH.FlushType? = nil) throws(TernError) {
    try run(.functionFlush(flushType: flushType))
  }

  /// Adds a library.
  ///
  /// This is the command `FUNCTION LOAD`, available since Redis 7.0.0. Complexity: O(1), and what compiling takes.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  @discardableResult public func functionLoad(replace: Bool = false, functionCode: some KeyspaceBytes) throws(TernError)
    -> Bytes
  { try run(.functionLoad(replace: replace, functionCode: functionCode)) }

  /// Adds the libraries of a dump.
  ///
  /// This is the command `FUNCTION RESTORE`, available since Redis 7.0.0. Complexity: O(N) in the functions.
  /// - Throws: a ``TernError``; see <doc:TypedCommands#Errors>.
  public func functionRestore(serializedValue: some KeyspaceBytes, policy: FUNCTIONRESTORE.Policy? = nil)
    throws(TernError)
  { try run(.functionRestore(serializedValue: serializedValue, policy: policy)) }
}

extension KeyspaceCommand {
  /// Runs a script. This is the command `EVAL`.
  public static func eval(script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("EVAL").value(script).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Runs a script that only reads. This is the command `EVAL_RO`.
  public static func evalRo(script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("EVAL_RO").value(script).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Runs a script that the server has, by its SHA1. This is the command `EVALSHA`.
  public static func evalsha(sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("EVALSHA").value(sha1).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Runs a script that the server has and that only reads, by its SHA1. This is the command `EVALSHA_RO`.
  public static func evalshaRo(sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("EVALSHA_RO").value(sha1).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Calls a function. This is the command `FCALL`.
  public static func fcall(function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("FCALL").value(function).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Calls a function that only reads. This is the command `FCALL_RO`.
  public static func fcallRo(function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = []) -> Self
  where Value == Reply { Self(.init("FCALL_RO").value(function).value(keys.count).parts(keys).parts(args)) { $0 } }
  /// Removes a library. This is the command `FUNCTION DELETE`.
  public static func functionDelete(libraryName: some KeyspaceBytes) -> Self where Value == Void {
    Self(.init("FUNCTION").word("DELETE").value(libraryName)) { _ in }
  }
  /// All libraries as bytes for `FUNCTION RESTORE`. This is the command `FUNCTION DUMP`.
  public static func functionDump() -> Self where Value == Bytes {
    Self(.init("FUNCTION").word("DUMP")) { try $0.asBytes() }
  }
  /// Removes all libraries. This is the command `FUNCTION FLUSH`.
  public static func functionFlush(flushType: FUNCTIONFLUSH.FlushType? = nil) -> Self where Value == Void {
    Self(.init("FUNCTION").word("FLUSH").part(flushType)) { _ in }
  }
  /// Lists the libraries. This is the command `FUNCTION LIST`.
  public static func functionList(libraryNamePattern: Bytes? = nil, withcode: Bool = false) -> Self
  where Value == [FunctionLibraryInfo] {
    Self(.init("FUNCTION").word("LIST").part(libraryNamePattern, after: "LIBRARYNAME").word("WITHCODE", if: withcode)) {
      try $0.asFunctionLibraries()
    }
  }
  /// Adds a library. This is the command `FUNCTION LOAD`.
  public static func functionLoad(replace: Bool = false, functionCode: some KeyspaceBytes) -> Self
  where Value == Bytes {
    Self(.init("FUNCTION").word("LOAD").word("REPLACE", if: replace).value(functionCode)) { try $0.asBytes() }
  }
  /// Adds the libraries of a dump. This is the command `FUNCTION RESTORE`.
  public static func functionRestore(serializedValue: some KeyspaceBytes, policy: FUNCTIONRESTORE.Policy? = nil) -> Self
  where Value == Void { Self(.init("FUNCTION").word("RESTORE").value(serializedValue).part(policy)) { _ in } }
  /// Says which scripts the server has. This is the command `SCRIPT EXISTS`.
  public static func scriptExists(sha1s: [some KeyspaceBytes]) -> Self where Value == [Int] {
    Self(.init("SCRIPT").word("EXISTS").values(sha1s)) { try $0.asIntegerArray() }
  }
  /// Forgets all scripts. This is the command `SCRIPT FLUSH`.
  public static func scriptFlush(flushType: SCRIPTFLUSH.FlushType? = nil) -> Self where Value == Void {
    Self(.init("SCRIPT").word("FLUSH").part(flushType)) { _ in }
  }
  /// Keeps a script under its SHA1. This is the command `SCRIPT LOAD`.
  public static func scriptLoad(script: some KeyspaceBytes) -> Self where Value == Bytes {
    Self(.init("SCRIPT").word("LOAD").value(script)) { try $0.asBytes() }
  }
  /// The text of a script that the server has, by its SHA1. This is the command `SCRIPT SHOW`.
  public static func scriptShow(sha1: some KeyspaceBytes) -> Self where Value == Bytes {
    Self(.init("SCRIPT").word("SHOW").value(sha1)) { try $0.asBytes() }
  }
}
