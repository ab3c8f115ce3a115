/// Access to files and to the command table while a configuration is loaded. CONFIG SET dir uses `enterDirectory`
/// later, too.
package struct ConfigurationEnvironment: Sendable {
  package typealias Source = (name: String, text: [UInt8])

  /// For error messages: `Tern 1.0.0`.
  package var product = "Tern"
  /// An absolute path. Relative names start here until a `dir` directive.
  package var currentDirectory = "/"

  /// Returns the absolute path for a `dir` directive, relative to `current`, if the process can enter that directory.
  /// Otherwise throws the operating system's message (`No such file or directory`).
  package var enterDirectory: @Sendable (_ path: String, _ current: String) throws(ConfigurationReason) -> String = {
    path, current in
    path.hasPrefix("/") ? path : current + (current.hasSuffix("/") ? "" : "/") + path
  }

  /// Reads the named file, or all files that match a pattern with `*`, `?` or `[`, in order. A pattern may match no
  /// file; a missing file is an error. Relative paths start at `directory`. Errors go to the log in redis-server's
  /// form: `Fatal error, can't open config file '<name>': <why>`.
  package var load: @Sendable (_ pattern: String, _ directory: String) throws(ConfigurationReason) -> [Source] = {
    pattern, _ throws(ConfigurationReason) in throw .cannotOpen(pattern, "No such file or directory")
  }

  /// For `-` on the command line.
  package var readStandardInput: @Sendable (_ isSentinel: Bool) throws(ConfigurationReason) -> [UInt8] = {
    _ throws(ConfigurationReason) in
    []
  }

  /// Throws the operating system's message if the log file cannot be opened for appending.
  package var checkLogFile: @Sendable (Configuration) throws(ConfigurationReason) -> Void = { _ in }

  /// Whether a command with this name exists, in any case. Used by `rename-command`.
  package var hasCommand: @Sendable (_ name: [UInt8]) -> Bool = { _ in true }

  package init() {}
}

extension ConfigurationReason {
  package static func cannotOpen(_ name: String, _ why: String) -> ConfigurationReason {
    ConfigurationReason("Fatal error, can't open config file '\(name)': \(why)")
  }
}
