import TernEngine
import TestSupport
import Testing

/// Clients that close their connection, or its sending side, right after their requests.
@Suite struct ClosingClientTests {
  @Test func `a follower serves them as the leader does`() throws {
    let members: Members = try Members()
    let control: TestClient = members.controls[0]
    for member in 0...1 {
      try members.reset()
      try control.command("RPUSH", "jobs", "a", "b")
      let worker: TestClient = try members.connect(to: member)
      try worker.send(Array("BLPOP jobs 0\r\nBLPOP jobs 0\r\n".utf8))
      worker.endSending()
      for job in ["a", "b"] { #expect(try worker.receiveOrEnd()?.elements?.last?.text == job, "member \(member)") }
      #expect(try worker.receiveOrEnd() == nil)

      let idle: TestClient = try members.connect(to: member)
      try idle.send("BLPOP", "jobs", "0")
      idle.endSending()
      #expect(try idle.receiveOrEnd() == nil)
      try control.command("RPUSH", "jobs", "c")
      #expect(try control.command("LLEN", "jobs") == .integer(1), "member \(member)")

      // The first reply still waits for the quorum when the second command blocks.
      let last: TestClient = try members.connect(to: member)
      try last.send(Array("BLPOP jobs 0\r\nBLPOP jobs 0\r\n".utf8))
      last.endSending()
      #expect(try last.receiveOrEnd()?.elements?.last?.text == "c", "member \(member)")
      #expect(try last.receiveOrEnd() == nil)

      // The connection ends with its object.
      let transactions: String = String(repeating: "MULTI\r\nINCR n\r\nEXEC\r\n", count: 10)
      try members.connect(to: member).send(Array("CLIENT SETNAME gone\r\n\(transactions)".utf8))
      try blockUntil("ten transactions through member \(member)") { try control.command("GET", "n").text == "10" }
      try blockUntil("the end of the session") {
        try members.controls[member].command("CLIENT", "LIST").text?.contains("name=gone") == false
      }
    }
  }
}
