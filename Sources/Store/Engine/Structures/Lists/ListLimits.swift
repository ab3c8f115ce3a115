/// An end of a list.
package enum ListEnd: Sendable {
  case left, right
}

/// How large a chunk of a list may become, by `list-max-listpack-size`.
struct ListLimits {
  /// The size of a chunk's listpack; a longer element has its own chunk.
  let bytesMax: Int
  let countMax: Int

  /// - Parameter size: elements of a chunk if positive (0 counts as 1; also bounded by 8 KB), else -1 … -5 for 4 … 64
  ///   KB.
  @inline(__always)
  init(size: Int) {
    if size >= 0 {
      bytesMax = 8192
      countMax = max(1, size)
    } else {
      bytesMax = 4096 &<< (min(5, 0 &- size) &- 1)
      countMax = .max
    }
  }

  /// A list up to this size is a single `ListpackBlock`. A push at its head moves the content, which costs nothing at
  /// this size.
  static let flatBytesMax = 1024

  /// Redis's test whether a list of this size counts as small (new elements by the length of their text).
  @inline(__always) func isSmall(bytes: Int, count: Int) -> Bool { bytes <= bytesMax && count <= countMax }
}
