package import TernEngine

/// Function libraries of the embedding program.
extension NodeCore {
  /// Returns the first error in the libraries.
  package func check(hostLibraries sources: [[UInt8]]) -> CommandError? {
    do throws(CommandError) { try HostLibraries.check(sources, in: engine) } catch { return error }
    return nil
  }

  /// Call this when the data are loaded, as loading replaces all libraries. Returns an error if a library cannot be added.
  package func use(hostLibraries sources: [[UInt8]]) -> CommandError? {
    program.libraries.sources = sources
    return loadHostLibraries()
  }

  /// Adds missing libraries to the data if this node leads and can write. Returns an error if one cannot be added, for example when another
  /// library has a function with the same name.
  private func loadHostLibraries() -> CommandError? {
    guard !isReplica, loading == nil, engine.hostRefusal(writes: true) == nil else { return nil }
    program.libraries.areLoaded = true
    do throws(CommandError) { try HostLibraries.loadMissing(program.libraries.sources, in: engine) } catch { return error }
    afterEvent()
    return nil
  }

  /// Called with each tick, so that role changes need not handle it.
  func loadHostLibrariesIfLeading() {
    guard !program.libraries.sources.isEmpty else { return }
    if isReplica { program.libraries.areLoaded = false }
    guard !program.libraries.areLoaded, let error = loadHostLibraries() else { return }
    log(.warning, error.line)
  }
}
