package import TernWire

/// A TCP connection that the machine has requested. Ids are never reused, so late events of old connections can be
/// recognised.
package struct SentinelConnectionID: Hashable, Sendable {
  package let rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A client of this sentinel's port. The host assigns the id.
package struct SentinelClientID: Hashable, Sendable {
  package let rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// One queued notification or reconfiguration script.
package struct SentinelScriptID: Hashable, Sendable {
  package let rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

package enum SentinelConnectionPurpose: Hashable, Sendable {
  /// Sends commands, and receives one reply for each, in order.
  case commands
  /// Subscribes to the hello channel, and receives messages.
  case subscription
}

/// An order to the driver. Orders must be carried out in sequence.
package enum SentinelAction: Hashable, Sendable {
  /// Open a connection, then call `connected` or `connectFailed`. `host` is an IP address, and `name` the host that
  /// resolved to it.
  case connect(SentinelConnectionID, host: String, port: Int, purpose: SentinelConnectionPurpose, name: String)
  /// Close a connection. Later events about it are ignored.
  case close(SentinelConnectionID)
  case send(SentinelConnectionID, [[UInt8]])
  /// The reply to a `command`.
  case reply(SentinelClientID, RESPValue)
  /// Publish to clients that are subscribed on this sentinel's port.
  case publish(channel: String, message: String)
  case log(LogLevel, String)
  /// SENTINEL CONFIG SET loglevel: the minimum level, one of `SentinelConfiguration.logLevels`.
  case setLogLevel(String)
  /// Always the last action of a batch. `takeActions` returns nothing more until `persisted` or `persistFailed` is
  /// called, so that no vote is sent before it is on disk.
  case persist([SentinelDirectiveLine])
  /// Look up a host name, then call `resolved`.
  case resolve(hostname: String)
  /// Start a program, then call `scriptStarted` and `scriptEnded`. It must not inherit file descriptors.
  case runScript(SentinelScriptID, path: String, arguments: [String])
  /// Kill a program with SIGKILL. `scriptEnded` follows.
  case killScript(SentinelScriptID)
  /// SENTINEL SIMULATE-FAILURE has requested that the process ends here.
  case exit(code: Int32)
}

/// A line with state for the configuration file.
package struct SentinelDirectiveLine: Hashable, Sendable {
  /// For example `sentinel monitor` or `loglevel`. A rewrite uses these words to find the lines to replace.
  package let option: String
  /// The whole line, quoted where necessary, without a line end.
  package let line: String

  package init(_ option: String, _ words: [String]) {
    self.option = "sentinel \(option)"
    self.line = (["sentinel", option] + words).joined(separator: " ")
  }

  /// The first words of the line with an `ElectionRecord`. It is a comment to redis-sentinel, which refuses directives
  /// that it does not know, and must still be able to start from the file.
  static let recordOption: String = "#sentinel tern-record"

  init(record: String, of master: String) {
    option = Self.recordOption
    line = "\(option) \(master) \(record)"
  }

  /// `loglevel`, the only saved directive that does not begin with `sentinel`.
  package init(logLevel: String) {
    option = "loglevel"
    line = "loglevel \(logLevel)"
  }

  /// `bytes` as a word of a configuration line, quoted only if necessary.
  package static func word(_ bytes: [UInt8]) -> String {
    let plain = bytes.allSatisfy { $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "'") }
    return plain && !bytes.isEmpty ? String(decoding: bytes, as: UTF8.self) : QuotedArguments.quote(bytes)
  }

  package static func word(_ text: String) -> String { word(Array(text.utf8)) }
}
