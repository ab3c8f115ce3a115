internal import TernEngine
internal import TernFormats
internal import TernNode

extension SimulatedDisk {
  /// Loads the RDB file, if there is one.
  func loadSnapshot(into core: NodeCore) throws {
    guard var loader = try openSnapshot() else { return }
    let staged = core.engine.stageKeyspace()
    var database = 0
    var id = ""
    var offset: Int64 = -1
    var streamDatabase: Int = 0
    do {
      while let event = try loader.next() {
        try staged.simulateDefinitions(event)
        switch event {
        case .selectDB(let index): database = index
        case .key(let key):
          if case .corrupt(let reason) = staged.insert(key, into: database) { throw CommandError(reason) }
        case .aux(let name, let value):
          if name == Array("repl-id".utf8) { id = String(decoding: value, as: UTF8.self) }
          if name == Array("repl-offset".utf8) { offset = Int64(String(decoding: value, as: UTF8.self)) ?? -1 }
          if name == Array("repl-stream-db".utf8) { streamDatabase = Int(String(decoding: value, as: UTF8.self)) ?? 0 }
          core.noteQuorumField(String(decoding: name, as: UTF8.self), value: value)
        default: break
        }
      }
    } catch {
      core.engine.discard(staged)
      throw error
    }
    core.engine.install(staged)
    core.adoptSavedHistory(id: id, offset: offset, streamDatabase: streamDatabase)
  }
}

extension StagedKeyspace {
  /// Takes the definitions in a simulated file.
  func simulateDefinitions(_ event: RDBEvent) throws(CommandError) {
    if case .key = event { return }
    if case .refusal(let reason)? = DefinitionLoader(engine.table.modules).take(event, into: &followers) {
      throw CommandError(reason)
    }
  }
}
