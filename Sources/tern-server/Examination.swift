import TernDrivers
import TernEngine
import TernNode
import TernTLS

/// `--doctor` and the probes: one question to a running node.
enum Examination {
  private static let usage: String = """
    Usage: tern-server --doctor|--ready|--ready-strict|--alive HOST[:PORT] [--DIRECTIVE VALUE]...
    The password is in REDISCLI_AUTH. Directives are those of a replica: --masteruser, --masterauth, \
    --tls-replication yes and the files
    for TLS.

    """

  private static let questions: [String: [String]] = [
    "--doctor": ["TERN", "DOCTOR"], "--ready": ["TERN", "READY"], "--ready-strict": ["TERN", "READY", "STRICT"],
  ]

  /// Returns the exit status: 0 if the cluster is safe or the node is ready or alive, 1 if not, and 2 without an
  /// answer.
  static func run(_ option: String, _ arguments: [String]) -> Int32 {
    guard let address = arguments.first.flatMap({ JoinList.address($0, port: 6379) }), !address.host.hasPrefix("-")
    else {
      return fail(usage)
    }
    var configuration: Configuration
    do { configuration = try Self.configuration(Array(arguments.dropFirst())) } catch {
      return fail("\(error)\n" + usage)
    }
    // Any reply shows that the node accepts connections and takes its lock. So a wrong password or a full server is no
    // reason for a restart.
    let asksForLife: Bool = questions[option] == nil
    if asksForLife { configuration.masterauth = nil }
    let reply: RESPValue
    switch SingleQuestion.ask(questions[option] ?? ["PING"], of: address, configuration, tls: OpenSSLLibrary()) {
    case .success(let value): reply = asksForLife ? .simpleString(Array("OK".utf8)) : value
    case .failure(let error): return fail("\(address): \(error)\n")
    }
    let lines: [String] = (reply.elements ?? [reply]).compactMap(\.text)
    if reply.isError, lines.first?.hasPrefix("NOAUTH") == true {
      let remedy: String =
        configuration.masterauth == nil ? "needs a password. Put it in" : "refuses the password. Check --masterauth or"
      return fail("\(address) answers NOAUTH: it \(remedy) REDISCLI_AUTH\n")
    }
    guard !reply.isError || lines.first?.hasPrefix("NOTREADY") == true else {
      return fail("\(address) answers: \(lines.joined())\n")
    }
    ProcessLog.write(lines.map { $0 + "\n" }.joined(), to: Descriptor.standardOutput)
    return lines.first.map { $0 == "OK" || $0.hasPrefix("SAFE") } == true ? 0 : 1
  }

  /// The login and the certificates of a tool.
  static func configuration(_ options: [String]) throws(ConfigurationError) -> Configuration {
    let quoted: [String] = options.map {
      $0.hasPrefix("--") ? "\n" + $0.dropFirst(2) : QuotedArguments.quote(Array($0.utf8))
    }
    var configuration: Configuration
    do throws(ConfigurationError) {
      configuration = try Configuration.parse(
        quoted.joined(separator: " ").utf8, environment: ConfigurationFiles.environment(product: "Tern"))
    } catch {
      throw error.explainingOptions(after: 0)
    }
    if configuration.masterauth == nil {
      configuration.masterauth = CurrentProcess.variable("REDISCLI_AUTH").map { Array($0.utf8) }
    }
    return configuration
  }

  private static func fail(_ text: String) -> Int32 {
    ProcessLog.write(text, to: Descriptor.standardError)
    return 2
  }
}
