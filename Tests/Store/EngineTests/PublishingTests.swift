import Testing

@testable import TernEngine

@Suite struct PublishingTests {
  @Test func `a published message in a file is not delivered`() {
    let test = TestEngine()
    let listener = test.open()
    test.ask("SUBSCRIBE chat", on: listener)
    let loader = test.open()
    loader.gates.insert(.loader)
    #expect(test.ask("PUBLISH chat old", on: loader) == "0")
    #expect(test.takeReplies(of: listener).isEmpty)
    #expect(test.ask("PUBLISH chat new") == "1")
    #expect(!test.takeReplies(of: listener).isEmpty)
  }
}
