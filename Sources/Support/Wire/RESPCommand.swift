/// Builds commands as a client sends them: an array of bulk strings.
package enum RESPCommand {
  package static func encode(_ arguments: [[UInt8]]) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(arguments.reduce(16) { $0 + $1.count + 16 })
    encode(arguments, into: &bytes)
    return bytes
  }

  package static func encode(_ arguments: [[UInt8]], into bytes: inout [UInt8]) {
    header("*", arguments.count, into: &bytes)
    for argument in arguments { argument.withUnsafeBytes { bulk($0, into: &bytes) } }
  }

  package static func encode(_ arguments: String...) -> [UInt8] { encode(words: arguments) }

  package static func encode(words: [String]) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(words.reduce(16) { $0 + $1.utf8.count + 16 })
    header("*", words.count, into: &bytes)
    for var word in words { word.withUTF8 { bulk(UnsafeRawBufferPointer($0), into: &bytes) } }
    return bytes
  }

  package static func bulk(_ argument: UnsafeRawBufferPointer, into bytes: inout [UInt8]) {
    header("$", argument.count, into: &bytes)
    bytes.append(contentsOf: argument)
    bytes.append(13)
    bytes.append(10)
  }

  package static func header(_ kind: Unicode.Scalar, _ count: Int, into bytes: inout [UInt8]) {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { line in
      guard let start: UnsafeMutablePointer<UInt8> = line.baseAddress else { return }
      let end: Int = 1 + Decimal.write(Int64(count), to: start + 1)
      (line[0], line[end], line[end + 1]) = (UInt8(ascii: kind), 13, 10)
      bytes.append(contentsOf: UnsafeBufferPointer(start: start, count: end + 2))
    }
  }
}
