import SampleSupport
import TestSupport
import Testing

/// `tern-server --doctor` and its probes, as programs.
@Suite(.long) struct ProbeTests {
  @Test func `the doctor tells a missing password from a wrong one`() async throws {
    let server = try await ServerProcess.start(.tern, configuration: ["requirepass secret"], password: "secret")
    let directory = try TemporaryDirectory()
    let question = ["--doctor", "127.0.0.1:\(server.port)"]
    for (login, reason) in [([], "needs a password"), (["--masterauth", "typo"], "refuses the password")] {
      let run = try await Invocation.run(.tern, question + login, in: directory)
      #expect(run.status == .exited(2) && run.errors.contains(reason) && run.errors.contains("REDISCLI_AUTH"), "\(run)")
    }
    let run = try await Invocation.run(.tern, question + ["--masterauth", "secret"], in: directory)
    #expect(run.errors.isEmpty && !run.output.isEmpty, "\(run)")
  }
}
