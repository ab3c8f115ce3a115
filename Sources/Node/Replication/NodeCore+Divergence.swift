internal import TernEngine
internal import TernReplication

/// A replica that cannot apply a command of its primary. It says so everywhere and is not promoted, until a full sync has replaced its data.
///
/// It goes on following, as the same command may come again, and the primary's snapshot may be unreadable, too. But it never continues
/// over a new link. A member of a quorum must not acknowledge what it lacks, so it asks for a full sync at once.
extension NodeCore {
  /// A command of the stream has failed, so the data differ from the primary's. As in Redis, this is logged, and
  /// `propagation-error-behavior` decides whether the node continues.
  func streamCommandFailed(_ command: String, _ error: String) {
    noteDivergence(command, error)
    let panics = configuration.propagationErrorBehavior != .ignore && configuration.replicaReadOnly
    if now - stream.errorLoggedAt >= 1000 || panics {
      let more = stream.unloggedErrors > 0 ? " (\(stream.unloggedErrors) more since the last such line)" : ""
      log(
        .warning,
        "== CRITICAL == This replica is sending an error to its master: '\(Self.logged(error))' after processing the command '\(command)'\(more)"
      )
      stream.errorLoggedAt = now
      stream.unloggedErrors = 0
    } else {
      stream.unloggedErrors += 1
    }
    guard panics else { return }
    effects.append(
      .crash(
        "This replica panicked sending an error to its master after processing the command '\(command)' ('propagation-error-behavior' is '\(configuration.propagationErrorBehavior.rawValue)')"
      ))
  }

  private func noteDivergence(_ command: String, _ error: String) {
    // Redis before 7.0 sends the script itself, even if it has failed there.
    guard syncs.divergence == nil, !command.hasPrefix("eval") || error.hasPrefix("NOSCRIPT") else { return }
    // The error about an unknown command also quotes its arguments.
    let name: String = command.isEmpty ? String(error.split(separator: "'").dropFirst().first ?? "") : command
    let reason: String = "the command '\(printable(name.utf8.prefix(64)))' of the primary could not be applied"
    syncs.divergence = reason
    log(.warning, "This replica has diverged: \(reason). It is not promoted before a full sync has replaced its data.")
    // Its files must not claim the primary's history: after a restart it would continue from them.
    renewHistory()
  }

  /// Ends the link, so that the next one begins with a full sync.
  func syncAgain(after divergence: String) {
    closeStream()
    perform(upstream.streamFailed(link: upstream.link, reason: divergence, now: steadyTime), Self.noBytes)
  }
}
