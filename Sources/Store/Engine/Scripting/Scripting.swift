/// The engine's interface to scripts. The interpreter is created when the first script arrives.
package final class Scripting {
  @exclusivity(unchecked) private(set) var scripts: Scripts? { didSet { runner = scripts.map { .passUnretained($0) } } }
  /// `scripts`, without counting references.
  @exclusivity(unchecked) private var runner: Unmanaged<Scripts>?
  /// Function libraries from a file or a primary that were not needed yet.
  @exclusivity(unchecked) private var unread: [[UInt8]] = []
  @exclusivity(unchecked) package var known: KnownScripts = KnownScripts()
  @exclusivity(unchecked) package var settings = ScriptSettings()

  /// Called after each command of a script.
  @exclusivity(unchecked) package var onCommand: ((Call) -> Void)?
  /// Called under the lock during long scripts.
  package var onLongScript: ((LongScriptPhase) -> Void)?
  package internal(set) var stopRequest = ScriptStopRequest()
  /// Receives long read-only scripts, to run them in another thread. Without it, they block all clients.
  package var onLongRead: ((LongRead) -> Void)?
  /// The running ones, in order of their start.
  package internal(set) var longReads: [LongRead] = []
  /// Whether the last script was slow, so that the next one is measured.
  @exclusivity(unchecked) var tookLong = false
  /// In a snapshot's engine: a script has called a command that needs more than data.
  var needsNode = false
  /// The request that is being answered during a script must be repeated afterwards.
  var leavesRequest = false

  package init() {}

  /// A script is running, or a library is being loaded.
  var isRunning: Bool { scripts?.run != nil || scripts?.loading != nil }

  /// Scripts from EVAL that were removed to limit their number.
  package internal(set) var evictedScripts: Int64 = 0

  func open(_ engine: Engine) throws(CommandError) -> Scripts {
    if let scripts, unread.isEmpty { return scripts }
    let scripts: Scripts
    if let open = self.scripts { scripts = open } else { scripts = try Scripts(engine) }
    self.scripts = scripts
    let sources = unread
    unread = []
    for source in sources {
      do throws(CommandError) {
        try scripts.load(source, replaces: true)
      } catch {
        let name = (try? LibraryHeader(source).name).map { String(decoding: $0, as: UTF8.self) } ?? "without a name"
        scripts.unusable.append(source)
        // It is still saved and replicated.
        engine.delegate?.report(
          .log(.warning, "The function library '\(name)' cannot be used, and is kept unchanged: \(error.line)"))
      }
    }
    return scripts
  }

  /// The flags of a call. Those of EVAL and FCALL come from the script's first line or the function's registration.
  @inline(__always)
  func flags(of call: Call) -> CommandFlags {
    let flags = call.command.pointee.flags
    guard !flags.isDisjoint(with: [.runsScript, .admin]) else { return flags }
    if flags.contains(.runsScript) { return scriptFlags(of: call).commandFlags(flags) }
    return call.changesSharedUsers ? flags.union(.mayReplicate).subtracting(.loading) : flags
  }

  /// `unmarked` for a script that cannot run, as the call then fails with the script's own error.
  @inline(never)
  private func scriptFlags(of call: Call) -> ScriptFlags {
    switch call.command.pointee.fullName {
    case "evalsha", "evalsha_ro":
      if let script: Script = scripts?.cache.find(sha1: call[1].buffer) { return script.flags }
      return known.texts[call[1].buffer]?.addition.source.withUnsafeBytes(Self.flags(ofText:)) ?? .unmarked
    case "eval", "eval_ro": return Self.flags(ofText: call[1].buffer)
    default: return hasLibraries ? (try? open(call.engine).function(call[1].buffer)?.flags) ?? .unmarked : .unmarked
    }
  }

  private static func flags(ofText text: UnsafeRawBufferPointer) -> ScriptFlags {
    text.starts(with: "#!".utf8) ? (try? ScriptHeader(script: text).flags) ?? .unmarked : .unmarked
  }

  /// The script for EVALSHA, with its interpreter.
  @inline(__always)
  func stored(_ sha1: UnsafeRawBufferPointer, _ engine: Engine) throws(CommandError) -> (Unmanaged<Scripts>, ScriptCode)
  {
    if let runner, let code = runner._withUnsafeGuaranteedRef({ $0.cache.code(sha1: sha1) }) { return (runner, code) }
    let (scripts, code) = try compile(sha1, engine)
    return (.passUnretained(scripts), code)
  }

  @inline(never)
  private func compile(_ sha1: UnsafeRawBufferPointer, _ engine: Engine) throws(CommandError) -> (Scripts, ScriptCode) {
    let code: ScriptCode = try script(sha1: sha1, engine).code
    return (try open(engine), code)
  }

  // MARK: snapshots

  /// The script data for a snapshot's engine.
  struct Carried: Sendable {
    let settings: ScriptSettings
    let libraries: [[UInt8]]
    let texts: ScriptTexts
  }

  var carried: Carried {
    Carried(settings: settings, libraries: hasLibraries ? librarySources : [], texts: known.texts)
  }

  func take(_ carried: Carried) {
    settings = carried.settings
    unread = carried.libraries
    known.texts = carried.texts
  }

  // MARK: storing libraries

  /// The text of all function libraries, for files and replicas.
  package var librarySources: [[UInt8]] {
    guard let scripts else { return unread }
    return scripts.libraries.inOrder.map(\.source) + scripts.unusable + unread
  }

  /// The number of libraries, and the size of their texts.
  var librarySizes: (count: Int, bytes: Int) {
    let others: [[UInt8]] = (scripts?.unusable ?? []) + unread
    return (
      others.count + (scripts?.libraries.count ?? 0),
      others.reduce(scripts?.libraries.sourceBytes ?? 0) { $0 + $1.count }
    )
  }

  package var hasLibraries: Bool {
    !unread.isEmpty || scripts.map { $0.libraries.count > 0 || !$0.unusable.isEmpty } ?? false
  }

  /// Replaces all libraries by those of the loaded data.
  package func replaceLibraries(_ sources: [[UInt8]]) {
    scripts?.removeAllLibraries()
    unread = sources
  }
}

package struct ScriptSettings: Sendable, Equatable {
  /// `tern-script-memory-limit`, for scripts and their values.
  package var bytesMax = 256 << 20
  /// The part of the node's free memory that scripts and their values may take, if that is less than `bytesMax`.
  package var roomBytes: Int = .max
  /// `tern-script-time-limit`, after which scripts are stopped; nil is no limit.
  package var millisecondsMax: Int?
  /// The limit for a script that keeps a whole cluster waiting. It does not apply on a snapshot.
  package var blockingMillisecondsMax: Int?
  /// `busy-reply-threshold`, after which other clients get BUSY.
  package var busyMilliseconds = 5000
  /// `tern-script-undo-on-error`: the writes of failed scripts are undone, whatever their flags are.
  package var undoesOnError = false
  /// DEBUG SET-DISABLE-DENY-SCRIPTS: scripts may call all commands.
  package var allowsAllCommands = false
  package init() {}
}
