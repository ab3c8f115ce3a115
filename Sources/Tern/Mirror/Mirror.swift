internal import Synchronization
internal import TernDrivers
internal import TernMirror
internal import TernNode
internal import TernSharding
internal import TernWire

extension Node {
  /// A continuous copy of this node's data on a Valkey or Redis server or cluster, called the target. Start one with
  /// ``Node/mirror(to:user:password:)``. See <doc:Growing>.
  ///
  /// The mirror sends only committed keys, and follows the target's failovers and moving slots. After a restart or a
  /// failover of Tern, it resumes from the log. If the log does not reach back far enough, it copies everything again.
  public struct Mirror: Sendable {
    let node: Node

    /// The phase that a mirror is in.
    public enum State: String, Hashable, Sendable, CaseIterable {
      /// This node is a follower, so it does not mirror. If it becomes the leader, it continues the mirror.
      case idle
      /// The mirror is connecting to the target, and checking which data the target can hold.
      case connecting
      /// The mirror is making its first copy of all keys.
      case copying
      /// The first copy is complete, and the mirror sends each new change to the target.
      case following
      /// A switch is under way: writes are paused until the target has all data.
      case switching
      /// The switch is complete: clients are redirected to the target.
      case switched
      /// The target cannot take the data, and ``Status/problem`` says why. The mirror tries again every few seconds.
      case refused
    }

    /// A report on a mirror's progress and problems.
    public struct Status: Hashable, Sendable {
      /// The phase that the mirror is currently in.
      public var state: State
      /// A description of the latest problem, or nil if there is none that still matters. It names anything that the
      /// target refuses, such as databases other than 0, or expiring hash fields on a server older than Redis 7.4 or
      /// Valkey 9.
      public var problem: String?
      /// The number of keys that the first copy has sent so far.
      public var keysCopied: Int
      /// The total number of keys that the first copy has to send.
      public var keysTotal: Int
      /// The estimated time until the first copy is complete. It is nil if the copy is finished, or if there is no
      /// estimate yet.
      public var timeLeft: Duration?
      /// The number of bytes in this node's log that the mirror has not read yet.
      public var lagBytes: Int
      /// The number of keys that will be copied again, because they changed during the first copy, or because a server
      /// did not accept them.
      public var keysWaiting: Int
      /// The number of keys that the target refuses to store.
      public var keysRefused: Int
      /// Whether the target and its replicas have everything that has been written to this node so far.
      public var isInStep: Bool
      /// Whether ``Mirror/returnHere(within:holding:acceptingLoss:)`` can bring the clients back after a switch. It is
      /// true if this node has all but the most recent writes to the target, and there is no ``dataLoss``.
      public var canReturn: Bool
      /// Descriptions of what would go wrong after a switch, such as a call that your program makes on any instance, or
      /// a server of the target that evicts keys. ``Mirror/switchOver(within:force:)`` refuses to switch while there
      /// are any, unless it is forced. See <doc:Growing#Switch>.
      ///
      /// These calls and declarations are obstacles:
      ///
      /// - everything that ``SlotCheck`` reports; the switch also looks for ids with a hash tag in the stored records
      /// - synchronous calls (``Node/standalone()``)
      /// - a script that uses keys without naming them
      /// - a closure that makes more than 500 separate reads of plain keys, or of records that do not exist
      /// - changes in batches, loops over a query, snapshots, change feeds, and databases other than 0
      /// - `store.observe`, `optimistic`, `runWithToken`, `explain` and `problems`
      ///
      /// If the target is a single server, slots and hash tags do not matter, so the list has no obstacles about them.
      ///
      /// In a cluster, each description ends with the instances that have noted the obstacle. Your own commands and
      /// scripts run on the leader, so they are noted there. A method that does not know the file and line of its call
      /// is listed by its name.
      ///
      /// Each instance lists up to 24 call sites that use several slots, and 24 other call sites, and says if there are
      /// more. The list also names each instance whose obstacles are unknown, because it does not answer.
      public var obstacles: [String]
      /// The reason why the target may have lost data since the switch, such as a restart of one of its servers, or nil
      /// if there is none. This node has then lost the same data, because it follows the target exactly.
      ///
      /// The mirror also reports restarts and failovers of the target that happened while Tern was not running,
      /// including planned ones.
      ///
      /// | a primary of the target | what may be lost |
      /// |---|---|
      /// | restarts | the writes that were not in its files; without files, all of its keys |
      /// | is replaced by its replica, or leaves the cluster | the last writes, which the replica had not received |
      /// | runs `FLUSHALL`, `FLUSHDB` or `SWAPDB` | all of its keys |
      /// | evicts keys | the evicted keys |
      /// | joins while no mirror runs | unknown, since the mirror has not seen the server's past |
      public var dataLoss: String?
      /// The file that holds this node's data as of the switch, in the form `PATH on HOST`. It is nil until the file is
      /// complete, and for a node without a directory. See <doc:Growing#Return>.
      ///
      /// If the leader fails before the file is complete, the next leader saves it. Tern keeps the file until the next
      /// switch, which moves it to `tern-aside`. While the file cannot be written, the node copies nothing from the
      /// target, and ``Status/problem`` says why. A return that accepts a loss does without the file.
      /// When the file is complete, a log message also names it.
      public var switchSnapshot: String?
    }

    /// A report on a completed switch of the clients to the mirror's target.
    public struct Switch: Hashable, Sendable {
      /// How long writes were paused.
      public var pause: Duration
      /// The number of keys that this node had at the switch.
      public var keys: Int
      /// The number of keys whose values were compared with the target's. All keys are compared, so it equals `keys`.
      public var keysCompared: Int
    }

    /// The mirror's current progress and problems.
    ///
    /// - Throws: ``TernError/Code/notRunning`` if the node has no mirror.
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

    /// Moves all clients to the target. The node compares all keys, pauses writes, sends the remaining changes, and
    /// from then on answers every command with `MOVED`, even after a restart. ``Node/keyspace``, records and
    /// subscriptions use the target from then on. Calls on the node's own data throw ``TernError/Code/moved``.
    ///
    /// A very large key that changes all the time makes the pause longer than usual.
    ///
    /// After the switch, the message of a `moved` error has the target's address. The statistics of <doc:SlowCalls>
    /// count the whole duration of a call to the target as `waited_usec`.
    ///
    /// - Parameters:
    ///   - limit: the time limit for the whole switch. Writes are paused only for its last part. If the limit is too
    ///     short for the comparison, another call within a minute continues the comparison.
    ///   - force: whether to switch despite ``Status/obstacles``. The keys are still compared.
    /// - Throws: ``TernError/Code/refused``, with the reason. This node then continues to accept writes.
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

    /// Brings the clients back to this node after ``switchOver(within:force:)``, together with everything that was
    /// written to the target since the switch. The mirror then resumes copying to the target.
    ///
    /// A switch that Tern 0.4.0 made can return, too. The first upgraded leader saves its data, including the keys at
    /// `__tern:lost:KEY`, and then deletes those keys. It reports a ``Status/dataLoss`` if a server of the target has
    /// ever evicted keys, been flushed or had a failover, even before the switch.
    ///
    /// - Parameters:
    ///   - limit: the time limit for the whole return. Writes to the target are paused only for its last part.
    ///   - hold: how long clients that still write to the target are kept waiting after the return. Later writes to the
    ///     target are not copied to this node.
    ///   - acceptingLoss: whether to return despite a ``Status/dataLoss``, with the data that the target has now. It is
    ///     also needed if the ``Status/switchSnapshot`` cannot be written.
    /// - Returns: how long writes were paused.
    /// - Throws: ``TernError/Code/refused``, with the reason. Clients then stay on the target.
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

    /// Brings the clients back to this node when the target is lost, and ends the mirror. The node keeps all the data
    /// that it had received from the target.
    ///
    /// The call neither pauses the target nor waits for the target's last writes.
    ///
    /// - Throws: ``TernError/Code/refused`` if this node already serves the clients, or if it is a member that does not
    ///   lead.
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

  /// Starts a mirror, which copies all data of this node to a Valkey or Redis server or cluster, and then every change.
  /// Call it on all members of a cluster: the leader does the work, and the next leader continues after a failover. The
  /// call returns at once; ``Mirror/status`` shows the progress.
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
