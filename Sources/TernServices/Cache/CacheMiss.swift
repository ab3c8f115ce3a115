internal import Synchronization
internal import Tern

/// One attempt to fill a value of a cache, with two requests. The first takes the lock and reads; the second stores and
/// frees the lock.
final class CacheMiss<Value: Codable & Sendable>: Sendable {
  typealias Outcome = CacheFlights<Value>.Outcome
  typealias Compute = @Sendable () async throws -> Value

  private struct Reading {
    /// The last ticket before the request.
    let ticket: Int
    let state: ReadCache.Answer
  }

  /// The lease of the value's lock. If the holder dies, the other instances take the lock after they have seen it
  /// unchanged for a lease and a quarter. They do not judge the lock's age by the time of day: a living holder would
  /// then lose its lock after a clock jump, or under a new leader whose clock is ahead.
  private static var lease: Duration { .seconds(10) }

  private let cache: Cache<Value>
  private let read: ReadCache
  /// From the latest request for the lock.
  private let reading: Mutex<Reading?> = Mutex(nil)
  private var services: Services { cache.services }
  private var lastTicket: Int { cache.flights.lastTicket }

  init(_ cache: Cache<Value>, _ read: ReadCache) {
    self.cache = cache
    self.read = read
  }

  /// - Throws: `locked`, `lockLost`, and errors of the store. Those of `compute` are in the outcome.
  func fill(waits: Bool, _ compute: @escaping Compute) async throws -> Outcome {
    let lock: Bytes = CacheKeys(read.cache).lock(read.key)
    let held: HeldLock = try await services.take(lock, Self.lease, waits ? nil : .zero) {
      try await self.lockAndRead($0)
    }
    do {
      // The renewals end before the second request, since a later one would report the freed lock as lost.
      let (outcome, command): (Outcome, FillCache?) = try await held.run(
        { try await self.produce(compute, $0) }, release: { true })
      guard let command else {
        await held.release()
        return outcome
      }
      let ticket: Int = lastTicket
      let (isStored, isFreed): (Bool, Bool?) = try await services.run(
        command, then: FreeLock(lock: lock, owner: held.owner))
      if isFreed == nil { await held.release() }
      return isStored ? Outcome(result: outcome.result, lastTicket: ticket) : outcome
    } catch {
      // The release of a lost lock may wait long for a quorum.
      if (error as? TernError)?.code == .lockLost {
        OwnThreads.start { await held.release() }
      } else {
        await held.release()
      }
      throw error
    }
  }

  private func lockAndRead(_ request: TakeLock) async throws -> LockState {
    let ticket: Int = lastTicket
    let (lock, state): (LockState, ReadCache.Answer?) = try await services.run(request, then: read)
    let found: Reading? = state.map { Reading(ticket: ticket, state: $0) }
    reading.withLock { $0 = found }
    return lock
  }

  private func readUnderLock() async throws -> Reading {
    if let known: Reading = reading.withLock({ $0 }) { return known }
    return Reading(ticket: lastTicket, state: try await services.run(read))
  }

  /// Also returns the command that stores a new value.
  private func produce(_ compute: Compute, _ fence: Fence) async throws -> (Outcome, FillCache?) {
    let found: Reading = try await readUnderLock()
    if let entry: CacheEntry = found.state.entry, found.state.now < entry.refresh,
      let value = try? services.coder.value(Value.self, in: entry.value, at: read.key)
    {
      return (Outcome(result: .success(value), lastTicket: found.ticket), nil)
    }
    let beforeComputing: Int = lastTicket
    let value: Value
    do { value = try await compute() } catch {
      let beforeChecking: Int = lastTicket
      let isCurrent: Bool = await isUnchanged(found.state.versions, fence)
      return (Outcome(result: .failure(error), lastTicket: isCurrent ? beforeChecking : beforeComputing), nil)
    }
    let command = FillCache(
      cache: read.cache, key: read.key, value: try services.coder.bytes(of: value),
      lifetime: Int(cache.lifetime.wholeMilliseconds),
      early: Int(cache.early.wholeMilliseconds), tags: read.tags, versions: found.state.versions, fence: fence)
    return (Outcome(result: .success(value), lastTicket: beforeComputing), command)
  }

  /// Returns false if the value was invalidated or removed meanwhile. An error is not stored, but can be outdated too.
  private func isUnchanged(_ versions: [Int], _ fence: Fence) async -> Bool {
    guard (try? await services.run(read))?.versions.elementsEqual(versions, by: { max(0, $0) == max(0, $1) }) == true
    else { return false }
    let lock: Bytes? = try? await services.store.withCurrent { try await $0.string(at: LockKeys.held(fence.lock)) }
    return lock.flatMap { LockRecord($0) }?.token == fence.token
  }
}
