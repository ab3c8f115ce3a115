import Foundation
import SampleSupport
import TernQuorum
import TestSupport
import Testing

@Suite(.long, .enabled(if: QuorumPlants.areCompiledIn)) struct InvariantTests {
  /// Returns the output, and whether the command has succeeded.
  private static func run(_ words: String...) async throws -> (output: String, succeeded: Bool) {
    let directory = try TemporaryDirectory()
    defer { withExtendedLifetime(directory) {} }
    let child = try ChildProcess(executable: "/usr/bin/env", arguments: words, log: directory.file("log"))
    let status = try await child.waitForExit()
    return (try String(contentsOfFile: directory.file("log"), encoding: .utf8), status == .exited(0))
  }

  @Test func `a violation fails its test`() { withKnownIssue { invariant(false, "planted") } }

  @Test func `a violation on a thread outside the test is an issue too`() async {
    await withKnownIssue {
      await #expect(processExitsWith: .success) {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
          Thread.detachNewThread {
            invariant(false, "planted")
            continuation.resume()
          }
        }
      }
    }
  }

  @Test func `a violation in a killed process fails the run`() async {
    await #expect(processExitsWith: .success) {
      _ = try await InvariantTests.run("true", BuildProducts.path("tern-violator"))
    }
    await #expect(processExitsWith: .exitCode(1)) {
      _ = try await InvariantTests.run(BuildProducts.path("tern-violator"))
    }
  }

  @Test(arguments: [
    (
      "bash",
      #". "$0/Tests/Scripts/phases.sh"; quietly() { "$1" 2>/dev/null || true; }; phase a quietly "$1"; exit "$status""#
    ),
    (
      "python3",
      "import sys; sys.path.append(sys.argv[1] + '/Benchmarks/Scripts'); import servers; "
        + "servers.spawn(sys.argv[2:]).wait()"
    ),
  ])
  func `a violation in a killed process fails a script`(interpreter: String, script: String) async throws {
    guard Programs.find(interpreter) != nil else { try Programs.endTest(lacking: interpreter) }
    for (program, violates) in [("true", false), (try BuildProducts.path("tern-violator"), true)] {
      let result = try await Self.run("-u", "TERN_PHASES", interpreter, "-c", script, Repository.root.path, program)
      #expect(
        result.succeeded != violates && result.output.contains("\"planted\" does not hold") == violates,
        "\(result.output)")
    }
  }

  @Test func `outside of tests a violation has no effect`() async throws {
    #expect(try await Self.run("-u", "TERN_INVARIANT_LOG", BuildProducts.path("tern-violator")).output == "")
  }
}
