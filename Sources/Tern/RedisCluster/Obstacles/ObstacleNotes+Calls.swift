internal import TernDrivers
internal import TernEngine
internal import TernIndex

// How Tern reports a call that would fail after a mirror's switch. A mirror copies a node's data to another server or a
// Redis Cluster, and the *switch* sends the program's calls there. A call or declaration that works on a node, but
// would fail after the switch, is an *obstacle*.
//
// 1. The instance that runs the call notes the obstacle, once for each call site (this file).
// 2. `MirrorObstacles` puts the instance's notes into the status that it sends to the other members.
// 3. `ObstacleReport` combines the notes of all instances.

/// What fails after a switch, and the words for it. Except for declarations, callers ask `isOn` first.
extension ObstacleNotes {
  private static var ownData: String { "uses this instance's own data" }
  /// Their time grows with the square of their number, and is some seconds for so many.
  private static var singleReadsMax: Int { 500 }

  // MARK: the node's own data

  /// The library's own closures have another way after a switch, or belong to a call that is noted by itself.
  @inline(never)
  func noteOwnData(_ call: StaticString, at site: CallSite) {
    guard site.isInProgram else { return }
    add(at: NoteKey(site.file, site.line), "\(site): a synchronous \(call) \(Self.ownData): use node.keyspace")
  }

  /// For the methods of `StandaloneKeyspace`, which do not know their call site.
  @inline(never)
  func noteOwnData(method: StaticString) {
    add(at: NoteKey(method), "a synchronous \(method) \(Self.ownData): use node.keyspace")
  }

  @inline(never)
  func noteOwnData(_ request: KeyspaceRequest) {
    guard !request.isAboutNode else { return }
    add(
      at: NoteKey([request]),
      "\(KeyspaceRequest.site(of: [request])): a synchronous command \(Self.ownData): use node.keyspace")
  }

  /// For a feature that the target lacks altogether.
  @inline(never)
  func noteMissing(_ feature: StaticString, advice: StaticString) {
    add(at: NoteKey(feature), "\(feature) are not available after a switch: \(advice)")
  }

  func noteChangeFeed() {
    if isOn { noteMissing("change feeds", advice: "replace them with a live query, or with messages") }
  }

  // MARK: collections

  /// Declarations usually come before the mirror, so they are always noted.
  func noteDeclarations<Value>(of schema: RecordSchema<Value>) {
    var type: String { String(reflecting: Value.self) }
    if let reason: String = schema.clusterObstacle {
      add(at: .named("declaration " + type), isAboutSlots: true, "\(type): \(reason)")
    }
    if schema.search != nil {
      add(at: .named("search " + type), "\(type): records cannot be searched by words or vectors after a switch")
    }
  }

  func note(_ call: StaticString, of collection: String, advice: StaticString) {
    add(at: .named("\(call) \(collection)"), "\(call) of '\(collection)' \(Self.ownData): \(advice)")
  }

  // MARK: closures and commands

  /// A closure or a custom command has run.
  func note(_ tracker: KeyTracker, of origin: SlotCheck.Origin) {
    let conflict: (Bytes, Bytes)? = tracker.obstacle == nil && !tracker.isExempt ? tracker.conflict : nil
    var obstacle: (reason: String, isAboutSlots: Bool)? = tracker.obstacle
    if let (first, second) = conflict { obstacle = (TernError.severalSlots(first.array, second.array).message, true) }
    if tracker.singleReadCount > Self.singleReadsMax, !tracker.isExempt, obstacle?.isAboutSlots != false {
      let reads: String = "more than \(Self.singleReadsMax) keys or absent records are read one by one"
      obstacle = ("\(reads), which can exceed the time limit after a switch: use mget, a query or a script", false)
    }
    guard let (reason, isAboutSlots) = obstacle else { return }
    switch origin {
    case .command(let name): add(at: .named(name), isAboutSlots: isAboutSlots, "\(name): \(reason)")
    case .closure(let site) where site.isInProgram:
      add(at: NoteKey(site.file, site.line), isAboutSlots: isAboutSlots, "\(site): \(reason)")
    case .closure:
      // A write of a collection. The quoted keys differ from call to call.
      add(at: .named(String(reason.prefix { $0 != "'" })), isAboutSlots: isAboutSlots, reason)
    case .requests(let commands):
      // Outside of a closure, a command such as KEYS is sent to all servers.
      guard let (first, second) = tracker.conflict else { return }
      note(.severalSlots(first.array, second.array), of: commands)
    }
  }

  /// Commands are about to be sent by a keyspace.
  @inline(never)
  func note(_ commands: [KeyspaceRequest], isTransaction: Bool, database: Int, in table: CommandTable) {
    var site: String { KeyspaceRequest.site(of: commands) }
    guard database == 0 else { return add(at: NoteKey(commands), "\(site): \(Self.otherDatabase(database))") }
    if commands.contains(where: { $0.needsTern(in: table) }) {
      return add(
        at: NoteKey(commands), "\(site): the target does not know this command: use its Swift type or its collection")
    }
    do throws(TernError) {
      guard case .everywhere = try SlotRoute(commands, in: table), isTransaction else { return }
      note(
        TernError(.severalSlots, "a command about all keys cannot be part of a transaction in a Redis Cluster"),
        of: commands)
    } catch {
      note(error, of: commands)
    }
  }

  /// Runs a script on the leader, which alone sees the keys that it does not name.
  func trackScript(_ script: KeyspaceRequest, in engine: Engine, _ run: () -> Void) {
    let (named, spec): ([[UInt8]], CommandSpec?) = script.keys(in: engine.table)
    guard spec?.flags.contains(.runsScript) == true else { return run() }
    let tracker = KeyTracker(.slotCheck)
    for key in named { key.withUnsafeBytes { tracker.note($0) } }
    engine.scripting.onCommand = { call in
      for key in KeyReference.find(call.command.pointee.spec, call.arguments, call.count) {
        tracker.note(call[key.index].buffer)
      }
    }
    run()
    engine.scripting.onCommand = nil
    // A script without keys is sent to any server. If the named ones differ in their slots, its caller has noted that.
    guard tracker.keys.count > Set(named).count, named.isEmpty || tracker.conflict != nil,
      let key: Bytes = tracker.keys.last
    else { return }
    let name: String =
      "\(KeyspaceRequest.site(of: [script])) '\(printable(script.words.dropFirst().first ?? [], count: 48))'"
    add(
      at: script.site == nil ? .named(name) : NoteKey([script]), isAboutSlots: true,
      """
      \(name): the script uses keys that it does not name, such as '\(key)': pass them as its keys, all with one \
      hash tag
      """
    )
  }

  func noteDatabase(_ database: Int, of origin: SlotCheck.Origin) {
    add(at: .named("database \(origin)"), "\(origin): \(Self.otherDatabase(database))")
  }

  private func note(_ problem: TernError, of commands: [KeyspaceRequest]) {
    add(
      at: NoteKey(commands), isAboutSlots: true, SlotViolation(at: KeyspaceRequest.site(of: commands), problem).message)
  }

  private static func otherDatabase(_ number: Int) -> String {
    "only calls on database 0 follow a switch, not those on database \(number)"
  }
}

extension ObstacleNotes.NoteKey {
  fileprivate init(_ commands: [KeyspaceRequest]) {
    if let site: CallSite = commands.lazy.compactMap(\.site).first(where: \.isInProgram) {
      self.init(site.file, site.line)
    } else {
      self = .named(Set(commands.map(\.name)).sorted().joined(separator: " "))
    }
  }
}

extension KeyspaceRequest {
  /// The node also answers it after a switch.
  var isAboutNode: Bool { ["INFO", "PING", "TIME"].contains(name) }

  /// It is RECORDS, or a custom command by its name.
  fileprivate func needsTern(in table: CommandTable) -> Bool {
    name == "RECORDS" || withViews { (try? table.hostCommand($0))?.pointee.custom != nil }
  }
}
