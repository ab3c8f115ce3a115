/// The scripts that a node knows, and the changes of which other members must learn.
package struct KnownScripts {
  package internal(set) var texts: ScriptTexts = ScriptTexts()
  package var recordsChanges: Bool = false
  package var changes: [ScriptChange] = []
  /// SCRIPT FLUSH has run during the present leadership of this node.
  package var wasFlushed: Bool = false

  mutating func apply(_ change: ScriptChange, isNews: Bool = true) {
    if texts.apply(change), isNews, recordsChanges { changes.append(change) }
  }
}

/// Keeps the texts and the compiled scripts in step: each compiled script has a text.
extension Scripting {
  /// The cache evicts only what it has compiled, so texts could pile up during a series of short leaderships.
  private static let evaluatedTextsMax: Int = 4 * ScriptCache.evaluatedMax

  /// - Parameter isNews: false if the leader knows it
  package func apply(_ change: ScriptChange, isNews: Bool) {
    known.apply(change, isNews: isNews)
    if change.kind == .flushed { return discardCompiled() }
    guard let scripts, let script: Script = change.sha1.withUnsafeBytes({ scripts.cache.find(sha1: $0) }) else {
      return
    }
    if change.kind == .loaded { scripts.cache.keep(script) }
    if change.kind == .evicted { scripts.discard(script) }
  }

  /// Adds a script that has not run here.
  package func adopt(_ addition: ScriptChange, isNews: Bool) {
    apply(addition, isNews: isNews)
    if known.texts.evaluatedCount > Self.evaluatedTextsMax {
      evictUncompiled(before: .max, atMost: ScriptCache.evaluatedMax)
    }
  }

  /// The texts stay.
  package func discardCompiled() { scripts?.flush() }

  /// The cache has dropped its least recently used script. Older texts that it has never compiled have been unused for
  /// even longer.
  func noteEviction(of script: Script) {
    let sha1: [UInt8] = Array(script.sha1.utf8)
    let number: Int = sha1.withUnsafeBytes { known.texts[$0]?.number } ?? 0
    evictedScripts += 1
    known.apply(ScriptChange(.evicted, sha1: sha1))
    if known.texts.evaluatedCount > ScriptCache.evaluatedMax { evictUncompiled(before: number, atMost: .max) }
  }

  private func evictUncompiled(before number: Int, atMost count: Int) {
    let unused: [ScriptChange] = known.texts.evaluated(before: number).filter {
      $0.key.flatMap { scripts?.cache.contains($0) } != true
    }
    for text in unused.prefix(count) {
      evictedScripts += 1
      known.apply(ScriptChange(.evicted, sha1: text.sha1))
    }
  }

  /// Compiles the script if only its text is known.
  @inline(never)
  func script(sha1: UnsafeRawBufferPointer, _ engine: Engine) throws(CommandError) -> Script {
    if let script: Script = scripts?.cache.find(sha1: sha1) { return script }
    guard let text: ScriptChange = known.texts[sha1]?.addition else { throw .noScript }
    let scripts: Scripts = try open(engine)
    return try text.source.withUnsafeBytes { source -> Result<Script, CommandError> in
      do throws(CommandError) { return .success(try scripts.script(text: source)) } catch { return .failure(error) }
    }.get()
  }

  /// Keeps the script of a client's command that does not run here. Some clients send a script once for each
  /// connection, whatever the reply.
  package func learn(from call: Call) {
    func keep(_ kind: ScriptChange.Kind, _ source: [UInt8]) {
      adopt(ScriptChange(kind, sha1: Array(Hex.text(SHA1.digest(source)).utf8), source: source), isNews: true)
    }
    switch call.command.pointee.fullName {
    case "eval", "eval_ro": keep(.evaluated, call.bytes(1))
    case "script|load": keep(.loaded, call.bytes(2))
    default: break
    }
  }
}
