import Tern

/// A node without a port and without files. It holds 10,000 keys of 11 bytes with values of 32 bytes, or as many
/// Strings. This fits into the processor's caches, so the results show the work done and not memory latency (the table
/// benchmarks in Micro measure that).
enum NodeOperations {
  static let all = [
    operation("get, bytes") { node, range in
      var sum = 0
      for i in range { sum &+= try node.get(Sample.keys[Sample.place(i)], as: [UInt8].self)?.count ?? 0 }
      try check(sum)
    },
    operation("get, bytes in place") { node, range in
      var sum = 0
      for i in range { sum &+= try node.withBytes(at: Sample.keys[Sample.place(i)]) { $0.count } ?? 0 }
      try check(sum)
    },
    operation("set, bytes") { node, range in for i in range { try node.set(Sample.keys[Sample.place(i)], Sample.value) }
    },
    operation("get, String") { node, range in
      var sum = 0
      for i in range { sum &+= try node.get(Sample.texts[Sample.place(i)], as: String.self)?.utf8.count ?? 0 }
      try check(sum)
    },
    operation("set, String") { node, range in for i in range { try node.set(Sample.texts[Sample.place(i)], "a value") }
    },
    operation("get, Int") { node, range in
      var sum = 0
      for _ in range { sum &+= try node.get("number", as: Int.self) ?? 0 }
      try check(sum)
    },
    operation("increment, bytes") { node, range in for i in range { try node.increment(counters[i & 1023]) } },
    operation("increment, String") { node, range in for _ in range { try node.increment("number") } },
    operation("hset of a field") { node, range in
      for i in range { try node.hset("hash", field: Sample.keys[i & 1023], value: Sample.value) }
    },
    operation("zadd") { node, range in
      for i in range { try node.zadd("scores", score: Double(Sample.place(i)), member: Sample.keys[Sample.place(i)]) }
    },
  ]

  static let slow = [
    operation("strlen, by its spec") { node, range in
      for i in range { _ = try node.strlen(Sample.keys[Sample.place(i)]) }
    },
    operation("read of three") { node, range in
      for i in range {
        let sum = try node.read { db in
          let a = try db.get(Sample.keys[Sample.place(i)], as: [UInt8].self)
          let b = try db.get(Sample.keys[Sample.place(i + 1)], as: [UInt8].self)
          let c = try db.get("number", as: Int.self)
          return (a?.count ?? 0) + (b?.count ?? 0) + (c ?? 0)
        }
        try check(sum)
      }
    },
    operation("transaction of three") { node, range in
      for i in range {
        try node.write { db in
          try db.set(Sample.keys[Sample.place(i)], Sample.value)
          try db.set(Sample.keys[Sample.place(i + 1)], Sample.value)
          try db.increment("number")
        }
      }
    },
    operation("transaction that is undone") { node, range in
      for i in range {
        try? node.write { db in
          try db.set(Sample.keys[Sample.place(i)], Sample.value)
          try db.increment("number")
          throw Failure()
        }
      }
    },
    operation("snapshot") { node, range in for _ in range { _ = try node.snapshot() } },
  ]

  private static let counters = (0..<1024).map { Array("counter:\($0)".utf8) }

  private struct Failure: Error {}

  /// The sum is used, so that no read is left out.
  private static func check(_ sum: Int) throws { if sum == 0 { throw Failure() } }

  private static func operation(_ name: String, _ body: @escaping @Sendable (Node, Range<Int>) throws -> Void)
    -> Operation
  {
    Operation(name) { _ in
      let node = try Node()
      try node.start()
      for i in 0..<Sample.count {
        if name.hasSuffix("String") {
          try node.set(Sample.texts[i], "a value")
        } else {
          try node.set(Sample.keys[i], Sample.value)
        }
      }
      try node.set("number", 1)
      return { _, range in try body(node, range) }
    }
  }
}
