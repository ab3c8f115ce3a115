/// The parts that SHA-1 and SHA-256 share (FIPS 180-4).
///
/// All three use pointers and `while`, since every test that compares datasets runs them without optimization.
enum SecureHash {
  typealias Words = UnsafeMutablePointer<UInt32>

  /// - Parameter compress: updates the state by a block. The schedule begins with the block's 16 words, and has room
  ///   for 80.
  @inline(__always)
  static func digest(
    _ bytes: some Sequence<UInt8>, initial: [UInt32], _ compress: (_ state: Words, _ schedule: Words) -> Void
  ) -> [UInt8] {
    func digest(_ message: UnsafeRawBufferPointer) -> [UInt8] {
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 88) { words in
        guard let schedule: Words = words.baseAddress else { return [] }
        let state: Words = schedule + 80
        state.initialize(from: initial, count: initial.count)
        var start: Int = 0
        while start <= message.count &+ 8 {
          load(message, from: start, into: schedule)
          compress(state, schedule)
          start &+= 64
        }
        for i in initial.indices { state[i] = state[i].bigEndian }
        return Array(UnsafeRawBufferPointer(start: state, count: 4 * initial.count))
      }
    }
    if let bytes = bytes as? UnsafeRawBufferPointer { return digest(bytes) }
    return Array(bytes).withUnsafeBytes(digest)
  }

  /// Reads a block of the padded message (§5.1.1): a one bit follows the message, and its length in bits ends the last
  /// block.
  private static func load(_ message: UnsafeRawBufferPointer, from start: Int, into words: Words) {
    let block = UnsafeMutableRawBufferPointer(start: words, count: 64)
    let left: Int = message.count - start
    if left < 64 { block.initializeMemory(as: UInt8.self, repeating: 0) }
    if left > 0 { block.copyMemory(from: UnsafeRawBufferPointer(rebasing: message[start..<start + min(left, 64)])) }
    if left >= 0, left < 64 { block[left] = 0x80 }
    if left < 56 { block.storeBytes(of: (UInt64(message.count) &* 8).bigEndian, toByteOffset: 56, as: UInt64.self) }
    var i: Int = 0
    while i < 16 {
      words[i] = UInt32(bigEndian: words[i])
      i &+= 1
    }
  }
}

@inline(__always)
func rotateLeft(_ word: UInt32, _ count: UInt32) -> UInt32 { word &<< count | word &>> (32 &- count) }

func bigEndian(_ word: UInt32) -> [UInt8] { withUnsafeBytes(of: word.bigEndian) { Array($0) } }
