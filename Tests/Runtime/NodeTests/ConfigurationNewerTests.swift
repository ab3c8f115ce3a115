import TernEngine
import TernNode
import Testing

/// Configurations of later servers than Redis 7.2.
@Suite struct ConfigurationNewerTests {
  private func parsed(_ text: String) throws -> Configuration {
    try Configuration.parse(Array(text.utf8), environment: ConfigurationEnvironment())
  }

  @Test func `directives that were renamed have their effect under either name`() throws {
    let configuration = try parsed(
      "primaryauth secret\nprimaryuser bob\nserver-cpulist 0-1\ncommandlog-execution-slower-than 7")
    #expect(configuration.masterauth == Array("secret".utf8) && configuration.masteruser == Array("bob".utf8))
    #expect(configuration.slowlogLogSlowerThan == 7)
    for name in ["primaryauth", "masterauth", "primary*"] {
      #expect(configuration.texts(name).values.contains("secret"))
    }
    #expect(configuration.texts("server_cpulist") == ["server_cpulist": "0-1"])
    #expect(configuration.texts("server-cpulist") == ["server-cpulist": "0-1"])
    #expect(Directive.sensitiveNames.isSuperset(of: ["primaryauth", "masterauth", "primaryuser"]))
  }

  @Test func `a list of all parameters is that of Redis 7.2`() {
    let all = Configuration().texts("*")
    #expect(all["masterauth"] != nil && all["primaryauth"] == nil && all["availability-zone"] == nil)
    #expect(Configuration().texts("availability-zone") == ["availability-zone": ""])
  }

  @Test func `a rewritten file keeps the names that it had`() throws {
    let old = "primaryauth x\n  server-cpulist 0\nslave-priority 5\nCommandLog-Slow-Execution-Max-Len 9\n"
    var configuration = try parsed(old)
    #expect(
      configuration.set(["masterauth", "new"].map { Array($0.utf8) }, environment: ConfigurationEnvironment()) == "OK")
    let text = String(decoding: ConfigurationRewrite.text(of: configuration, old: old.utf8), as: UTF8.self)
    #expect(
      text.hasPrefix(
        "primaryauth \"new\"\nserver-cpulist \"0\"\nreplica-priority 5\nCommandLog-Slow-Execution-Max-Len 9\n"),
      "\(text)")
    #expect(try parsed(text).texts("*") == configuration.texts("*"))
  }

  @Test func `a rewritten file may name every parameter, and gives the same values`() throws {
    var configuration = try parsed("maxmemory 100mb\nsave 5 5\nlatency-tracking-info-percentiles \"\"")
    configuration.isWrittenWhole = true
    let text = ConfigurationRewrite.text(of: configuration, old: [])
    let again = try Configuration.parse(text, environment: ConfigurationEnvironment())
    #expect(again.texts("*") == configuration.texts("*"))
    #expect(again.givenDirectives.count > 200)
    #expect(again.unkeptPromise == nil)
  }

  @Test func `a name with a dot is not a directive`() throws {
    #expect(try parsed("requirepass.old secret").unkeptPromise?.name == "requirepass.old")
    #expect(try parsed("requirepass.old secret").unkeptGuard != nil)
  }

  @Test func `every parameter can be set to its current value, except those that Redis refuses`() {
    var configuration = Configuration()
    let environment = ConfigurationEnvironment()
    for directive in Directive.table where directive.name.hasPrefix("tern-") {
      #expect(
        configuration.set([Array(directive.name.utf8), directive.defaultValue], environment: environment) == "OK",
        "\(directive.name)")
    }
    #expect(
      configuration.set(["tern-member", "a:1"].map { Array($0.utf8) }, environment: environment).hasSuffix(
        "immutable config"))
    #expect(
      configuration.set(["databases", "16"].map { Array($0.utf8) }, environment: environment).hasSuffix(
        "immutable config"))
  }
}
