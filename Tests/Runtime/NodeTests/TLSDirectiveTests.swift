import TernEngine
import TernNode
import Testing

@Suite struct TLSDirectiveTests {
  private func parsed(_ text: String) throws -> Configuration {
    try Configuration.parse(text.utf8, environment: ConfigurationEnvironment())
  }

  @Test func `others get the TLS port if links are encrypted, or if it is the only one`() throws {
    for (text, port) in [
      ("", 6379), ("tls-port 6380", 6379), ("tls-port 6380\ntls-replication yes", 6380),
      ("port 0\ntls-port 6380", 6380),
      ("tls-replication yes", 6379), ("port 0", 0),
    ] {
      #expect(try parsed(text).linkPort == port, "\(text)")
    }
  }

  @Test func `setting a file to the name that it has counts as a change, other values do not`() throws {
    let configuration = try parsed("tls-cert-file a.crt\ntls-protocols TLSv1.3")
    func changed(_ words: String...) throws -> [String] {
      try configuration.applying(
        words.map { Array($0.utf8) }, isLocalClient: true, isLoading: false, environment: ConfigurationEnvironment()
      ).changed.map(\.name)
    }
    #expect(try changed("tls-cert-file", "a.crt") == ["tls-cert-file"])
    #expect(try changed("tls-protocols", "TLSv1.3") == [])
  }

  @Test func `passwords of keys are secret, and everything is written back`() throws {
    let text = "tls-port 6380\ntls-key-file-pass \"a b\"\ntls-auth-clients optional\ntls-auth-clients-user cn\n"
    let rewritten = String(
      decoding: ConfigurationRewrite.text(of: try parsed(text), old: Array(text.utf8)), as: UTF8.self)
    #expect(rewritten.hasPrefix(text))
    #expect(Directive.sensitiveNames.isSuperset(of: ["tls-key-file-pass", "tls-client-key-file-pass"]))
  }
}
