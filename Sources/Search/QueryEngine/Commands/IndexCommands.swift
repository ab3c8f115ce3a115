internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// Creates, changes and drops indexes and aliases. The log gets the commands that Redis Stack writes, which do nothing
/// if they are repeated.
enum IndexCommands {
  /// Each write looks at the prefixes of all of them.
  static let indexesMax: Int = 4096

  /// Checks the client's rights for both an index and an alias with this name, so that it cannot shadow another user's.
  private static func find(_ call: Call, _ argument: Int = 1, byAlias: Bool = true) throws(CommandError) -> (
    number: Int, index: SearchIndex
  )? {
    let followers: [any KeyFollower] = call.engine.derived.followers
    try SearchIndex.find(call[argument].buffer, in: followers)?.index.definition.authorize(call.readableKeys)
    return SearchIndex.find(call[argument].buffer, in: followers, byAlias: byAlias)
  }

  private static func isReplay(_ call: Call) -> Bool { !call.session.gates.isDisjoint(with: [.primaryLink, .loader]) }

  @_optimize(none)
  private static func finish(_ call: Call, as name: StaticString, _ arguments: [[UInt8]]? = nil) {
    call.engine.dirty += 1
    call.reply.ok()
    guard call.engine.effects.isRecording else { return }
    let arguments: [[UInt8]] = arguments ?? Array(call.copiedArguments.dropFirst())
    call.engine.effects.begin(0, 1 + arguments.count, name)
    for argument in arguments { call.engine.effects.argument(argument) }
  }

  private static func replace(
    _ found: (number: Int, index: SearchIndex), by definition: IndexDefinition, omitted: [String] = [], _ call: Call
  ) {
    call.engine.derived.replace(
      at: found.number, by: SearchIndex(definition, omitted: omitted, statistics: found.index.statistics))
  }

  @_optimize(none)
  static func create(_ call: Call, isRepeatable: Bool) throws(CommandError) {
    guard call.database.index == 0 else { throw CommandError("Cannot create index on db != 0") }
    guard try find(call, byAlias: false) == nil else {
      guard isRepeatable else { throw CommandError("Index already exists") }
      return call.reply.ok()
    }
    guard call.engine.derived.followers.count < indexesMax || isReplay(call) else {
      throw CommandError("A node has at most \(indexesMax) indexes")
    }
    var parser: DefinitionParser = DefinitionParser(ArgumentReader(call, from: 2), isLenient: isReplay(call))
    let definition: IndexDefinition = try parser.definition(named: call.bytes(1))
    try definition.authorize(call.readableKeys)
    guard !definition.fields.isEmpty else {
      call.engine.delegate?.report(
        .log(.warning, "The index '\(printable(definition.name))' has only shapes, which Tern does not support."))
      return call.reply.ok()
    }
    // A load does not index keys as they arrive.
    let skipsScan: Bool = parser.skipsInitialScan && !call.engine.gates.contains(.loading)
    call.engine.derived.add(SearchIndex(definition, omitted: parser.omitted, skipsScan: skipsScan))
    finish(call, as: "FT._CREATEIFNX")
  }

  /// SKIPINITIALSCAN is accepted, but the new fields of existing documents are indexed anyway.
  @_optimize(none)
  static func alter(_ call: Call, isRepeatable: Bool) throws(CommandError) {
    guard let found = try find(call) else { throw CommandError("Unknown index name") }
    var parser: DefinitionParser = DefinitionParser(ArgumentReader(call, from: 2), isLenient: isReplay(call))
    _ = parser.reader.take("SKIPINITIALSCAN")
    guard parser.reader.take("SCHEMA") else { throw CommandError("ALTER must be followed by SCHEMA") }
    guard parser.reader.take("ADD") else { throw CommandError("Unknown action passed to ALTER SCHEMA") }
    var definition: IndexDefinition = found.index.definition
    try parser.addFields(to: &definition, skipsKnown: isRepeatable)
    replace(found, by: definition, omitted: parser.omitted, call)
    finish(call, as: "FT._ALTERIFNX")
  }

  /// - Parameter deletes: whether the documents are deleted without an option, as by FT.DROP
  @_optimize(none)
  static func drop(_ call: Call, deletes: Bool, isRepeatable: Bool, _ state: SearchState) throws(CommandError) {
    guard let (number, index) = try find(call) else {
      guard isRepeatable else { throw CommandError("Unknown Index name") }
      return call.reply.ok()
    }
    var (deletes, reader): (Bool, ArgumentReader) = (deletes, ArgumentReader(call, from: 2))
    while let next: RawBytes = reader.next {
      // Client libraries send an empty argument for no option.
      guard let option: Int = reader.take(anyOf: ["DD", "KEEPDOCS", "_FORCEKEEPDOCS", ""]) else {
        throw CommandError("Unknown argument `\(printable(next))`")
      }
      if option < 3 { deletes = option == 0 }
    }
    let keys: [[UInt8]] = deletes ? keys(of: index, at: call.engine.derived.access(of: number)) : []
    if let filter: KeyFilter = call.writableKeys, !keys.allSatisfy({ $0.withUnsafeBytes(filter.allows) }) {
      throw CommandError("NOPERM No permissions to access a key")
    }
    call.engine.derived.remove(at: number)
    remove(keys, from: call.engine.database(0))
    state.cursors.removeAll(of: index.definition.name)
    finish(call, as: "FT._DROPINDEXIFX", [index.definition.name, Array("_FORCEKEEPDOCS".utf8)])
  }

  private static func remove(_ keys: [[UInt8]], from database: Database) {
    for key in keys { key.withUnsafeBytes { _ = database.remove(database.key($0)) } }
  }

  /// Also those that the build has not reached.
  private static func keys(of index: SearchIndex, at access: DerivedAccess) -> [[UInt8]] {
    if let reader: IndexReader = IndexReader(index, root: access.root, keys: access.reader), reader.isBuilt {
      return reader.root.allSlots.compactMap { reader.root.record($0).map { Array($0.key) } }
    }
    var keys: [[UInt8]] = []
    access.keys.forEach {
      if index.hasPrefix($0.keyBytes), (try? index.accepts($0)) == true { keys.append(Array($0.keyBytes)) }
    }
    return keys
  }

  // MARK: aliases

  enum AliasChange { case add, addIfAbsent, update, remove, removeIfPresent }

  @_optimize(none)
  static func alias(_ call: Call, _ change: AliasChange) throws(CommandError) {
    let alias: [UInt8] = call.bytes(1)
    let followers: [any KeyFollower] = call.engine.derived.followers
    let owner: Int? = followers.firstIndex { SearchIndex.stored($0)?.definition.aliases.contains(alias) == true }
    _ = try find(call)
    try owner.flatMap { SearchIndex.stored(followers[$0]) }?.definition.authorize(call.readableKeys)
    let target: (number: Int, index: SearchIndex)? = call.count > 2 ? try find(call, 2, byAlias: false) : nil
    if call.count > 2, target == nil { throw CommandError("Unknown index name (or name is an alias itself)") }
    switch (change, owner != nil) {
    case (.add, true): throw CommandError("Alias already exists")
    case (.remove, false): throw CommandError("Alias does not exist")
    case (.addIfAbsent, true), (.removeIfPresent, false): return call.reply.ok()
    default: break
    }
    for number in Set([owner, target?.number].compactMap { $0 }).sorted() {
      guard let index: SearchIndex = SearchIndex.stored(followers[number]) else { continue }
      var definition: IndexDefinition = index.definition
      definition.aliases = definition.aliases.filter { $0 != alias } + (number == target?.number ? [alias] : [])
      replace((number, index), by: definition, call)
    }
    finish(call, as: change == .update ? "FT.ALIASUPDATE" : target == nil ? "FT._ALIASDELIFX" : "FT._ALIASADDIFNX")
  }

  @_optimize(none)
  static func list(_ call: Call) {
    let all: [IndexDefinition] = call.engine.derived.followers.compactMap { SearchIndex.stored($0)?.definition }
    let names: [[UInt8]] = all.filter { (try? $0.authorize(call.readableKeys)) != nil }.map(\.name)
    call.reply.set(names.count)
    for name in names { call.reply.name(name) }
  }
}

extension ReplyBuffer {
  /// A simple string, as Redis Stack sends names, if that can hold it.
  func name(_ bytes: [UInt8]) {
    guard bytes.allSatisfy({ $0 >= 32 && $0 < 127 }) else { return bulk(bytes) }
    raw([UInt8(ascii: "+")] + bytes + [13, 10])
  }
}
