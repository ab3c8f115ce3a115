extension [UInt8] {
  /// For a buffer that counts its used bytes itself, since `append` takes several times as long as copying a short
  /// string. Only the first `used` bytes have defined values afterwards.
  @inline(never)
  package mutating func grow(keeping used: Int, roomFor bytes: Int) {
    let size: Int = Swift.max(used + bytes, 2 * count, 480)
    self = withUnsafeBytes { old in
      Array(unsafeUninitializedCapacity: size) { new, initialized in
        UnsafeMutableRawBufferPointer(new).copyMemory(from: UnsafeRawBufferPointer(rebasing: old[..<used]))
        initialized = size
      }
    }
  }
}
