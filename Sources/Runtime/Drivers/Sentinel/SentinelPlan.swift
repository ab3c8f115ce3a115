import TernEngine
package import TernNode
internal import TernSentinel

/// The checked configuration of a sentinel, which `tern-server` or a Swift program is about to run.
package struct SentinelPlan: Sendable {
  private let monitoring: SentinelConfiguration

  /// - Parameters:
  ///   - lines: the lines of the configuration that begin with `sentinel`
  ///   - product: the program's name in errors
  package init(lines: [ConfigurationParser.SentinelLine], product: String) throws(ConfigurationError) {
    do throws(SentinelConfigurationError) {
      monitoring = try SentinelConfiguration(
        lines: lines.map { .init(number: $0.number, arguments: $0.arguments) },
        isExecutable: { SentinelHost.isExecutable($0) })
    } catch {
      let line: ConfigurationError.Line? = lines.first { $0.number == error.lineNumber }.map {
        ConfigurationError.Line(number: $0.number, text: $0.text, includedFrom: $0.includedFrom)
      }
      throw ConfigurationError(.fatal(line: line, reason: error.reason), product: product)
    }
  }

  /// Reads the state of an earlier run, and creates the sentinel. It is not started yet.
  ///
  /// - Parameters:
  ///   - file: the absolute path of the configuration file; nil if there is none
  ///   - onExit: called when `SENTINEL SIMULATE-FAILURE` wants the sentinel to end, with an exit status
  package func makeHost(
    configuration: Configuration, file: String?, options: NodeHost.Options, onExit: @escaping @Sendable (Int32) -> Void
  ) throws(StartError) -> SentinelHost {
    var configuration: Configuration = configuration
    var monitoring: SentinelConfiguration = monitoring
    let state = SentinelStateFile(configuration, configurationFile: file)
    try state.restore(into: &monitoring)
    try state.restoreUsers(into: &configuration, environment: options.environment)
    return SentinelHost(
      configuration: configuration, sentinel: monitoring, state: state, options: options, onExit: onExit)
  }
}
