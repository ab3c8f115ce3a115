import TernEngine

/// Requests and replies of RESP.
enum ParserBenchmarks {
  static let all = [requests("SET", arguments: 3), requests("MSET", arguments: 21), replies]

  private static func requests(_ name: String, arguments: Int) -> MicroBenchmark {
    MicroBenchmark("parser: request of \(arguments) arguments") {
      let argument = [UInt8](repeating: UInt8(ascii: "x"), count: 32)
      let request = RESPCommand.encode([Array(name.utf8)] + Array(repeating: argument, count: arguments - 1))
      let input = (0..<1000).flatMap { _ in request }
      return MicroRun {
        input.withUnsafeBytes { bytes in
          withUnsafeTemporaryAllocation(of: ArgumentView.self, capacity: 64) { views in
            guard let base = bytes.baseAddress, let first = views.baseAddress else { return 0 }
            var position = 0
            var sum = 0
            while position < bytes.count {
              let (next, count) = RequestParser.parse(
                base, position, bytes.count, into: first, capacity: 64, limits: .authenticated(bulkBytes: 512 << 20))
              guard next > position else { return 0 }
              sum &+= first[count &- 1].count
              position = next
            }
            return sum
          }
        }
      }
    }
  }

  private static let replies = MicroBenchmark("parser: reply of 32 bytes") {
    let reply = Array("$32\r\n\(String(repeating: "x", count: 32))\r\n".utf8)
    let input = (0..<1000).flatMap { _ in reply }
    return MicroRun {
      Keyspace.figure {
        var parser = RESPReplyParser()
        parser.append(input)
        var sum = 0
        while let value = try parser.next() { sum &+= value.bytes?.count ?? 0 }
        return sum
      }
    }
  }
}
