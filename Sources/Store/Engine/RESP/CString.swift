extension Collection<UInt8> {
  /// Calls `body` with a copy of the bytes that is followed by a zero byte. A short copy is on the stack.
  func withCString<Result>(_ body: (UnsafePointer<CChar>?) -> Result) -> Result {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: count + 1) { text in
      for (i, byte) in enumerated() { text[i] = CChar(truncatingIfNeeded: byte) }
      text[count] = 0
      return body(text.baseAddress)
    }
  }
}
