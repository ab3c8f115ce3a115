import Testing

@testable import TernDrivers

@Suite struct LockOwnerTests {
  @Test(arguments: [
    ("17\n", "the process with pid 17"), ("17\n\(Machine.hostName)\n", "the process with pid 17"),
    ("1\nredis-0.example\n", "the process with pid 1 on host redis-0.example"), ("", "another process (unknown pid)"),
    ("x\ny\n", "another process (unknown pid)"),
  ])
  func `a lock file names the process, and its host if that is another one`(mark: String, owner: String) {
    #expect(DataFileLocks.describe(mark) == owner)
  }
}
