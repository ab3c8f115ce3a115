/// The commands that were slow, or large, newest first.
package struct CommandLog {
  package struct Item {
    package let id: Int64
    /// Seconds since 1970.
    package let time: Int64
    /// Microseconds, or bytes.
    package let amount: Int64
    package let arguments: [[UInt8]]
    package let address: String
    package let name: [UInt8]
  }
  private static let argumentsMax = 32
  private static let argumentBytesMax = 128

  /// Oldest first, so that adding takes constant time. The first `dropped` ones are obsolete, and are removed when they
  /// are as many as the others.
  private var stored: [Item] = []
  private var dropped = 0
  package var items: ReversedCollection<ArraySlice<Item>> { stored.dropFirst(dropped).reversed() }
  private var nextID: Int64 = 0

  /// As in Redis, up to 32 arguments with 128 bytes each are stored.
  mutating func add(_ call: Call, amount: Int64, time: Int64, lengthMax: Int) {
    guard lengthMax > 0 else { return reset() }
    var arguments: [[UInt8]] = []
    for i in 0..<min(call.count, Self.argumentsMax) {
      if call.isSecret(i) {
        arguments.append(Array("(redacted)".utf8))
      } else if i == Self.argumentsMax - 1, call.count > Self.argumentsMax {
        arguments.append(Array("... (\(call.count - Self.argumentsMax + 1) more arguments)".utf8))
      } else if call[i].count > Self.argumentBytesMax {
        let more = "... (\(call[i].count - Self.argumentBytesMax) more bytes)"
        arguments.append(Array(call[i].buffer.prefix(Self.argumentBytesMax)) + Array(more.utf8))
      } else {
        arguments.append(call.bytes(i))
      }
    }
    stored.append(
      Item(
        id: nextID, time: time, amount: amount, arguments: arguments, address: call.session.address,
        name: call.session.name))
    nextID += 1
    trim(to: lengthMax)
  }

  package mutating func trim(to length: Int) {
    dropped = max(dropped, stored.count - max(0, length))
    guard dropped * 2 >= stored.count else { return }
    stored.removeFirst(dropped)
    dropped = 0
  }

  package mutating func reset() {
    stored = []
    dropped = 0
  }
}
