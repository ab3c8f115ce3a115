/// A request that arrives in pieces. Remembers the arguments found so far, so that nothing is parsed twice. Pass the
/// same unconsumed bytes each time, with more after them.
struct PartialRequest {
  enum Outcome {
    /// The request is complete, and took this many bytes; its parts are in `arguments`.
    case complete(Int)
    /// Try again when this many bytes are there.
    case needs(Int)
    case failed(String)
    /// This many bytes of a refused request can be dropped. The error comes with the last of them.
    case skipped(Int, CommandError?)
  }

  private(set) var arguments: [(offset: Int, count: Int)] = []
  /// The size of the complete arguments.
  private(set) var argumentBytes = 0
  /// From here on the bytes belong to no whole argument.
  private(set) var parsedBytes = 0
  var memoryBytes: Int { arguments.capacity * MemoryLayout<(offset: Int, count: Int)>.stride }
  private var expected: Int?
  private var position = 0
  /// The rest of the request is read without being kept, so that the connection stays usable.
  private(set) var refusal: CommandError?
  private var bytesToSkip: Int = 0

  private enum Line {
    case value(Int)
    case partial
    case failed
    case tooLong
  }

  private func line(_ input: UnsafeRawBufferPointer, from start: Int) -> (line: Line, next: Int) {
    var i = start
    while i < input.count {
      if input[i] == 13 {
        guard i + 1 < input.count else { return (.partial, start) }
        guard let base = input.baseAddress, let value = Decimal.parse(base + start, i - start) else {
          return (.failed, i + 2)
        }
        return (.value(Int(value)), i + 2)
      }
      i += 1
    }
    return (input.count - start > RequestParser.inlineBytesMax ? .tooLong : .partial, start)
  }

  /// - Parameter room: applies to a request that has not arrived whole
  mutating func resume(
    _ input: UnsafeRawBufferPointer, limits: RequestParser.Limits, bulkBytesMax: Int, room: WriteLimit = WriteLimit()
  )
    -> Outcome
  {
    if bytesToSkip > 0 { return skip(input, from: 0) }
    if expected == nil {
      let (line, next) = line(input, from: 1)
      switch line {
      case .partial: return .needs(input.count + 1)
      case .tooLong: return .failed("too big mbulk count string")
      case .failed: return .failed("invalid multibulk length")
      case .value(let count):
        if count > Int(Int32.max) { return .failed("invalid multibulk length") }
        if count > limits.arguments { return .failed("unauthenticated multibulk length") }
        expected = max(0, count)
        position = next
        parsedBytes = next
      }
    }
    while arguments.count < expected ?? 0 {
      guard position < input.count else { return .needs(input.count + 1) }
      guard input[position] == UInt8(ascii: "$") else {
        // Shows the byte itself, as Redis does, or escapes it if it is not a printable character.
        let byte = input[position]
        return .failed("expected '$', got '\(byte < 0x80 ? String(Unicode.Scalar(byte)) : printable([byte]))'")
      }
      let (line, next) = line(input, from: position + 1)
      switch line {
      case .partial: return .needs(input.count + 1)
      case .tooLong: return .failed("too big bulk count string")
      case .failed: return .failed("invalid bulk length")
      case .value(let count):
        guard count >= 0, count <= min(bulkBytesMax, Int.max / 4) else { return .failed("invalid bulk length") }
        if count > limits.bulkBytes { return .failed("unauthenticated bulk length") }
        if refusal == nil, input.count - next < count { refusal = room.refusal(of: next + count) }
        if refusal != nil {
          expected = (expected ?? 0) - arguments.count - 1
          bytesToSkip = count + 2
          return skip(input, from: next)
        }
        parsedBytes = next
        // The header is kept for the next time: with a bulk of half a gigabyte it is read again at most once.
        guard input.count - next >= count + 2 else { return .needs(next + count + 2) }
        arguments.append((next, count))
        argumentBytes += count
        position = next + count + 2
        parsedBytes = position
      }
    }
    return .complete(position)
  }

  private mutating func skip(_ input: UnsafeRawBufferPointer, from start: Int) -> Outcome {
    let count: Int = min(bytesToSkip, input.count - start)
    bytesToSkip -= count
    arguments = []
    argumentBytes = 0
    parsedBytes = 0
    position = 0
    return .skipped(start + count, bytesToSkip == 0 && expected == 0 ? refusal : nil)
  }
}
