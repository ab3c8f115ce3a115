internal import TernEngine

/// A Lua script that Tern runs on the servers of a Redis Cluster.
package struct ServerScript: Sendable {
  package let source: [UInt8]
  private let sha: [UInt8]

  package init(_ source: String) {
    self.source = Array(source.utf8)
    sha = Self.fingerprint(self.source)
  }

  /// As `redis.sha1hex` computes it.
  package static func fingerprint(_ bytes: [UInt8]) -> [UInt8] { Array(Hex.text(SHA1.digest(bytes)).utf8) }

  static func text(_ number: some BinaryInteger) -> [UInt8] { Array(String(number).utf8) }

  /// The words after their number.
  static func counted(_ words: [[UInt8]]) -> [[UInt8]] { [text(words.count)] + words }

  /// One run of a script.
  package struct Call: Sendable {
    package let script: ServerScript
    package var keys: [[UInt8]]
    package var arguments: [[UInt8]]
    /// Otherwise the caller gets the error `TRYAGAIN` while the slot moves.
    package var waitsForMove: Bool = true

    package init(_ script: ServerScript, keys: [[UInt8]], _ arguments: [[UInt8]]) {
      self.script = script
      self.keys = keys
      self.arguments = arguments
    }

    /// For a script that uses more keys of the slot than it names. While the slot moves, a server would fail it
    /// halfway, at the first key that has left. A further key that never exists makes both servers answer `TRYAGAIN`
    /// instead, until the move is over.
    ///
    /// - Parameter key: has a hash tag
    package init(_ script: ServerScript, inSlotOf key: [UInt8], _ arguments: [[UInt8]]) {
      self.init(script, keys: [key, key + ":absent".utf8], arguments)
    }

    /// - Parameter withSource: for a server that has answered `NOSCRIPT`
    package func words(withSource: Bool = false) -> [[UInt8]] {
      let start: [[UInt8]] = withSource ? [Array("EVAL".utf8), script.source] : [Array("EVALSHA".utf8), script.sha]
      return start + [Array(String(keys.count).utf8)] + keys + arguments
    }
  }
}
