import Foundation
import TernBackup
import TernFormats
import TestSupport
import Testing

@testable import TernDrivers

/// The real rclone, as a child of a program with its own environment and signals. Each test that changes those has a
/// process of its own.
@Suite struct RcloneProcessTests {
  /// Writes an object, and finds it again. A missing one must be an error.
  private static func useStore(remote: String = "") throws {
    let bucket = try TemporaryDirectory()
    let scratch = try TemporaryDirectory()
    let place: String = "rclone:\(remote)\(bucket.path)"
    let store = try #require(RcloneStore(place, PosixFileSystem(), temporaryDirectory: scratch.path))
    try store.write("object", [1, 2, 3])
    try #require(try store.list() == ["object": 3])
    try #require(try store.read("object") == [1, 2, 3])
    let error = try #require(throws: BackupError.self) { try store.read("missing") }
    try #require(error.description.contains("not found"))
  }

  @Test func `options for another use of rclone hide no files and stop no upload`() async throws {
    try Programs.require("rclone")
    await #expect(processExitsWith: .success) {
      for (name, value) in ["RCLONE_MIN_AGE": "1d", "RCLONE_DRY_RUN": "true", "RCLONE_CONFIG_MINE_TYPE": "local"] {
        setenv(name, value, 1)
      }
      try RcloneProcessTests.useStore(remote: "mine:")
    }
  }

  @Test func `the status arrives although the program ignores SIGCHLD`() async throws {
    try Programs.require("rclone")
    await #expect(processExitsWith: .success) {
      signal(SIGCHLD, SIG_IGN)
      try RcloneProcessTests.useStore()
    }
  }

  @Test func `the status arrives although the program waits for any child`() async throws {
    try Programs.require("rclone")
    await #expect(processExitsWith: .success) {
      Thread.detachNewThread {
        while true { if waitpid(-1, nil, 0) < 0 { usleep(1000) } }
      }
      try RcloneProcessTests.useStore()
    }
  }

  @Test func `only what configures a remote is passed on`() {
    let passed: [String] = [
      "PATH=/bin", "https_proxy=p", "AWS_PROFILE=a", "RCLONE_CONFIG=/c", "RCLONE_CONFIG_PASS=x=y", "RCLONE_CA_CERT=c",
      "RCLONE_CONFIG_MY-VAULT_TYPE=crypt", "RCLONE_S3_REGION=r", "VAULT_ADDR=v", "RCLONE_BWLIMIT=1M",
    ]
    let withheld: [String] = [
      "RCLONE_EXCLUDE=*", "RCLONE_FILES_FROM=f", "RCLONE_MAX_DEPTH=0", "RCLONE_DIRS_ONLY=true", "RCLONE_HEAD=1",
      "RCLONE_S3_VERSION_AT=1d", "RCLONE_LOG_FILE=l", "RCLONE=1", "DATABASE_PASSWORD=d", "",
      "TERN_RCLONE_VARIABLES=VAULT_ADDR, RCLONE_BWLIMIT",
    ]
    #expect(RcloneEnvironment.variables(from: withheld + passed) == passed)
  }

  @Test(arguments: ["", "\n", "an error\n", "a\ntern-exit-status 0", "a\ntern-exit-status 256\n"])
  func `a missing or cut report is not a status`(log: String) {
    var errors: [UInt8] = Array(log.utf8)
    #expect(StatusReport.take(from: &errors) == nil)
  }
}
