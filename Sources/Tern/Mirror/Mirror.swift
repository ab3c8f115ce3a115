internal import Synchronization
internal import TernDrivers
internal import TernMirror
internal import TernNode
internal import TernSharding
internal import TernWire

extension Node {
  /// A copy of this node's data on a Valkey or Redis server or cluster, which follows every change:
  /// ``Node/mirror(to:user:password:)``. See <doc:Growing>.
  public struct Mirror: Sendable {
    let node: Node

    /// The mirror's progress.
    public enum State: String, Hashable, Sendable, CaseIterable {
      /// This node follows another one. If it becomes the leader, it continues the mirror.
      case idle
      /// It looks for the target, and checks what that can hold.
      case connecting
      /// It copies all keys.
      case copying
      /// All keys are there, and changes follow.
      case following
      /// Writes are paused until the target has everything.
      case switching
      /// Clients are sent to the target.
      case switched
      /// The target cannot take the data: ``Status/problem`` says why. It is asked again every few seconds.
      case refused
    }

    /// How far the mirror is.
    public struct Status: Hashable, Sendable {
      /// The present phase.
      public var state: State
      /// The last thing that went wrong, while it matters.
      public var problem: String?
      /// Keys of the first copy that were sent.
      public var keysCopied: Int
      /// Keys of the first copy.
      public var keysTotal: Int
      /// How long the first copy will take; nil if it is finished, or if that is not known yet.
      public var timeLeft: Duration?
      /// The bytes of the log that were not read yet.
      public var lagBytes: Int
      /// Keys that will be copied again: they changed during the first copy, or a server did not take them.
      public var keysWaiting: Int
      /// Keys that the target refuses.
      public var keysRefused: Int
      /// The target, with its replicas, has everything that was written here until now.
      public var isInStep: Bool
      /// After a switch: what clients have written to the target is here, but for the last moments, and there is no
      /// ``dataLoss``. ``Mirror/returnHere(within:holding:acceptingLoss:)`` takes them back.
      public var canReturn: Bool
      /// What would go wrong after a switch, such as a call of your program on any instance, or a server of the target
      /// that evicts keys. ``Mirror/switchOver(within:force:)`` refuses while there are any, unless it is forced. See
      /// <doc:Growing#Switch>.
      public var obstacles: [String]
      /// After a switch: why the target may have lost data, such as a restart of one of its servers. This node has lost
      /// the same data, as it follows the target exactly.
      public var dataLoss: String?
      /// After a switch: the file with this node's data as of the switch, as `PATH on HOST`. It is nil until the file
      /// is complete, and for a node without a directory. See <doc:Growing#Return>.
      public var switchSnapshot: String?
    }

    /// How a switch went.
    public struct Switch: Hashable, Sendable {
      /// How long writes were paused.
      public var pause: Duration
      /// The number of this node's keys.
      public var keys: Int
      /// How many of them had their values compared: all.
      public var keysCompared: Int
    }

    /// How far the mirror is.
    ///
    /// - Throws: ``TernError/Code/notRunning`` if the node has none.
    public var status: Status {
      get throws(TernError) {
        guard let status = node.host.withCore({ $0.mirrorStatus }) else {
          throw TernError(.notRunning, "this node has no mirror")
        }
        return Status(
          state: State(rawValue: status.phase.rawValue) ?? .connecting, problem: status.problem,
          keysCopied: status.keysCopied,
          keysTotal: status.keysTotal, timeLeft: status.secondsLeft.map { .seconds($0) },
          lagBytes: Int(status.lagBytes),
          keysWaiting: status.keysWaiting, keysRefused: status.keysRefused, isInStep: status.isInStep,
          canReturn: status.handover.canReturn, obstacles: status.obstacles, dataLoss: status.handover.dataLoss,
          switchSnapshot: status.handover.snapshot)
      }
    }

    /// Sends all clients to the target: compares all keys, pauses writes, sends the rest, and from then on answers
    /// every command with `MOVED`. That survives restarts. ``Node/leader``, collections and subscriptions follow; the
    /// node's own calls throw ``TernError/Code/moved``.
    ///
    /// - Parameters:
    ///   - limit: for all of it. Writes are paused only for the last part. If it is too short for the comparison,
    ///     another call within a minute continues that.
    ///   - force: switches despite ``Status/obstacles``. The keys are still compared.
    /// - Throws: ``TernError/Code/refused``, with the reason: then writes continue here.
    @discardableResult
    public func switchOver(within limit: Duration = .seconds(30), force: Bool = false) async throws -> Switch {
      try await node.awaitStart()
      let outcome = await withCheckedContinuation { continuation in
        node.host.companions.mirror.switchOver(withinMilliseconds: max(1, limit.wholeMilliseconds), isForced: force) {
          continuation.resume(returning: $0)
        }
      }
      switch outcome {
      case .success(let report):
        return Switch(pause: .milliseconds(report.pauseMilliseconds), keys: report.keys, keysCompared: report.keys)
      case .failure(let failure): throw TernError(.refused, failure.description)
      }
    }

    /// Takes the clients back after ``switchOver(within:force:)``, with everything that was written to the target
    /// since. Then the mirror continues.
    ///
    /// - Parameters:
    ///   - limit: for all of it. Writes to the target are paused only for the last part.
    ///   - hold: for this long afterwards, clients that still write to the target wait. Later writes there are not
    ///     copied here.
    ///   - acceptingLoss: returns despite a ``Status/dataLoss``, with the data that the target has now. It is also
    ///     needed if the ``Status/switchSnapshot`` cannot be written.
    /// - Returns: how long writes were paused.
    /// - Throws: ``TernError/Code/refused``, with the reason: then clients stay there.
    @discardableResult
    public func returnHere(
      within limit: Duration = .seconds(30), holding hold: Duration = .seconds(60), acceptingLoss: Bool = false
    ) async throws -> Duration {
      try await node.awaitStart()
      let outcome = await withCheckedContinuation { continuation in
        node.host.companions.mirror.returnHere(
          withinMilliseconds: max(1, limit.wholeMilliseconds), holdingMilliseconds: max(0, hold.wholeMilliseconds),
          acceptsLoss: acceptingLoss
        ) { continuation.resume(returning: $0) }
      }
      switch outcome {
      case .success(let milliseconds): return .milliseconds(milliseconds)
      case .failure(let failure): throw TernError(.refused, failure.description)
      }
    }

    /// Takes the clients back without the target, because that is lost: with everything that had come from there. Ends
    /// the mirror.
    ///
    /// - Throws: ``TernError/Code/refused`` if clients are served here, or on a member that does not lead.
    public func returnWithoutTarget() async throws {
      try await node.awaitStart()
      let outcome = await withCheckedContinuation { continuation in
        node.host.companions.mirror.abandonTarget(node.host) { continuation.resume(returning: $0) }
      }
      if case .failure(let failure) = outcome { throw TernError(.refused, failure.description) }
    }

    /// Ends the mirror. The target keeps its data.
    public func stop() async throws {
      let host = node.host
      try await host.onThread {
        host.withCore { $0.setMirror(to: "", user: nil, password: nil) }
        host.companions.mirror.update(host)
      }
    }
  }

  /// Copies all data of this node to a Valkey or Redis server or cluster, and then every change. Call it on all members
  /// of a cluster: the one that leads does the work, and another continues after a failover. Returns at once; see
  /// ``Mirror/status``.
  ///
  /// - Parameters:
  ///   - addresses: `host:port` of the server, or of some servers of the cluster.
  ///   - user: the name to log in with; nil: the default user.
  ///   - password: the user's password.
  /// - Throws: ``TernError/Code/configuration`` if an address is not valid, ``TernError/Code/notRunning``.
  @discardableResult
  public func mirror(to addresses: [String], user: String? = nil, password: String? = nil) async throws -> Mirror {
    try await awaitStart()
    guard host.isServing else { throw Self.notRunning }
    let targets = addresses.joined(separator: " ")
    do throws(Malformed) {
      guard try !ServerAddress.list(targets).isEmpty else { throw Malformed("there is no address") }
    } catch {
      throw TernError(.configuration, "mirror: \(error)")
    }
    let host = self.host
    try await host.onThread {
      host.withCore { $0.setMirror(to: targets, user: user, password: password.map { Array($0.utf8) }) }
      host.companions.mirror.update(host)
    }
    return Mirror(node: self)
  }

  /// The mirror that ``mirror(to:user:password:)`` or the directive `mirror-to` has started; nil if there is none.
  public var mirror: Mirror? { host.withCore { $0.mirror } == nil ? nil : Mirror(node: self) }
}
