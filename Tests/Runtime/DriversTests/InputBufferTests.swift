import Testing

@testable import TernDrivers

/// A connection's input: the bytes stay in order, and the buffer has about the necessary size.
struct InputBufferTests {
  private func append(_ bytes: some Sequence<UInt8>, to buffer: inout InputBuffer) {
    let fits = Array(bytes).withUnsafeBytes { buffer.append($0) }
    #expect(fits)
  }

  @Test func `bytes leave in the order in which they came, however they are cut`() {
    var buffer = InputBuffer()
    var next: UInt8 = 0
    var expected: UInt8 = 0
    for step in 1...400 {
      append((0..<step * 7).map { next &+ UInt8(truncatingIfNeeded: $0) }, to: &buffer)
      next &+= UInt8(truncatingIfNeeded: step * 7)
      let taken = min(buffer.count, step * 5)
      let isInOrder = buffer.bytes.prefix(taken).enumerated().allSatisfy {
        $1 == expected &+ UInt8(truncatingIfNeeded: $0)
      }
      #expect(isInOrder)
      buffer.consume(taken)
      expected &+= UInt8(truncatingIfNeeded: taken)
    }
    let (count, capacity) = (buffer.count, buffer.capacity)
    #expect(count == 400 * 401)
    #expect(capacity < 4 * count, "what has left takes no room for long")
  }

  @Test func `an announced argument gets a buffer of its length, and a very long one at most twice the received bytes`()
  {
    var short = InputBuffer()
    append(repeatElement(1, count: 100), to: &short)
    _ = short.append(atMost: 100_000, announced: 1_000_000) { _ in 1000 }
    let room = short.capacity
    #expect(room == 1_000_000)
    var whole = InputBuffer()
    append(repeatElement(1, count: 16_384), to: &whole)
    _ = whole.append(atMost: 983_616, announced: 1_000_000) { _ in 983_616 }
    let wholeRoom = whole.capacity
    #expect(wholeRoom == 1_000_000)
    var long = InputBuffer()
    _ = long.append(atMost: 1_000_000, announced: 500_000_000) { _ in 0 }
    let first = long.capacity
    #expect(first == 4 << 20)
    while long.count < 9_000_000 { _ = long.append(atMost: 1_000_000, announced: 500_000_000) { _ in 1_000_000 } }
    let (count, capacity) = (long.count, long.capacity)
    #expect(capacity <= 2 * count + 2_000_000)
  }

  @Test func `room that is not used is given back, a part soon and all of it after two seconds`() {
    var buffer = InputBuffer()
    append(repeatElement(1, count: 400_000), to: &buffer)
    buffer.consume(400_000)
    buffer.age()
    var capacity = buffer.capacity
    #expect(capacity >= 400_000, "it was needed a moment ago")
    append([1, 2, 3], to: &buffer)
    buffer.consume(3)
    buffer.age()
    capacity = buffer.capacity
    #expect(capacity == InputBuffer.capacityMin)
    for _ in 0..<8 { buffer.age() }
    capacity = buffer.capacity
    #expect(capacity == 0)
    // The part of a request that has come stays, without the room for the rest.
    append([1, 2, 3], to: &buffer)
    for _ in 0..<8 { buffer.age() }
    capacity = buffer.capacity
    #expect(capacity == 3)
    append([4], to: &buffer)
    let bytes = Array(buffer.bytes)
    #expect(bytes == [1, 2, 3, 4])
  }
}

/// Whether a pipeline waits for its client to read.
struct ReadingPaceTests {
  private let much = ReadingPace.unsentBytesMax

  @Test func `a client that reads holds its own pipeline up, and one that reads nothing does not`() {
    var pace = ReadingPace()
    pace.kept(much - 1)
    #expect(!pace.isWaiting)
    pace.kept(much)
    #expect(pace.isWaiting)
    for left in stride(from: much - 1, to: much / 2, by: -(much / 20)) {
      pace.sent(leaving: left)
      pace.look(left)
      #expect(pace.isWaiting, "it reads slowly")
    }
    pace.look(much / 2 + 1)
    for _ in 0..<ReadingPace.looksMax { pace.look(much / 2 + 1) }
    #expect(!pace.isWaiting, "it has stopped reading")
    pace.kept(100 * much)
    #expect(!pace.isWaiting, "it is not waited for again before it has caught up")
    pace.sent(leaving: much)
    pace.kept(much)
    #expect(!pace.isWaiting)
    pace.sent(leaving: much / 2)
    pace.kept(much)
    #expect(pace.isWaiting)
  }
}
