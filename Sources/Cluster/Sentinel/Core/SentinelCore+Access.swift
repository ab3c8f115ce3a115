/// Changes of users and passwords outside of the sentinel's own commands.
extension SentinelCore {
  /// The node in this process has these passwords now.
  ///
  /// - Parameter login: the words after AUTH with which it logs in to other members
  package mutating func adopt(login: [[UInt8]]?, requirePass: [UInt8]?, now: Int64) {
    guard login != context.settings.memberLogin || requirePass != context.settings.requirePass else { return }
    context.settings.memberLogin = login
    context.settings.requirePass = requirePass
    guard !groups.isEmpty else { return }
    begin(now)
    for g in groups.indices {
      for ref in groups[g].nodes + groups[g].sentinels.indices.map(InstanceRef.sentinel) {
        groups[g].closeConnections(to: ref, &context)
      }
    }
    touchAll()
    finish()
  }

  /// Asks for the state to be saved, as the driver has more to save with it.
  package mutating func save(now: Int64) {
    begin(now)
    context.saveState()
    finish()
  }
}
