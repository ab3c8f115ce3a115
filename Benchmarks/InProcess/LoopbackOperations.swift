import Synchronization

/// The node's operations, through a redis-server on this machine: each task has a connection, and waits for each reply.
enum LoopbackOperations {
  /// Empty if redis-server is not installed.
  static let all = LoopbackServer.isInstalled ? operations : []

  private static let operations = [
    operation("get, bytes", lines: 2) { gets[Sample.place($0)] },
    operation("set, bytes", lines: 1) { sets[Sample.place($0)] },
    operation("increment", lines: 1) { _ in increment },
    operation("hset of a field", lines: 1) { encode(["HSET", "hash"], Sample.keys[$0 & 1023], Sample.value) },
    operation("zadd", lines: 1) { encode(["ZADD", "scores", "\(Sample.place($0))"], Sample.keys[Sample.place($0)]) },
    // OK, three times QUEUED, the array's head and its three.
    operation("transaction of three", lines: 8) { transactions[$0 & 1023] },
  ]

  private static let gets = Sample.keys.map { encode(["GET"], $0) }
  private static let sets = Sample.keys.map { encode(["SET"], $0, Sample.value) }
  private static let increment = encode(["INCR", "number"])
  private static let transactions = (0..<1024).map { sets[$0] }.map {
    encode(["MULTI"]) + $0 + $0 + increment + encode(["EXEC"])
  }

  private static func encode(_ words: [String], _ more: [UInt8]...) -> [UInt8] {
    let arguments = words.map { Array($0.utf8) } + more
    return arguments.reduce(into: Array("*\(arguments.count)\r\n".utf8)) {
      $0 += Array("$\($1.count)\r\n".utf8) + $1 + [13, 10]
    }
  }

  private struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  private static let running = Mutex<LoopbackServer?>(nil)

  private static func operation(_ name: String, lines: Int, _ request: @escaping @Sendable (_ i: Int) -> [UInt8])
    -> Operation
  {
    var operation = Operation("redis-server over loopback: " + name) { tasks in
      guard let server = LoopbackServer() else { throw Failure(description: "redis-server does not start") }
      running.withLock { $0 = server }
      let clients = (0..<tasks).compactMap { _ in LoopbackClient(port: server.port) }
      guard clients.count == tasks, let first = clients.first else {
        throw Failure(description: "redis-server does not answer")
      }
      for set in sets { guard first.exchange(set, lines: 1) else { throw Failure(description: "SET failed") } }
      return { task, range in
        for i in range {
          guard clients[task].exchange(request(i), lines: lines) else { throw Failure(description: "no reply") }
        }
      }
    }
    operation.teardown = {
      running.withLock {
        $0?.stop()
        $0 = nil
      }
    }
    return operation
  }
}
