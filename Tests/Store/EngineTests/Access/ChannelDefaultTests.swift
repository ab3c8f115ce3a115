import Testing

@testable import TernEngine

@Suite struct ChannelDefaultTests {
  @Test(arguments: ["reset on nopass +@all", "resetchannels (+publish)"], [false, true])
  func `a reset and a new selector follow the present acl-pubsub-default`(rules: String, allowsChannels: Bool) {
    let test: TestEngine = TestEngine()
    test.engine.access.allowsNewUsersAllChannels = !allowsChannels
    test.ask("ACL SETUSER app on")
    test.engine.access.allowsNewUsersAllChannels = allowsChannels
    for user in ["app", "default"] {
      #expect(test.ask("ACL SETUSER \(user) \(rules)") == "OK")
      #expect((test.ask("ACL DRYRUN \(user) PUBLISH news x") == "OK") == allowsChannels, "\(user)")
    }
  }
}
