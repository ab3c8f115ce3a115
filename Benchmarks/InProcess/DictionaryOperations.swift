import NIOConcurrencyHelpers

/// The alternative to Tern: a Dictionary protected by the same kind of lock as a node.
enum DictionaryOperations {
  static let all = [
    bytes("get, bytes") { values, i in values[Sample.keys[Sample.place(i)]]?.count ?? 0 },
    bytes("set, bytes") { values, i in
      values[Sample.keys[Sample.place(i)]] = Sample.value
      return 1
    },
    strings("get, String") { values, i in values[Sample.texts[Sample.place(i)]]?.utf8.count ?? 0 },
    strings("set, String") { values, i in
      values[Sample.texts[Sample.place(i)]] = "a value"
      return 1
    },
  ]

  private struct Failure: Error {}

  private static func bytes(_ name: String, _ body: @escaping @Sendable (inout [[UInt8]: [UInt8]], Int) -> Int)
    -> Operation
  {
    operation(name, body) { Dictionary(uniqueKeysWithValues: Sample.keys.map { (copy($0), copy(Sample.value)) }) }
  }

  private static func strings(_ name: String, _ body: @escaping @Sendable (inout [String: String], Int) -> Int)
    -> Operation
  {
    operation(name, body) {
      Dictionary(
        uniqueKeysWithValues: Sample.texts.map { (String(decoding: Array($0.utf8), as: UTF8.self), "a value") })
    }
  }

  /// A separate copy, like a key that was received from elsewhere.
  private static func copy(_ bytes: [UInt8]) -> [UInt8] { bytes.map { $0 } }

  private static func operation<Values: Sendable>(
    _ name: String, _ body: @escaping @Sendable (inout Values, Int) -> Int, _ fill: @escaping @Sendable () -> Values
  ) -> Operation {
    Operation("Dictionary behind a lock: " + name) { _ in
      let values = NIOLockedValueBox(fill())
      return { _, range in
        var sum = 0
        for i in range { sum &+= values.withLockedValue { body(&$0, i) } }
        if sum == 0 { throw Failure() }
      }
    }
  }
}
