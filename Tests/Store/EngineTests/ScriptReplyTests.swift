import Testing

@testable import TernEngine

/// The conversion of a script's return value to a reply.
struct ScriptReplyTests {
  private let server = ServerTestEngine()

  /// The reply's bytes, which no parser would read at such a depth.
  private func reply(_ script: String, isRESP3: Bool = false) -> String {
    let client = server.connect()
    if isRESP3 { client.send("HELLO", "3") }
    client.write(RESPCommand.encode(["EVAL", script, "0"].map { Array($0.utf8) }))
    defer { client.session.reply.removeAll() }
    return String(decoding: Array(client.session.reply.bytes), as: UTF8.self)
  }

  @Test(arguments: [
    "local t = {} for i = 1, 1e6 do t = {t} end return t",
    "local t = {} for i = 1, 1e5 do t = {map = {a = t}} end return t",
    "local t = {} for i = 1, 1e5 do t = {set = {[t] = true}} end return t", "local t = {} t[1] = t return t",
  ]) func `a reply of any depth ends with an error where clients give up`(script: String) {
    #expect(reply(script, isRESP3: true).hasSuffix("-ERR reached lua stack limit\r\n"))
    #expect(reply("return 1") == ":1\r\n")
  }

  @Test func `an error of any text counts under a short code`() {
    let client = server.connect()
    for error in ["('x'):rep(1e6)", "'a\\r\\nb c'", "'MINE text'"] {
      _ = client.text("EVAL", "return {err = \(error)}", "0")
    }
    let codes = server.engine.statistics.errors.map { "\($0.code)" }
    #expect(codes == ["ERR", "a", "MINE"])
  }

  @Test func `containers hold each other in every way`() {
    #expect(
      reply("return {1, {'a', {}}, {map = {k = {set = {x = true}}}}, {double = 1.5}, 'end'}", isRESP3: true)
        == "*5\r\n:1\r\n*2\r\n$1\r\na\r\n*0\r\n%1\r\n$1\r\nk\r\n~1\r\n$1\r\nx\r\n,1.5\r\n$3\r\nend\r\n")
    #expect(reply("return {map = {k = {1, 2}}}") == "*2\r\n$1\r\nk\r\n*2\r\n:1\r\n:2\r\n")
  }
}
