/// Function libraries of the embedding program. They are ordinary data, and the leader writes them.
package struct HostLibraries {
  package var sources: [[UInt8]] = []
  /// Since this node became the leader.
  package var areLoaded = false

  package init() {}

  static func unusable(_ name: String, _ reason: CommandError) -> CommandError {
    let line = reason.line
    return CommandError(
      "the function library \(name) cannot be used: \(line.hasPrefix("ERR ") ? String(line.dropFirst(4)) : line)")
  }

  /// Throws if one of these cannot be loaded together with the others.
  package static func check(_ sources: [[UInt8]], in engine: Engine) throws(CommandError) {
    try engine.scripting.open(engine).check(sources)
  }

  /// Loads missing libraries. Like FUNCTION LOAD REPLACE, this replaces others with the same name.
  package static func loadMissing(_ sources: [[UInt8]], in engine: Engine) throws(CommandError) {
    let known = Set(engine.scripting.librarySources)
    for source in sources where !known.contains(source) {
      do throws(CommandError) {
        try engine.scripting.open(engine).load(source, replaces: true)
      } catch {
        let name = (try? LibraryHeader(source).name).map { String(decoding: $0, as: UTF8.self) } ?? ""
        throw unusable("'\(name)'", error)
      }
      engine.dirty += 1
      guard engine.effects.isRecording else { continue }
      engine.effects.begin(0, 4, "FUNCTION")
      for word in ["LOAD", "REPLACE"] { engine.effects.argument(Array(word.utf8)) }
      engine.effects.argument(source)
      engine.effects.commit()
    }
  }
}
