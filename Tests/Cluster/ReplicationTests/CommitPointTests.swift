import TernQuorum
import Testing

@testable import TernReplication

struct CommitPointTests {
  private var leading: CommitPoint {
    var point = CommitPoint(loadedUpTo: 10)
    point.receive(upTo: 50)
    point.commit(upTo: 20)
    point.publishUnawaited(upTo: 40)
    return point
  }

  @Test func `the end of a leadership leaves only what belongs to the data`() {
    var point = leading
    #expect((point.committed, point.published) == (20, 40))
    point.endTerm([])
    #expect([point.committed, point.confirmed, point.published] == [-1, -1, -1])
    #expect([point.stored, point.settled, point.received] == [10, 20, 50])
  }

  @Test func `a replaced log is neither stored nor confirmed`() {
    var point = CommitPoint(loadedUpTo: 50)
    point.takeReport(20)
    point.confirm(upTo: 60)
    #expect((point.committed, point.settled, point.confirmed) == (20, 20, 60))
    point.replaceLog(end: 30)
    #expect([point.confirmed, point.stored, point.settled, point.received] == [-1, 0, 20, 30])
    point.store(upTo: 50)
    #expect(point.stored == 30)
  }

  @Test func `the commit of a beat needs no further beat`() {
    var point = leading
    #expect(point.needsBeat(dataEnd: 20))
    #expect(point.takeBeat() == 20)
    point.commit(upTo: 50)
    #expect(!point.needsBeat(dataEnd: 20) && point.needsBeat(dataEnd: 50))
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn)) func `a commit that is taken back violates an invariant`() {
    var point = leading
    point.commit(upTo: 15)
    var violations: [String] = []
    Invariants.observe({ violations.append("\($0)") }, during: { point.checkInvariants(leadingSince: leading) })
    #expect(violations == ["the commit offset never decreases within a leadership"])
  }
}
