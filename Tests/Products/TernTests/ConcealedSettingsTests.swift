import Testing

@testable import Tern

/// Passwords in a program's configuration.
@Suite struct ConcealedSettingsTests {
  @Test func `a printed configuration has no password`() {
    var node = Node.Configuration(password: "canary", text: "masterauth canary")
    node.secondPassword = "canary"
    node.users = [Node.User("shop", password: "canary", .init(rule: ">canary"))]
    node.tls = .init(certificate: "a", key: "b")
    node.tls?.keyPassword = "canary"
    node.backup = .init(to: .rclone(":s3,secret_access_key=canary:bucket"))
    var sentinel = Sentinel.Configuration(primary: .init(host: "a", port: 1), directory: "b", password: "canary")
    sentinel.text = "requirepass canary"
    var printed = "\(node) \(String(reflecting: node)) \(sentinel)"
    dump((node, sentinel), to: &printed)
    #expect(printed.contains("shop"))
    #expect(!printed.contains("canary"))
  }

  @Test(arguments: [(nil, "missing"), ("", "empty"), ("${SHOP}", "expanded"), ("“canary”", "typographic")])
  func `a user whose password is not really set stops the start`(password: String?, cause: String) {
    var configuration = Node.Configuration()
    configuration.users = [Node.User("shop", password: password, .allow(.all))]
    let error = #expect(throws: TernError.self) { try Node(configuration: configuration) }
    #expect(error?.message.contains(cause) == true)
    #expect(error?.message.contains("canary") == false)
  }

  @Test func `a member's name is a dimension of its gauge`() {
    let gauge = NodeMetrics.gauge(forFigure: "tern.check.differs.10.0.0.1:6379")
    #expect(gauge.label == "tern.check.differs")
    #expect(gauge.dimensions.map { "\($0.0)=\($0.1)" } == ["member=10.0.0.1:6379"])
  }
}
