internal import Synchronization

/// A command at run time: its declaration, a compact copy of the fields for dispatch, and its statistics.
package struct CommandRecord {
  package let spec: CommandSpec
  package internal(set) var handler: CommandSpec.Handler
  package let flags: CommandFlags
  package let arity: Int
  package let id: Int
  /// In lower case. `config|get` for a subcommand.
  package let fullName: String
  package let hasSubcommands: Bool
  /// See `CommandSpec.memberArgument`.
  let memberArgument: Int
  let onlyKey: OnlyKey?
  let changedKey: ChangedKey?
  /// Set for commands that the embedding program has defined.
  package var custom: CustomCommandSpec? = nil
  /// The declared handler, once `RecordChecks` has replaced it.
  var uncheckedHandler: CommandSpec.Handler? = nil
  var touchesKeys: Bool { !spec.keys.isEmpty || custom != nil }
  package var calls: Int64 = 0
  package var nanoseconds: Int64 = 0
  package var rejected: Int64 = 0
  package var failed: Int64 = 0
  /// The time of the latest measured call by a script.
  var sampledNanoseconds: Int64 = 0
  /// The times of calls. Created at the first one while `latency-tracking` is on.
  package var histogram: LatencyHistogram?

  /// Adds the time of a call, or a round's average time for several `calls`.
  @inline(__always)
  mutating func noteTime(_ nanoseconds: Int64, calls: Int = 1, inHistogram: Bool) {
    self.nanoseconds &+= nanoseconds &* Int64(calls)
    if inHistogram { noteInHistogram(nanoseconds, calls) }
  }

  private mutating func noteInHistogram(_ nanoseconds: Int64, _ calls: Int) {
    if histogram?.add(nanoseconds, times: calls) == nil { beginHistogram(nanoseconds, calls) }
  }

  @inline(never)
  private mutating func beginHistogram(_ nanoseconds: Int64, _ calls: Int) {
    histogram = LatencyHistogram()
    histogram?.add(nanoseconds, times: calls)
  }
}

/// Finds commands by name. It uses a perfect hash of names that are folded to one word. The multiplier is searched at
/// the start.
///
/// The program can add its own commands while other threads use the table. Their records follow the declared ones, in
/// reserved memory.
package final class CommandTable: @unchecked Sendable {
  let storage: UnsafeMutablePointer<CommandRecord>
  let recordCount: Atomic<Int>
  package var records: UnsafeMutableBufferPointer<CommandRecord> {
    UnsafeMutableBufferPointer(start: storage, count: recordCount.load(ordering: .acquiring))
  }
  /// The number of records that fit.
  var capacity: Int { declaredCount + Self.customCommandsMax }
  /// The number of declared commands. The program's custom commands follow them.
  let declaredCount: Int
  /// Top-level commands in the order of declaration, without the program's own.
  private let declaredTopLevel: [Int]
  package var topLevel: [Int] { declaredTopLevel + Array(declaredCount..<records.count) }
  /// Ids of the subcommands of a command, by its id.
  package let children: [[Int]]
  /// The program's custom commands, by their names in upper case.
  let custom = Mutex<[[UInt8]: Int]>([:])
  /// Whether the program may add commands. Set before other threads use the table.
  package var isOpen = false
  /// Commands that `rename-command` has renamed or removed, by their declared names in upper case. The log contains the
  /// declared names.
  private let renamed: [String: Renamed]
  package let hasRenamed: Bool
  /// Whether there are names that the hash does not cover.
  let hasOthers: Atomic<Bool>
  private let slots: UnsafeMutablePointer<Int16>
  private let names: UnsafeMutablePointer<NameKey>
  private let multiplier: UInt64
  package let modules: [Module]
  /// The reply of COMMAND INFO for each declared command, in RESP2 and RESP3; empty until it is asked for.
  let descriptions: Mutex<[[UInt8]]>

  /// With n names, about exp(n² / (2 × slots)) attempts are needed: 30 for 330 names, and half a million with a quarter
  /// of the slots.
  @inline(__always) private static var slotBits: UInt64 { 14 }

  private struct Renamed {
    var id: Int
    /// In upper case; nil if the command was removed.
    var name: [UInt8]?
  }

  /// A name in upper case, reduced to its first and last eight bytes and its length.
  struct NameKey: Equatable {
    var head: UInt64
    var tail: UInt64
    var count: Int

    @inline(__always)
    init(_ bytes: UnsafeRawPointer, _ count: Int) {
      self.count = count
      if count >= 8 {
        head = Self.fold(load8(bytes, 0))
        tail = Self.fold(load8(bytes, count &- 8))
      } else {
        if count >= 4 {
          head = load4(bytes, 0) | load4(bytes, count &- 4) &<< UInt64((count &- 4) &* 8)
        } else {
          // Covers the first, the middle and the last byte. If two of them are the same byte, they get the same shift.
          head = 0
          if count > 0 {
            let middle = count &>> 1
            let last = count &- 1
            head =
              UInt64(bytes.load(as: UInt8.self)) | UInt64(bytes.load(fromByteOffset: middle, as: UInt8.self))
              &<< UInt64(middle &* 8)
              | UInt64(bytes.load(fromByteOffset: last, as: UInt8.self)) &<< UInt64(last &* 8)
          }
        }
        head = Self.fold(head)
        tail = 0
      }
    }

    /// Converts letters to upper case. Other bytes stay distinct from letters, as bit 5 is only cleared for letters.
    @inline(__always)
    private static func fold(_ word: UInt64) -> UInt64 {
      let high: UInt64 = 0x8080_8080_8080_8080
      let low7 = word & ~high
      let atLeastA = low7 &+ 0x1f1f_1f1f_1f1f_1f1f
      let aboveZ = low7 &+ 0x0505_0505_0505_0505
      let letters = atLeastA & ~aboveZ & ~word & high
      return word & ~(letters &>> 2)
    }
  }

  /// - Parameter renames: applied one after the other. An empty new name removes the command. Unknown names and
  ///   existing new names are ignored
  package init(_ specs: [CommandSpec], renames: [(from: [UInt8], to: [UInt8])] = []) {
    var flat: [(spec: CommandSpec, fullName: String)] = []
    var topLevel: [Int] = []
    var children: [[Int]] = []
    for spec in specs {
      let name = "\(spec.name)".lowercased()
      topLevel.append(flat.count)
      let parent = flat.count
      flat.append((spec, name))
      children.append([])
      for sub in spec.subcommands {
        children[parent].append(flat.count)
        flat.append((sub, name + "|" + "\(sub.name)".lowercased()))
        children.append([])
      }
    }
    declaredCount = flat.count
    modules = Self.modules(of: flat.map(\.spec))
    descriptions = Mutex(Array(repeating: [], count: 2 * flat.count))
    recordCount = Atomic(flat.count)
    storage = .allocate(capacity: flat.count + Self.customCommandsMax)
    for (i, item) in flat.enumerated() {
      (storage + i).initialize(
        to: CommandRecord(
          spec: item.spec, handler: item.spec.guardedHandler,
          flags: Self.flags(item.spec),
          arity: item.spec.arity, id: i, fullName: item.fullName,
          hasSubcommands: !item.spec.subcommands.isEmpty, memberArgument: item.spec.memberArgument,
          onlyKey: OnlyKey(item.spec),
          changedKey: ChangedKey(item.spec)))
    }
    let renamed = CommandTable.newNames(topLevel.map { ($0, flat[$0].fullName.uppercased()) }, renames)
    self.renamed = renamed
    hasRenamed = !renamed.isEmpty
    hasOthers = Atomic(!renamed.isEmpty)
    declaredTopLevel = topLevel.filter { id in !renamed.values.contains { $0.id == id && $0.name == nil } }
    self.children = children + Array(repeating: [], count: Self.customCommandsMax)
    // There may be no multiplier that separates names chosen by a user. So these are compared one by one if the hash
    // finds nothing.
    topLevel.removeAll { id in renamed.values.contains { $0.id == id } }

    let keys = topLevel.map { id in
      var name = "\(flat[id].spec.name)"
      return name.withUTF8 { NameKey(UnsafeRawPointer($0.baseAddress!), $0.count) }
    }
    names = .allocate(capacity: flat.count)
    names.initialize(repeating: NameKey(UnsafeRawPointer(slotlessName.utf8Start), 0), count: flat.count)
    slots = .allocate(capacity: 1 << Int(Self.slotBits))
    // Other tables in this process had the same names, so their result comes first.
    var multiplier = CommandTable.found.withLock { $0[keys.count] } ?? 0x9e37_79b9_7f4a_7c15
    search: while true {
      slots.initialize(repeating: -1, count: 1 << Int(Self.slotBits))
      for (key, id) in zip(keys, topLevel) {
        let slot = Int(CommandTable.mix(key, multiplier) &>> (64 - Self.slotBits))
        if slots[slot] != -1 {
          multiplier = multiplier &* 0xd134_2543_de82_ef95 &+ 2
          continue search
        }
        slots[slot] = Int16(id)
        names[id] = key
      }
      break
    }
    self.multiplier = multiplier
    CommandTable.found.withLock { $0[keys.count] = multiplier }
  }

  /// Successful multipliers by the number of names, with which a search begins.
  private static let found = Mutex<[Int: UInt64]>([:])

  deinit {
    for record in records { record.histogram?.destroy() }
    records.deinitialize()
    storage.deallocate()
    slots.deallocate()
    names.deallocate()
  }

  /// Fast commands take the short path, and so do those with `direct`. Commands that have subcommands or can wait
  /// cannot.
  private static func flags(_ spec: CommandSpec) -> CommandFlags {
    if case .scripting = spec.group { return spec.flags.union(.ofScripting) }
    guard spec.subcommands.isEmpty, !spec.flags.contains(.blocking) else { return spec.flags.subtracting(.direct) }
    return spec.flags.contains(.fast) ? spec.flags.union(.direct) : spec.flags
  }

  @inline(__always)
  private static func mix(_ key: NameKey, _ multiplier: UInt64) -> UInt64 {
    (key.head ^ (key.tail &* 31) ^ UInt64(truncatingIfNeeded: key.count)) &* multiplier
  }

  /// The top-level command with this name, in any case.
  @inline(__always)
  @_disfavoredOverload
  package func find(_ name: UnsafeRawPointer, _ count: Int) -> UnsafeMutablePointer<CommandRecord>? {
    let key = NameKey(name, count)
    let id = Int(slots[Int(CommandTable.mix(key, multiplier) &>> (64 - Self.slotBits))])
    guard id >= 0, names[id] == key else { return find(other: name, count) }
    // The key covers names of up to 16 bytes. Longer ones need a full comparison.
    if count > 16, !matches(storage[id].spec.name, name, count) { return find(other: name, count) }
    return storage + id
  }

  /// Finds a renamed command, or one of the program's own.
  @inline(never)
  private func find(other name: UnsafeRawPointer, _ count: Int) -> UnsafeMutablePointer<CommandRecord>? {
    guard hasOthers.load(ordering: .relaxed) else { return nil }
    let name = UnsafeRawBufferPointer(start: name, count: count).map(uppercased)
    if let id = renamed.values.first(where: { $0.name == name })?.id { return storage + id }
    return custom.withLock { $0[name] }.map { storage + $0 }
  }

  /// Finds a command by its declared name, even if it was renamed. For logged commands and the embedding program.
  @inline(__always)
  package func find(declared name: UnsafeRawBufferPointer) -> UnsafeMutablePointer<CommandRecord>? {
    if hasRenamed, let id = renamed[String(decoding: name, as: UTF8.self).uppercased()]?.id { return storage + id }
    return name.baseAddress.flatMap { find($0, name.count) }
  }

  package func find(declared name: String) -> UnsafeMutablePointer<CommandRecord>? {
    var name = name
    return name.withUTF8 { find(declared: UnsafeRawBufferPointer($0)) }
  }

  /// Whether `rename-command` has disabled the command with this declared name or, with `ifRenamed`, has given it
  /// another.
  func hides(_ name: UnsafeRawBufferPointer, ifRenamed: Bool) -> Bool {
    guard hasRenamed, let new: Renamed = renamed[String(decoding: name, as: UTF8.self).uppercased()] else {
      return false
    }
    return ifRenamed || new.name == nil
  }

  private static func newNames(
    _ commands: [(id: Int, name: String)], _ renames: [(from: [UInt8], to: [UInt8])]
  ) -> [String: Renamed] {
    guard !renames.isEmpty else { return [:] }
    var ids = Dictionary(commands.map { (Array($0.name.utf8), $0.id) }) { first, _ in first }
    var renamed: [Int: Renamed] = [:]
    for (from, to) in renames {
      let new = to.map(uppercased)
      guard let id = ids[from.map(uppercased)], ids[new] == nil else { continue }
      ids[from.map(uppercased)] = nil
      if !new.isEmpty { ids[new] = id }
      renamed[id] = Renamed(id: id, name: new.isEmpty ? nil : new)
    }
    return Dictionary(commands.compactMap { command in renamed[command.id].map { (command.name, $0) } }) { first, _ in
      first
    }
  }

  package func find(_ name: String) -> UnsafeMutablePointer<CommandRecord>? {
    var name = name
    return name.withUTF8 { bytes in bytes.baseAddress.flatMap { find($0, bytes.count) } }
  }

  package func find(subcommand name: UnsafeRawPointer, _ count: Int, of command: Int) -> UnsafeMutablePointer<
    CommandRecord
  >? {
    for id in children[command] where matches(records[id].spec.name, name, count) { return storage + id }
    return nil
  }

  private func matches(_ name: StaticString, _ bytes: UnsafeRawPointer, _ count: Int) -> Bool {
    guard name.utf8CodeUnitCount == count else { return false }
    for i in 0..<count where uppercased(bytes.load(fromByteOffset: i, as: UInt8.self)) != name.utf8Start[i] {
      return false
    }
    return true
  }
}

private let slotlessName: StaticString = ""

extension CommandTable {
  /// The id of `name` or of `parent|sub`.
  package func find(path: UnsafeRawBufferPointer) -> Int? {
    guard let base = path.baseAddress else { return nil }
    guard let bar = path.firstIndex(of: UInt8(ascii: "|")) else { return find(base, path.count)?.pointee.id }
    guard let parent = find(base, bar), bar + 1 < path.count else { return nil }
    return find(subcommand: base + (bar + 1), path.count - bar - 1, of: parent.pointee.id)?.pointee.id
  }

  /// Finds the command or subcommand with these names.
  @inline(never)
  package func find(_ arguments: UnsafePointer<ArgumentView>, _ count: Int) -> UnsafeMutablePointer<CommandRecord>? {
    guard let record = find(arguments[0].bytes, arguments[0].count) else { return nil }
    guard record.pointee.hasSubcommands, count > 1 else { return record }
    return find(subcommand: arguments[1].bytes, arguments[1].count, of: record.pointee.id)
  }
}
