internal import TernLua

/// The memory of scripts and function libraries, for INFO and the account of memory.
package struct ScriptMemory: Sendable, Equatable {
  /// Libraries, compiled scripts, and garbage until the next collection.
  package internal(set) var interpreterBytes = 0
  package internal(set) var scriptCount = 0
  /// The texts of scripts, and the tables with them.
  package internal(set) var scriptBytes = 0
  package internal(set) var libraryCount = 0
  package internal(set) var functionCount = 0
  package internal(set) var libraryBytes = 0

  package var total: Int { interpreterBytes + scriptBytes + libraryBytes }

  /// Entries in two tables, and their object.
  private static let entryBytes = 200

  init() {}

  init(_ scripting: Scripting) {
    scriptCount = scripting.known.texts.count
    scriptBytes = scripting.known.texts.bytes + scriptCount * Self.entryBytes
    if let scripts = scripting.scripts {
      interpreterBytes = scripts.lua.memoryInUse
      functionCount = scripts.libraries.functionCount
    }
    guard scripting.hasLibraries else { return }
    (libraryCount, libraryBytes) = scripting.librarySizes
    libraryBytes += functionCount * Self.entryBytes
  }
}

extension EngineInfo {
  /// One interpreter runs scripts and functions. All of its memory counts as `eval`.
  static func scripts(_ engine: Engine, into info: inout InfoBuilder) {
    // The functions in loaded libraries are known only after compilation.
    if engine.scripting.hasLibraries, engine.scripting.scripts?.run == nil { _ = try? engine.scripting.open(engine) }
    engine.measureScripts()
    let use = engine.memory.scripts
    info.field("used_memory_lua", use.interpreterBytes)
    info.field("used_memory_vm_eval", use.interpreterBytes)
    info.field("used_memory_lua_human", InfoBuilder.human(use.interpreterBytes))
    info.field("used_memory_scripts_eval", use.scriptBytes)
    info.field("number_of_cached_scripts", use.scriptCount)
    info.field("number_of_functions", use.functionCount)
    info.field("number_of_libraries", use.libraryCount)
    info.field("used_memory_vm_functions", 0)
    info.bytes("used_memory_vm_total", use.interpreterBytes)
    info.field("used_memory_functions", use.libraryBytes)
    info.bytes("used_memory_scripts", use.scriptBytes + use.libraryBytes)
  }
}
