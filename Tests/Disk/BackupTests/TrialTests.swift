import BackupTrials
import TernBackup
import TestSupport
import Testing

@Suite struct TrialTests {
  /// In 592723508, a volume is mounted while the store is being listed. In 313649296, a leader dies just after a
  /// spoiled snapshot. In 969466401, a restarted node needs many uploads for its old log.
  @Test(.long, arguments: [UInt64(1), 592_723_508, 313_649_296, 969_466_401])
  func `the backup keeps its promises through random faults`(_ seed: UInt64) {
    let report = BackupTrial.run(seed: seed)
    #expect(report.violations == [] && report.restores > 50)
  }

  @Test func `claims survive their file, and only count for the data that made them`() throws {
    let text = "398d200f87398501\nclaims\nt 7 open new old\n"
    let claims = BackupClaims(text: text)
    #expect(claims.text == text && claims.haveWritten(("old", 5)) && !claims.haveWritten(("other", 5)))
    func closed(at loaded: BackupClaims.Position?, from text: String = text) -> Substring? {
      var claims = BackupClaims(text: text)
      claims.close(at: loaded, hasFiles: loaded != nil)
      return claims.text.split(separator: "\n").dropFirst(2).first
    }
    #expect(closed(at: ("old", 5)) == "t 7 5 old" && closed(at: ("other", 5)) == nil && closed(at: nil) == nil)
    #expect(closed(at: ("any", 5), from: "398d200f87398501") == "* 0 5 any")
  }

  @Test func `an inherited claim holds only for the leader of that cluster, also after a restart`() throws {
    let name = "tern1-398d200f87398501-9201574244421eb8-1-0-0-241-266-1798371926728-1798371926728-0.log"
    let tip = try #require(BackupObject(name: name))
    let restorePoint = try #require(BackupClaims(restoredAt: tip).restorePoint)
    let inherited = try #require(BackupClaims(inheriting: restorePoint, within: "abc"))
    let claims = BackupClaims(text: inherited.text)
    #expect(claims.claim(to: tip, leading: "abc") != nil)
    #expect(claims.claim(to: tip, leading: "def") == nil)
    #expect(claims.claim(to: tip, leading: "-") == nil)
    #expect(claims.restorePoint == nil)
    #expect(BackupClaims(inheriting: "a/b/c/d", within: "abc") == nil)
  }
}
