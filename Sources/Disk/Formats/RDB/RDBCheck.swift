package import TernEngine

/// redis-check-rdb: reports whether a file can be loaded, what it contains, and where it is damaged.
package struct RDBCheck {
  /// Keys by the name of their type.
  private var keys: [String: Int] = [:]
  private var keyCount = 0
  private var expiring = 0
  private var expired = 0
  private var functions = 0
  /// Collections without elements, which an old bug could leave in a file.
  private var empty = 0
  /// The size of the values in memory.
  private var valueBytes = 0
  private var partsTaken = 0
  private(set) var isAnnounced = false
  private let modules: [Module]
  private let now: Int64
  private let say: (String) -> Void

  /// - Parameters:
  ///   - modules: those of the node that is to load the file
  ///   - now: milliseconds since 1970
  ///   - say: prints a line
  package init(modules: [Module] = [], now: Int64, _ say: @escaping (String) -> Void) {
    self.modules = modules
    self.now = now
    self.say = say
  }

  mutating func announce(_ path: String) {
    isAnnounced = true
    say("[offset 0] Checking RDB file \(path)")
  }

  /// True: the file is good.
  package mutating func check(_ fileSystem: any FileSystem, path: String) -> Bool {
    announce(path)
    var offset = 0
    do throws(RDBFileLoader.Failure) {
      guard var loader = try RDBFileLoader(fileSystem, path: path) else {
        say("Cannot open file: \(path)")
        return false
      }
      while let event = try loader.next() {
        if offset == 0, loader.isCompressed {
          say("[info] The whole file is compressed (LZ4); offsets refer to the decompressed RDB")
        }
        if let error = refusal(of: event, at: offset) { throw .rdb(error, path: path) }
        offset = loader.consumedByteCount
        take(event, at: offset)
      }
    } catch {
      switch error {
      case .fileSystem(let error): say("Cannot read file: \(error)")
      case .rdb(let error, _): report(error, goodUpTo: offset)
      }
      return false
    }
    say("[offset \(offset)] \\o/ RDB looks OK! \\o/")
    summarize()
    return true
  }

  /// Why a node would not load the event, for lack of a module.
  func refusal(of event: RDBEvent, at offset: Int) -> RDBError? {
    if case .key(let key) = event, case .module(let id, _) = key.value,
      !modules.flatMap(\.types).contains(where: { $0.id == id })
    {
      let reason: String =
        "The RDB contains, in key '\(printable(key.name))', \(MissingModule.refusal(ofType: id, modules))"
      return RDBError(.unsupportedType, offset: offset, reason)
    }
    var followers: [any KeyFollower] = []
    switch DefinitionLoader(modules).take(event, into: &followers) {
    case .refusal(let reason): return RDBError(.unsupportedType, offset: offset, reason)
    case .warning(let text): say("[offset \(offset)] \(text)")
    case nil: break
    }
    return nil
  }

  /// An RDB's event, which ends at `offset`.
  package mutating func take(_ event: RDBEvent, at offset: Int) {
    switch event {
    case .aux(Array("tern-users".utf8), _): say("[offset \(offset)] AUX FIELD tern-users = (redacted)")
    case .aux(let name, let value): say("[offset \(offset)] AUX FIELD \(printable(name)) = '\(printable(value))'")
    case .selectDB(let index): say("[offset \(offset)] Selecting DB ID \(index)")
    case .resizeDB: break
    case .key(let key):
      let bytes = key.value.approximateBytes
      valueBytes += bytes
      guard key.isLast else {
        partsTaken += 1
        return
      }
      if partsTaken == 0, bytes == 0, key.value.collectionType != nil { empty += 1 }
      partsTaken = 0
      keyCount += 1
      keys[Self.plural(key.type), default: 0] += 1
      if let time = key.expireAt {
        expiring += 1
        if time <= now { expired += 1 }
      }
    case .function: functions += 1
    case .moduleAux(let aux): say("[offset \(offset)] MODULE AUX for: \(aux.name)")
    case .end(.verified): say("[offset \(offset)] Checksum OK")
    case .end(.disabled): say("[offset \(offset)] RDB file was saved with checksum disabled: no check performed.")
    case .end(.absent): break
    }
  }

  package func report(_ error: RDBError, goodUpTo offset: Int) {
    say("--- RDB ERROR DETECTED ---")
    say("[offset \(error.offset)] \(error.message)")
    summarize()
    say("[info] \(keyCount) keys precede the error; a repair would drop everything from offset \(offset) on")
  }

  package func summarize() {
    say("[info] \(keyCount) keys read")
    say("[info] \(expiring) expires")
    say("[info] \(expired) already expired")
    for (name, count) in keys.sorted(by: { $0.key < $1.key }) { say("[info] \(count) \(name)") }
    if functions > 0 { say("[info] \(functions) function libraries") }
    if empty > 0 { say("[info] \(empty) keys have no elements and are skipped when the file is loaded") }
    say("[info] \(valueBytes) bytes of values")
  }

  private static func plural(_ type: RDBType) -> String { "under type \(type.stored), \(type.name)" }
}
