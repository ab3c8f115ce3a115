import Foundation
import SampleSupport
import TestSupport
import Testing

/// Three rounds of Tests/Scripts/crash.sh, which has a hundred.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct KillRoundsTests {
  private static let script = Repository.path("Tests/Processes/Clients/crash.py")

  @Test(arguments: ServerProgram.allCases) func `acknowledged writes survive repeated kill -9 under load`(
    program: ServerProgram
  )
    async throws
  {
    let python = try Programs.require("python3")
    let directory = try TemporaryDirectory()
    let log = directory.file("output")
    let child = try ChildProcess(
      executable: python, arguments: ["-u", Self.script, try program.path(), "3", "11"], log: log)
    let status = await child.waitForExit(within: .seconds(120))
    if status == nil { await child.terminate(grace: .zero) }
    let output = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
    #expect(status == .exited(0), "\(output)")
    #expect(output.contains("3 rounds: ") && output.contains(" writes acknowledged, 0 lost"), "\(output)")
  }
}
