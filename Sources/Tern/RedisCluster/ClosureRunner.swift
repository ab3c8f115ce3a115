internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernSharding

/// Runs commands of the program for a store that cannot run Swift: on copies of their keys, in this process. Another step then applies the
/// effects, if the keys are still unchanged.
final class ClosureRunner: Sendable {
  /// A key as the store has it.
  struct Copy: Sendable {
    /// As returned by DUMP; nil if the key does not exist.
    var payload: [UInt8]?
    /// In milliseconds since 1970; -1 without an expiry, -2 without a key: as PEXPIRETIME returns it.
    var expiry: Int64
  }

  enum Outcome<Value> {
    /// `effects` are commands that give the same result anywhere. `keys` are those that the closure has used.
    case done(Value, effects: [[[UInt8]]], keys: [Bytes])
    /// The closure has used these keys, and not all of them were among the copies, so its result means nothing.
    case needs([Bytes])
  }

  private struct Scratch: @unchecked Sendable {
    let core: NodeCore
    let feed: Int
  }

  private let coder: any ValueCoder
  private let modules: NodeModules
  /// Those that no call uses at the moment.
  private let idle = Mutex<[Scratch]>([])
  private static let idleMax = 8

  init(coder: any ValueCoder, modules: NodeModules) { (self.coder, self.modules) = (coder, modules) }

  /// - Parameter now: the store's time, in milliseconds since 1970.
  /// - Throws: errors of `body`.
  func run<Value>(_ copies: [Bytes: Copy], now: Int64, _ body: (borrowing Writer) throws -> Value) throws -> Outcome<Value> {
    let scratch = try idle.withLock { $0.popLast() } ?? make(now)
    let core = scratch.core
    for (key, copy) in copies {
      do throws(CommandError) { try core.restore(key.array, copy.payload, expiry: max(0, copy.expiry), now: now) } catch {
        throw TernError(.other, "the value at '\(key)' cannot be read: \(error.line)")
      }
    }
    _ = core.readFeed(scratch.feed, limit: .max)
    let watch = KeyWatch()
    let outcome = withExtendedLifetime(watch) {
      Result {
        try core.transact(writes: true, isUndoable: true, now: now) { engine in
          try body(try Writer(engine, 0, coder: coder, watch: watch))
        }
      }
    }
    let effects = try Self.effects(in: scratch)
    try core.transact(writes: true, isUndoable: false, now: now) { $0.database(0).removeAll() }
    while core.engine.reclaim(steps: 10_000) {}
    _ = core.readFeed(scratch.feed, limit: .max)
    core.engine.log.trim(to: core.engine.log.endOffset)
    idle.withLock { if $0.count < Self.idleMax { $0.append(scratch) } }
    // An error may also come from the absence of a value.
    guard watch.keys.allSatisfy({ copies[$0] != nil }) else { return .needs(watch.keys) }
    return .done(try outcome.get(), effects: effects, keys: watch.keys)
  }

  private static func effects(in scratch: Scratch) throws -> [[[UInt8]]] {
    guard case .bytes(let bytes, _, _) = scratch.core.readFeed(scratch.feed, limit: .max) else { return [] }
    var reader = EffectReader(scratch.core.engine.table, from: 0, database: 0)
    reader.append(bytes)
    var effects: [[[UInt8]]] = []
    var changed: [MirrorKey] = []
    while let effect = try reader.next() {
      effects.append(effect.words)
      changed += effect.changed
    }
    guard effects.contains(where: { $0.count > KeyCopier.partWordsMax }) else { return effects }
    // A script cannot pass so many words to one command, so it writes the whole values instead.
    reader.append(try copies(of: Set(changed), in: scratch.core.engine.database(0)))
    effects = []
    while let effect = try reader.next() { effects.append(effect.words) }
    return effects
  }

  /// Encoded commands that give the keys their present values.
  private static func copies(of keys: Set<MirrorKey>, in database: TernEngine.Database) throws(TernError) -> [UInt8] {
    var copier: KeyCopier = KeyCopier()
    var commands: KeyCopier.Commands = KeyCopier.Commands()
    for key in keys {
      guard let entry = key.name.withUnsafeBytes({ database.peek(database.key($0)) }) else {
        commands.add([Array("DEL".utf8), key.name])
        continue
      }
      do { try copier.copy(key.name, entry, into: &commands) } catch { throw TernError(.other, "\(key) cannot be written: \(error)") }
    }
    return commands.bytes
  }

  private func make(_ now: Int64) throws(TernError) -> Scratch {
    var configuration = TernNode.Configuration()
    configuration.databases = 1
    configuration.savePoints = SavePoints([])
    let core = NodeCore(
      configuration: configuration, identity: .init(runID: String(repeating: "0", count: 40)), commands: modules.scratchCommands,
      random: SystemRandomNumberGenerator(), now: now, monotonicNanoseconds: HostClock.system.monotonicReader)
    guard let feed = core.openFeed(from: nil, now: now) else { throw TernError(.other, "there is no log") }
    return Scratch(core: core, feed: feed.id)
  }
}
