internal import CTern

/// All memory that a script can reach: one range of reserved address space, in which everything is named by a 32-bit
/// offset.
///
/// ```
/// base                                                                   base + 4 GB
///  | nothing | frames | registers | heap: libraries, scripts | this run's … |  guard  |
///                                                    watermark ▴         top ▴
/// ```
///
/// `base + UInt32` cannot leave the range, whatever the offset is. So a fault of the interpreter, such as a handle that
/// outlived its object, can spoil a script's data but not the memory of the process around it. No address is ever
/// stored inside, and lengths that lie inside are cut short where they would leave the range (`bytes`, `copy`,
/// `clear`).
///
/// Memory safety rests on this file and on Verifier.swift. Outside the range, the interpreter has three small arrays
/// without checks of their own: `scratch` and `captures`, which have a fixed size, and the slots of `InternedStrings`.
/// Their indices never come from the heap.
///
/// A process that may not reserve 4 GB (`ulimit -v`) gets a smaller range. Scripts run the same way there, but a faulty
/// offset could leave it.
struct Cage {
  let base: UnsafeMutableRawPointer

  static let fullSize = 1 << 32
  /// The frames and registers alone need 5 MB.
  static let leastSize = 32 << 20
  /// The space after the last offset. It covers what a register's number (8 bits) or a constant's (16 bits) can add to
  /// an offset.
  static let guardBytes = 4 << 20

  /// Reserves at most `sizeMax`, and an eighth of what `ulimit -v` allows, since the data need the rest; nil if the
  /// system grants less than a script needs.
  static func reserve(sizeMax: Int = fullSize) -> (cage: Cage, size: Int)? {
    var size = min(sizeMax, fullSize, max(leastSize, Int(clamping: tern_space_limit() / 8) & ~0xFFFF))
    while size >= leastSize {
      if let base = tern_space_reserve(size + guardBytes) { return (Cage(base: base), size) }
      size = size / 2 & ~0xFFFF
    }
    return nil
  }

  func release(_ size: Int) { tern_pages_unmap(base, size + Cage.guardBytes) }

  /// The only way from a number to memory.
  @inline(__always)
  func at<T: BitwiseCopyable>(_ offset: UInt32, as type: T.Type = T.self) -> UnsafeMutablePointer<T> {
    (base + Int(offset)).assumingMemoryBound(to: T.self)
  }

  @inline(__always)
  func offset<T>(of pointer: UnsafeMutablePointer<T>) -> UInt32 {
    UInt32(truncatingIfNeeded: UnsafeMutableRawPointer(pointer) - base)
  }

  @inline(__always)
  func load<T: BitwiseCopyable>(_ offset: UInt32, as type: T.Type = T.self) -> T { at(offset, as: T.self).pointee }
  @inline(__always)
  func store<T: BitwiseCopyable>(_ value: T, _ offset: UInt32) { at(offset, as: T.self).pointee = value }

  /// `count` bytes from `offset` on. A count that would leave the range is cut short: lengths are data, and can be
  /// wrong.
  @inline(__always)
  func bytes(_ offset: UInt32, _ count: UInt32) -> UnsafeMutableRawBufferPointer {
    UnsafeMutableRawBufferPointer(start: base + Int(offset), count: Int(min(count, UInt32.max - offset)))
  }

  /// How many of `count` values fit into the range, from `array` on.
  private func fitting(_ count: UInt32, _ array: UInt32) -> Int {
    min(Int(count), (Cage.fullSize - Int(array)) / MemoryLayout<Value>.stride)
  }

  /// Copies values from one array to another; they may overlap.
  func copy(_ from: UInt32, _ to: UInt32, _ count: UInt32) {
    at(to, as: Value.self).update(from: at(from), count: min(fitting(count, from), fitting(count, to)))
  }

  /// Makes values nil.
  func clear(_ array: UInt32, _ count: UInt32) {
    at(array, as: Value.self).update(repeating: .none, count: fitting(count, array))
  }

  /// Makes `count` bytes from `offset` on usable.
  func commit(_ offset: UInt32, _ count: Int) -> Bool { tern_space_commit(base + Int(offset), count) == 0 }
  /// Gives their memory back to the system.
  func forget(_ offset: UInt32, _ count: Int) { tern_pages_discard(base + Int(offset), count) }
}
