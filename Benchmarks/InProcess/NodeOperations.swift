import Tern

/// A node without a port and without files. It holds 10,000 keys of 11 bytes with values of 32 bytes, or as many
/// Strings. This fits into the processor's caches, so the results show the work done and not memory latency (the table
/// benchmarks in Micro measure that).
enum NodeOperations {
  static let all = [
    operation("get, bytes") { data, range in
      var sum = 0
      for i in range { sum &+= try data.get(Sample.keys[Sample.place(i)], as: [UInt8].self)?.count ?? 0 }
      try check(sum)
    },
    operation("get, bytes in place") { data, range in
      var sum = 0
      for i in range { sum &+= try data.withBytes(at: Sample.keys[Sample.place(i)]) { $0.count } ?? 0 }
      try check(sum)
    },
    operation("set, bytes") { data, range in for i in range { try data.set(Sample.keys[Sample.place(i)], Sample.value) }
    },
    operation("get, String") { data, range in
      var sum = 0
      for i in range { sum &+= try data.get(Sample.texts[Sample.place(i)], as: String.self)?.utf8.count ?? 0 }
      try check(sum)
    },
    operation("set, String") { data, range in for i in range { try data.set(Sample.texts[Sample.place(i)], "a value") }
    },
    operation("get, Int") { data, range in
      var sum = 0
      for _ in range { sum &+= try data.get("number", as: Int.self) ?? 0 }
      try check(sum)
    },
    operation("increment, bytes") { data, range in for i in range { try data.increment(counters[i & 1023]) } },
    operation("increment, String") { data, range in for _ in range { try data.increment("number") } },
    operation("hset of a field") { data, range in
      for i in range { try data.hset("hash", field: Sample.keys[i & 1023], value: Sample.value) }
    },
    operation("zadd") { data, range in
      for i in range { try data.zadd("scores", score: Double(Sample.place(i)), member: Sample.keys[Sample.place(i)]) }
    },
  ]

  static let slow = [
    operation("strlen, by its spec") { data, range in
      for i in range { _ = try data.strlen(Sample.keys[Sample.place(i)]) }
    },
    operation("read of three") { data, range in
      for i in range {
        let sum = try data.read { db in
          let a = try db.get(Sample.keys[Sample.place(i)], as: [UInt8].self)
          let b = try db.get(Sample.keys[Sample.place(i + 1)], as: [UInt8].self)
          let c = try db.get("number", as: Int.self)
          return (a?.count ?? 0) + (b?.count ?? 0) + (c ?? 0)
        }
        try check(sum)
      }
    },
    operation("transaction of three") { data, range in
      for i in range {
        try data.write { db in
          try db.set(Sample.keys[Sample.place(i)], Sample.value)
          try db.set(Sample.keys[Sample.place(i + 1)], Sample.value)
          try db.increment("number")
        }
      }
    },
    operation("transaction that is undone") { data, range in
      for i in range {
        try? data.write { db in
          try db.set(Sample.keys[Sample.place(i)], Sample.value)
          try db.increment("number")
          throw Failure()
        }
      }
    },
  ]

  private static let counters = (0..<1024).map { Array("counter:\($0)".utf8) }

  private struct Failure: Error {}

  /// The sum is used, so that no read is left out.
  private static func check(_ sum: Int) throws { if sum == 0 { throw Failure() } }

  private static func operation(
    _ name: String, _ body: @escaping @Sendable (StandaloneKeyspace, Range<Int>) throws -> Void
  )
    -> Operation
  {
    Operation(name) { _ in
      let node = try Node()
      try node.start()
      let data = try node.standalone()
      for i in 0..<Sample.count {
        if name.hasSuffix("String") {
          try data.set(Sample.texts[i], "a value")
        } else {
          try data.set(Sample.keys[i], Sample.value)
        }
      }
      try data.set("number", 1)
      return { _, range in try body(data, range) }
    }
  }
}
