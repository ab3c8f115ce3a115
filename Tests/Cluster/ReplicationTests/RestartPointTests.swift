import Testing

@testable import TernReplication

/// Which replicas have writes that a restarted primary lacks.
@Suite struct RestartPointTests {
  private static func origin(start: String) -> ReplicationOrigin { ReplicationOrigin(address: "h:1", start: start) }

  /// Another node began `foreign`. At 100 this one was promoted, and at 200 and 300 it restarted.
  private static let foreign: ReplicationID = id("a")
  private static let first: ReplicationID = id("b").signed(by: origin(start: "1"))
  private static let loaded: ReplicationID = id("c").signed(by: origin(start: "2"))
  private let history: ReplicationHistory

  init() {
    var history: ReplicationHistory = .restarted(saved: Self.loaded, offset: 300, newID: id("d"))
    history.sign(as: Self.origin(start: "3"), isNew: true)
    history.inherit([FormerHistory(id: Self.foreign, end: 100), FormerHistory(id: Self.first, end: 200)])
    self.history = history
  }

  private func lead(_ id: ReplicationID, _ end: Int64, past: ReplicaPast? = nil) -> RestartPoint.Lead? {
    RestartPoint(history).lead(of: FormerHistory(id: id, end: end), past: past, isSameAddress: false, over: history)
  }

  private func leadOfDescendant(of ancestor: ReplicationID, fork: Int64, dataEnd: Int64) -> RestartPoint.Lead? {
    lead(id("e"), 900, past: ReplicaPast(dataEnd: dataEnd, ancestors: [FormerHistory(id: ancestor, end: fork)]))
  }

  @Test func `in the loaded history, only changes after the loaded position count`() {
    #expect(lead(Self.loaded, 300) == nil)
    #expect(lead(Self.loaded, 301) == .superset)
    #expect(lead(Self.loaded, 900, past: ReplicaPast(dataEnd: 300, ancestors: [])) == nil)
  }

  @Test func `an earlier restart still protects a replica, and a promotion does not`() {
    #expect(lead(Self.first, 200) == nil)
    #expect(lead(Self.first, 201) == .forked)
    #expect(lead(Self.first, 301) == .longer)
    #expect(lead(Self.foreign, 900) == nil)
  }

  @Test func `a descendant is protected unless it has followed this start, or has changed nothing`() {
    #expect(leadOfDescendant(of: Self.loaded, fork: 300, dataEnd: 310) == .superset)
    #expect(leadOfDescendant(of: Self.loaded, fork: 290, dataEnd: 310) == .longer)
    #expect(leadOfDescendant(of: Self.loaded, fork: 290, dataEnd: 295) == .forked)
    #expect(leadOfDescendant(of: Self.loaded, fork: 290, dataEnd: 290) == nil)
    #expect(leadOfDescendant(of: history.replid, fork: 400, dataEnd: 900) == nil)
  }

  @Test func `an unknown history counts only if it began at this address`() {
    #expect(lead(id("e").signed(by: Self.origin(start: "0")), 50) == .unrelated)
    #expect(lead(id("e"), 900) == nil)
  }

  @Test func `a replica's past survives the handshake, and malformed entries are skipped`() {
    let past = ReplicaPast(dataEnd: 7, ancestors: history.ancestors)
    #expect(ReplicaPast(capability: past.capability) == past)
    #expect(ReplicaPast(capability: "tern-past-7/x:1,\(id("a")):-1,,:")?.ancestors == [])
    #expect(ReplicaPast(capability: "tern-past-") == nil)
  }
}
