import Foundation
import SampleSupport
import TestSupport
import Testing

/// A server whose time of day or signals are not what it expects.
@Suite(.long) struct InheritedStateTests {
  #if os(Linux)
    /// Returns the variable that preloads a library with this source.
    private func preloading(_ code: String, in folder: TemporaryDirectory) async throws -> String {
      try folder.write(Array("#define _GNU_SOURCE\n\(code)\n".utf8), to: "library.c")
      let library: String = folder.file("library.so")
      let words: [String] = ["clang", "-shared", "-fPIC", "-o", library, folder.file("library.c")]
      let compiler = try ChildProcess(executable: "/usr/bin/env", arguments: words, log: folder.file("log"))
      try #require(try await compiler.waitForExit() == .exited(0))
      return "LD_PRELOAD=\(library)"
    }

    @Test func `the backup goes on although no wait for a time of day ends`() async throws {
      // On the steady clock, a time of day is decades away, as if the clock had been set back by that much.
      let code: String = """
        #include <pthread.h>
        int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
          return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, end);
        }
        """
      let folder = try TemporaryDirectory()
      let backup = try TemporaryDirectory()
      let server: ServerProcess = try await ServerProcess.start(
        .tern, configuration: ["tern-backup-dir \(backup.path)"], environment: [try await preloading(code, in: folder)])
      try await server.waitForLog("The backup has a new snapshot")
      for count in 1...2 {
        let before: Set<String> = Set(try backup.names())
        _ = try await server.ask("SET", "orders", "\(count)")
        try await waitUntil("a new object", within: .seconds(20)) { try !before.isSuperset(of: backup.names()) }
      }
      try await server.kill()
    }

    @Test func `a sentinel learns that a script has failed, although its parent ignored SIGCHLD`() async throws {
      let code: String = """
        #include <signal.h>
        __attribute__((constructor)) static void ignore(void) { signal(SIGCHLD, SIG_IGN); }
        """
      let folder = try TemporaryDirectory()
      try folder.write(Array("#!/bin/sh\nexit 2\n".utf8), to: "notify")
      try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: folder.file("notify"))
      let primary: ServerProcess = try await ServerProcess.start(.tern)
      let lines: [String] = [
        "sentinel monitor mymaster 127.0.0.1 \(primary.port) 1",
        "sentinel notification-script mymaster \(folder.file("notify"))",
      ]
      let sentinel: ServerProcess = try await ServerProcess.start(
        .tern, as: .sentinel, configuration: lines, environment: [try await preloading(code, in: folder)])
      try await sentinel.waitForLog("-script-error")
      try await sentinel.kill()
      try await primary.kill()
    }
  #endif
}
