import Foundation
import SampleSupport

/// Starts, kills and stops the six child processes. `MemberKeeper` decides when one starts again.
actor ClusterProcesses {
  let layout: ClusterLayout
  /// The program of each member.
  private let programs: [ClusterLayout.Member: String]
  private let consoles: ClusterConsoles
  /// The latest process of each member, which may have ended.
  private var children: [ClusterLayout.Member: ChildProcess] = [:]
  /// Members that a round of `--kill-master` has killed, and will start again itself.
  private var heldDown: Set<ClusterLayout.Member> = []
  private var isStopping: Bool = false

  init(layout: ClusterLayout, programs: [ClusterLayout.Member: String], consoles: ClusterConsoles) {
    self.layout = layout
    self.consoles = consoles
    self.programs = programs
  }

  func pid(of member: ClusterLayout.Member) -> Int32? { children[member].flatMap { $0.isRunning ? $0.pid : nil } }

  /// The member's latest process; nil if there is none, or if the sample itself has ended it.
  func supervisedChild(of member: ClusterLayout.Member) -> ChildProcess? {
    isStopping || heldDown.contains(member) ? nil : children[member]
  }

  /// Starts the member, and ends its hold-down.
  func start(_ member: ClusterLayout.Member) throws {
    guard !isStopping else { return }
    guard let program = programs[member] else { throw ClusterFailure("no program for \(member.name)") }
    var arguments = [layout.configurationFile(of: member)]
    let isEmbedded: Bool = ClusterPrograms.embedsLibrary(program)
    if member.kind == .sentinel, !isEmbedded { arguments.append("--sentinel") }
    // Not in the file, which redis-server must be able to read.
    if let port: Int = consoles.ports[member] {
      arguments += isEmbedded ? ["\(port)"] : ["--console", "\(port)", "--console-writes", "yes"]
    }
    let output: String? = isEmbedded ? layout.outputFile(of: member) : nil
    do {
      children[member] = try ChildProcess(
        executable: program, arguments: arguments, log: layout.logFile(of: member), output: output)
    } catch {
      throw ClusterFailure("\(member.name): \(error)")
    }
    heldDown.remove(member)
  }

  /// Starts the member again, unless a round has taken charge of it since `child` ended.
  func restart(_ member: ClusterLayout.Member, after child: ChildProcess) throws {
    guard supervisedChild(of: member) === child else { return }
    try start(member)
  }

  /// `kill -9`, and waits until the member is dead. It stays down until the caller starts it.
  func killAndHoldDown(_ member: ClusterLayout.Member) async throws {
    guard let child = children[member] else { throw ClusterFailure("\(member.name) has not been started") }
    heldDown.insert(member)
    child.signal(SIGKILL)
    _ = try await child.waitForExit()
  }

  /// Ends all of them: the sentinels first, lest they start an election, and all data servers together. Each gets
  /// `grace` to save.
  func stopAll(grace: Duration) async {
    isStopping = true
    for kind in [ClusterLayout.Kind.sentinel, .redis] {
      let group = children.filter { $0.key.kind == kind }.values
      await withTaskGroup(of: Void.self) { tasks in
        for child in group { tasks.addTask { await child.terminate(grace: grace) } }
      }
    }
  }

  /// `kill -9` to all, for users who press Ctrl-C twice.
  func killAll() {
    isStopping = true
    for child in children.values { child.signal(SIGKILL) }
  }
}
