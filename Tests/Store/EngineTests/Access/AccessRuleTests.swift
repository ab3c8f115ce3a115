import Testing

@testable import TernEngine

/// The effect of rules on a user, as ACL LIST writes it.
struct AccessRuleTests {
  private let server = ServerTestEngine()

  private func user(after rules: String) -> String {
    let client = server.connect()
    let reply = client.sendAll(
      ([["ACL", "SETUSER", "u", "reset"]] + [rules.split(separator: " ").map(String.init)]).joined().map {
        Array($0.utf8)
      })
    guard reply == [okReply] else { return reply.first?.text ?? "" }
    let line = client.send("ACL", "LIST").elements?.compactMap(\.text).first { $0.hasPrefix("user u ") } ?? ""
    return String(line.dropFirst("user u off sanitize-payload ".count))
  }

  @Test(arguments: [
    ("", "resetchannels -@all"),
    ("allkeys allchannels allcommands", "~* &* +@all"),
    ("+get +SET", "resetchannels -@all +get +set"),
    ("+get +set -get", "resetchannels -@all +set -get"),
    ("+@all -@dangerous +keys", "resetchannels +@all -@dangerous +keys"),
    ("+@read -@string +@READ", "resetchannels -@all -@string +@read"),
    ("+get -@all", "resetchannels -@all"),
    ("+object|freq +object -object|encoding", "resetchannels -@all +object -object|encoding"),
    ("+object|freq +object", "resetchannels -@all +object"),
    ("+select|0 +get|k +get|l +get", "resetchannels -@all +select|0 +get"),
    ("~a* ~b:? ~a*", "~a* ~b:? resetchannels -@all"),
    ("%R~r* %w~w* %WR~b*", "%R~r* %W~w* ~b* resetchannels -@all"),
    ("%R~k %W~k", "~k resetchannels -@all"),
    ("~* resetkeys ~a", "~a resetchannels -@all"),
    ("&news:* &chat", "resetchannels &news:* &chat -@all"),
    ("(+set ~b) (~* &* +@all)", "resetchannels -@all (~b resetchannels -@all +set) (~* &* +@all)"),
    ("(+set ~b) clearselectors", "resetchannels -@all"),
  ])
  func `a user's rules are listed in a form that makes the same user`(rules: String, listed: String) {
    let text = user(after: rules)
    #expect(text == listed)
    #expect(user(after: text) == listed)
  }

  @Test(arguments: [
    ("+nosuch", "Unknown command or category name in ACL"), ("+@nosuch", "Unknown command or category name in ACL"),
    ("+object|nosuch", "Unknown command or category name in ACL"),
    ("-select|0", "Unknown command or category name in ACL"),
    ("+select|", "Syntax error"), ("nosuch", "Syntax error"), ("%X~a", "Syntax error"), ("%~a", "Syntax error"),
    ("(on)", "Syntax error"),
    ("(+nosuch)", "Unknown command or category name in ACL"),
    ("<none", "The password you are trying to remove from the user does not exist"),
    ("#short", "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters"),
  ])
  func `a rule that is wrong is named, and nothing is changed`(rule: String, reason: String) {
    let client = server.connect()
    client.send("ACL", "SETUSER", "u", "on", "+get")
    let before = client.send("ACL", "LIST")
    #expect(
      client.text("ACL", "SETUSER", "u", "off", "+set", rule)
        == "ERR Error in ACL SETUSER modifier '\(rule)': \(reason)")
    #expect(client.send("ACL", "LIST") == before)
  }

  @Test func `a selector may stand in several words, and must end`() {
    let client = server.connect()
    #expect(client.send("ACL", "SETUSER", "u", "(+set", "~b)") == okReply)
    #expect(
      client.text("ACL", "SETUSER", "u", "(+set") == "ERR Unmatched parenthesis in acl selector starting at '(+set'.")
  }

  @Test func `patterns match as one by one, however they are sorted`() {
    var random = SplitMix64(seed: 11)
    let letters = Array("aab*?".utf8)
    for _ in 0..<300 {
      let patterns = (0..<Int.random(in: 0...12, using: &random)).map { _ in
        (0..<Int.random(in: 0...4, using: &random)).map { _ in
          letters[Int.random(in: 0..<letters.count, using: &random)]
        }
      }
      var set = PatternSet()
      for pattern in patterns { set.insert(pattern) }
      for _ in 0..<20 {
        let text = (0..<Int.random(in: 0...5, using: &random)).map { _ in letters[Int.random(in: 0..<3, using: &random)]
        }
        let expected = patterns.contains { Glob.matches($0, text) }
        #expect(
          text.withUnsafeBytes { set.matches($0) } == expected,
          "\(patterns.map { String(decoding: $0, as: UTF8.self) }) \(text)")
      }
    }
  }

  @Test(arguments: [
    ("user", "f:1 should start with user keyword followed by the username. "), ("user a b c", "f:1: Syntax error. "),
    ("user a on\nuser a off", "WARNING: Duplicate user 'a' found on line 2. "),
    ("\nuser a +@nosuch", "f:2: Error in applying operation '+@nosuch': Unknown command or category name in ACL. "),
    ("user a (+get", "f:1: Unmatched parenthesis in selector definition."),
  ])
  func `a file of users is refused as a whole, naming the line`(text: String, reason: String) {
    let access = server.engine.access
    let before = access.fileText
    #expect {
      server.engine.adopt(try AccessFile(Array(("user b on\n" + text).utf8), name: "f", access))
    } throws: { error in
      let expected = reason.replacing("f:2", with: "f:3").replacing("f:1", with: "f:2").replacing(
        "line 2", with: "line 3")
      return "\(error)" == expected
        + "WARNING: ACL errors detected, no change to the previously active ACL rules was performed"
    }
    #expect(access.fileText == before)
  }

  @Test func `a file of users is read back as it was written`() throws {
    let client = server.connect()
    client.send("ACL", "SETUSER", "ada", "on", ">p", "~a*", "%R~b", "&news", "+@read", "-get", "(+set ~c)")
    client.send("ACL", "SETUSER", "default", "-@dangerous")
    let text = server.engine.access.fileText
    let other = ServerTestEngine()
    // As some editors save it.
    let saved: [UInt8] =
      [0xEF, 0xBB, 0xBF] + text.flatMap { (byte: UInt8) -> [UInt8] in byte == 10 ? [13, 10] : [byte] }
    other.engine.adopt(try AccessFile(saved, name: "f", other.engine.access))
    #expect(other.engine.access.fileText == text)
  }
}
