internal import TernLua

/// Function libraries, for FUNCTION and FCALL.
extension Scripts {
  func function(_ name: UnsafeRawBufferPointer) -> FunctionLibrary.Function? { libraries.function(name) }

  /// Loads a library, and returns its name. After an error, nothing has changed.
  @discardableResult
  func load(_ source: [UInt8], replaces: Bool) throws(CommandError) -> [UInt8] {
    let header = try LibraryHeader(source)
    guard replaces || !libraries.contains(header.name) else {
      throw CommandError("ERR Library '\(String(decoding: header.name, as: UTF8.self))' already exists")
    }
    let library: FunctionLibrary = try DeepStack.run { () throws(CommandError) in try compile(source, header) }
    do throws(CommandError) {
      try checkNames(of: [library]) { $0 != header.name }
    } catch {
      release(library)
      throw error
    }
    release(libraries.insert(library))
    return library.name
  }

  enum RestorePolicy { case append, replace, flush }

  /// FUNCTION RESTORE. After an error, nothing has changed.
  func restore(_ sources: [[UInt8]], _ policy: RestorePolicy) throws(CommandError) {
    var new: [FunctionLibrary] = []
    do throws(CommandError) {
      for source in sources {
        let header = try LibraryHeader(source)
        if policy == .append, libraries.contains(header.name) {
          throw CommandError("ERR Library \(String(decoding: header.name, as: UTF8.self)) already exists")
        }
        new.append(try compile(source, header))
      }
      let names: Set<[UInt8]> = Set(new.map(\.name))
      try checkNames(of: new) { policy != .flush && !names.contains($0) }
    } catch {
      for library in new { release(library) }
      throw error
    }
    for name in policy == .flush ? libraries.names : new.map(\.name) { release(libraries.remove(name)) }
    for library in new { release(libraries.insert(library)) }
  }

  /// Throws if one of these cannot be loaded together with the others. Changes nothing.
  func check(_ sources: [[UInt8]]) throws(CommandError) {
    var checked: [FunctionLibrary] = []
    defer { for library in checked { release(library) } }
    for (i, source) in sources.enumerated() {
      var name = "number \(i + 1)"
      do throws(CommandError) {
        let header = try LibraryHeader(source)
        name = "'\(String(decoding: header.name, as: UTF8.self))'"
        if checked.contains(where: { $0.name == header.name }) { throw CommandError("ERR There are two of this name") }
        checked.append(try compile(source, header))
        try checkNames(of: checked) { _ in false }
      } catch {
        throw HostLibraries.unusable(name, error)
      }
    }
  }

  func remove(library name: [UInt8]) -> Bool {
    if let index = unusable.firstIndex(where: { (try? LibraryHeader($0).name) == name }) {
      unusable.remove(at: index)
      return true
    }
    guard let library: FunctionLibrary = libraries.remove(name) else { return false }
    release(library)
    return true
  }

  func removeAllLibraries() {
    for library in libraries.inOrder { release(library) }
    libraries = LoadedLibraries()
    unusable = []
  }

  private func release(_ library: FunctionLibrary?) {
    for function in library?.functions ?? [] { lua.release(function.reference) }
  }

  /// The name of a function must be unique among the new libraries and those that stay.
  private func checkNames(of new: [FunctionLibrary], stays: (_ library: [UInt8]) -> Bool) throws(CommandError) {
    var taken: Set<[UInt8]> = []
    for function in new.flatMap(\.functions) {
      let isTaken: Bool = libraries.library(ofFunction: function.name).map { stays($0.name) } ?? false
      guard isTaken || !taken.insert(function.name.map(uppercased)).inserted else { continue }
      throw CommandError("ERR Function \(String(decoding: function.name, as: UTF8.self)) already exists")
    }
  }

  // MARK: loading

  /// Runs the text of a library, which registers its functions.
  private func compile(_ source: [UInt8], _ header: LibraryHeader) throws(CommandError) -> FunctionLibrary {
    let code: LuaReference
    do throws(LuaError) {
      code = try lua.compile(Array(source[header.bodyStart...]), name: "@user_function")
    } catch {
      defer { lua.finishRun() }
      throw ScriptHeader.error(
        "ERR Error compiling function: ", Array((error == .raised ? lua.errorText() : "not enough memory").utf8))
    }
    defer { lua.release(code) }
    loading = FunctionLibrary(name: header.name, source: source)
    defer {
      loading = nil
      lua.finishRun()
    }
    do throws(LuaError) {
      lua.expectSurvivors()
      try hideGlobals()
      lua.stepsLeft = Self.loadingStepsMax
      _ = try lua.run(code)
      try showGlobals()
    } catch {
      let reason = loadingFailure(error)
      if let loading { release(loading) }
      do throws(LuaError) { try showGlobals() } catch {
        throw CommandError("ERR Error registering functions: not enough memory")
      }
      throw ScriptHeader.error("ERR Error registering functions: ", reason)
    }
    guard var library: FunctionLibrary = loading, !library.functions.isEmpty else {
      throw CommandError("ERR No functions registered")
    }
    lua.finishRun()
    library.state = lua.trackState(of: library.functions.map(\.reference))
    return library
  }

  /// Limits loading, during which all clients wait. Redis allows half a second.
  private static let loadingStepsMax = 50_000_000

  private func loadingFailure(_ error: LuaError) -> [UInt8] {
    switch error {
    case .raised:
      let text = lua.getField(lua.errorValue, "err")
      return text.type == .string ? Array(lua.bytes(text)) : Array("ERR ".utf8) + lua.errorBytes()
    case .outOfMemory: return Array("ERR not enough memory".utf8)
    default: return Array("ERR FUNCTION LOAD timeout".utf8)
    }
  }

  /// While a library is loaded, its only global is `redis`, without the functions that access data.
  private func hideGlobals() throws(LuaError) {
    for (name, _) in globals { try lua.setGlobal(name, .nil) }
    try lua.setGlobal("redis", loadingLibrary)
    try lua.setGlobal("server", loadingLibrary)
  }

  private func showGlobals() throws(LuaError) { for (name, value) in globals { try lua.setGlobal(name, lua[value]) } }
}

extension LuaInterpreter {
  fileprivate mutating func compile(_ source: [UInt8], name: String) throws(LuaError) -> LuaReference {
    let result: Result<LuaReference, LuaError> = source.withUnsafeBytes { bytes in
      do throws(LuaError) { return .success(try compile(bytes, name: name)) } catch { return .failure(error) }
    }
    return try result.get()
  }
}
