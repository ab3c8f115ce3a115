import Foundation
import TestSupport
import Testing

/// A script stands in for rclone, with the errors that rclone 1.60 prints for S3.
@Suite(.long) struct RcloneTests {
  /// - Parameters:
  ///   - upload: the error of an upload, or an empty text
  ///   - creation: the error of an upload that first creates the bucket
  @Test(arguments: [
    ("", "AccessDenied", "The backup has a new snapshot"), ("NoSuchBucket", "", "The backup has a new snapshot"),
    ("InvalidAccessKeyId", "", "rclone copyto failed: Failed to copyto: InvalidAccessKeyId status code: 403"),
    ("NoSuchBucket", "AccessDenied", "The bucket does not exist, and cannot be created"),
  ])
  func `only a missing bucket is created, and an error keeps its cause`(upload: String, creation: String, line: String)
    async throws
  {
    let folder: TemporaryDirectory = try TemporaryDirectory()
    let script: String = #"""
      #!/bin/sh
      mkdir -p \#(folder.path)/bucket && cd \#(folder.path)/bucket || exit
      command=$1 error=\#(creation)
      # Each read would also list the bucket.
      case "$*" in cat*--no-traverse*) ;; cat*) exit 1 ;; esac
      while [ "$1" != -- ]; do [ "$1" != --s3-no-check-bucket ] || error=\#(upload); shift; done
      case $command in
      lsf) for name in *; do [ ! -f "$name" ] || echo "$(($(wc -c <"$name")));$name"; done ;;
      cat) cat "${2##*/}" ;;
      copyto)
        [ -n "$error" ] || { cp "$2" .$$ && exec mv .$$ "${3##*/}"; }
        printf '2026/01/02 03:04:05 %s: %s\n\tstatus code: 403\n' ERROR "$error" 'Failed to copyto' "$error" >&2
        exit 1 ;;
      esac
      """#
    try folder.write(Array(script.utf8), to: "rclone")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: folder.file("rclone"))
    let server: ServerProcess = try await ServerProcess.start(
      .tern, configuration: ["tern-backup-dir rclone:mock:bucket", "tern-restore rclone:mock:bucket/"], in: folder,
      environment: ["PATH=\(folder.path):/usr/bin:/bin"])
    _ = try await server.ask("SET", "a", "1")
    try await server.waitForLog(line)
    if line.hasSuffix("snapshot") {
      try await waitUntil("the backup is not read") {
        try await server.info("persistence")["tern_backup_verified_age_seconds"] != ""
      }
    }
    try await server.kill()
  }
}
