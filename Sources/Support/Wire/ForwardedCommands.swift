/// Commands that a follower's program sends to the leader together.
package struct ForwardedCommands: Sendable {
  /// A leader that cannot promise it runs nothing.
  package enum Durability: Hashable, Sendable {
    /// The leader's own default.
    case plain
    /// `CLIENT DURABILITY async`.
    case asynchronous
    /// `CLIENT DURABILITY quorum`.
    case quorum
    /// The commands include a wait for the disk.
    case disk
  }

  package let bytes: [UInt8]
  /// The number of commands, and of their replies.
  package let count: Int
  /// They must not run twice.
  package var hasEffects: Bool = true
  package var durability: Durability = .plain
  /// A leader that does not have it runs nothing.
  package var database: Int = 0

  package init(_ bytes: [UInt8], count: Int) {
    self.bytes = bytes
    self.count = count
  }
}
