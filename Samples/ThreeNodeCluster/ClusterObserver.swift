import SampleSupport

/// Asks all members.
struct ClusterObserver: Sendable {
  let processes: ClusterProcesses
  private let redisProbes: [Probe]
  private let sentinelProbes: [Probe]

  init(layout: ClusterLayout, processes: ClusterProcesses) {
    self.processes = processes
    redisProbes = layout.redis.map { Probe(member: $0) }
    sentinelProbes = layout.sentinels.map { Probe(member: $0) }
  }

  func snapshot() async -> ClusterSnapshot {
    async let redis = gather(redisProbes) { probe async throws(RedisClientError) in try await probe.redisStatus() }
    async let sentinels = gather(sentinelProbes) { probe async throws(RedisClientError) in
      try await probe.sentinelStatus()
    }
    return await ClusterSnapshot(redis: redis, sentinels: sentinels)
  }

  private func gather<Status: Sendable>(
    _ probes: [Probe], _ ask: @escaping @Sendable (Probe) async throws(RedisClientError) -> Status
  ) async -> [ClusterSnapshot.Row<Status>] {
    await withTaskGroup(of: ClusterSnapshot.Row<Status>.self) { group in
      for probe in probes {
        group.addTask {
          let pid = await processes.pid(of: probe.member)
          do throws(RedisClientError) {
            return .init(member: probe.member, pid: pid, answer: .success(try await ask(probe)))
          } catch {
            return .init(member: probe.member, pid: pid, answer: .failure(error))
          }
        }
      }
      var rows: [ClusterSnapshot.Row<Status>] = []
      for await row in group { rows.append(row) }
      return rows.sorted { $0.member.index < $1.member.index }
    }
  }

  /// Whether the member's own process answers on its port, and has loaded its data.
  func hasStarted(_ member: ClusterLayout.Member) async -> Bool {
    guard let probe: Probe = (redisProbes + sentinelProbes).first(where: { $0.member == member }) else { return false }
    guard let answering: Int64 = await probe.pidIfLoaded() else { return false }
    return await processes.pid(of: member).map(Int64.init) == answering
  }

  /// Whether a data server lists both others as its replicas.
  func areReplicasAttached() async -> Bool {
    for probe in redisProbes {
      let status: RedisStatus? = try? await probe.redisStatus()
      if status?.replicas.count == redisProbes.count - 1 { return true }
    }
    return false
  }

  /// The first line of the first sentinel's `TERN DOCTOR`; nil without an answer.
  func verdict() async -> String? { await sentinelProbes.first?.verdict() }

  /// Waits for a whole cluster (see `ClusterSnapshot.missing`) whose sentinels can reach a quorum.
  @discardableResult
  func waitUntilWhole(within limit: Duration) async throws -> ClusterSnapshot {
    try await waitUntil("one master, two connected replicas and three sentinels that know each other", within: limit) {
      let snapshot = await snapshot()
      if let missing = snapshot.missing { return .missing(missing) }
      for probe in sentinelProbes {
        do {
          if let trouble = try await probe.quorumTrouble() { return .missing("\(probe.member.name): \(trouble)") }
        } catch { return .missing("\(probe.member.name): \(error)") }
      }
      return .done(snapshot)
    }
  }

  /// The one digest that all three data servers have.
  func commonDigest(within limit: Duration) async throws -> String {
    try await waitUntil("equal offsets and digests on all three servers", within: limit) {
      let snapshot = await snapshot()
      guard snapshot.offsetsAreEqual else {
        let offsets: [String] = snapshot.redis.map { "\($0.member.name) \($0.status?.offset ?? -1)" }
        return .missing("offsets " + offsets.joined(separator: ", "))
      }
      var digests: [String] = []
      do {
        for probe in redisProbes { digests.append(try await probe.digest()) }
      } catch let error as RedisClientError {
        // Somebody may just have killed that server, which will come back.
        return .missing(error.message)
      }
      guard let first = digests.first, Set(digests).count == 1 else {
        let named: [String] = zip(redisProbes, digests).map { "\($0.member.name) \($1)" }
        return .missing("digests " + named.joined(separator: ", "))
      }
      return .done(first)
    }
  }
}
