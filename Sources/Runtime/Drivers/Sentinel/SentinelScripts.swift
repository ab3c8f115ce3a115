internal import TernSentinel

/// Runs notification scripts. Used on the main loop. It polls for the end of each script, since waiting for any child
/// would also reap those of the embedding program.
final class SentinelScripts: @unchecked Sendable {
  private unowned let host: SentinelHost
  private var running: [(id: SentinelScriptID, processID: Int32)] = []
  private var timer: ReactorTimer?
  /// The exit status for a script that could not be started.
  private static let notStarted: Int32 = 99

  init(_ host: SentinelHost) { self.host = host }

  func run(_ id: SentinelScriptID, path: String, arguments: [String]) {
    do throws(SystemError) {
      let processID = try ChildProcess.spawn(path, arguments: [path] + arguments)
      running.append((id, processID))
      host.laterEvent { $0.scriptStarted(id, processID: Int64(processID), now: $1) }
      schedulePoll()
    } catch {
      host.laterEvent { $0.scriptEnded(id, exitCode: 127, signal: SentinelScripts.notStarted, now: $1) }
    }
  }

  func kill(_ id: SentinelScriptID) {
    guard let script = running.first(where: { $0.id == id }) else { return }
    // It has not been reaped, so the id still belongs to this child.
    ChildProcess.kill(script.processID)
  }

  private func schedulePoll() {
    guard timer == nil, !running.isEmpty else { return }
    timer = host.loop.schedule(inMilliseconds: 50) { self.poll() }
  }

  private func poll() {
    timer = nil
    var ended: [(SentinelScriptID, Int32)] = []
    running.removeAll { script in
      guard let status = ChildProcess.status(of: script.processID) else { return false }
      ended.append((script.id, status))
      return true
    }
    schedulePoll()
    for (id, status) in ended {
      let signal = status & 0x7f
      host.event { $0.scriptEnded(id, exitCode: signal == 0 ? status >> 8 & 0xff : 0, signal: signal, now: $1) }
    }
  }

  func stop() {
    timer?.cancel()
    timer = nil
    for script in running { ChildProcess.kill(script.processID) }
    for script in running { _ = ChildProcess.status(of: script.processID, blocks: true) }
    running = []
  }
}
