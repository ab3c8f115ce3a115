internal import CTern

/// Unique strings: names and constants of compiled scripts. An open-addressed table of their handles, outside the heap.
struct InternedStrings {
  private var slots: UnsafeMutablePointer<Value>
  private var mask: UInt32 = 1023
  private var count: UInt32 = 0

  init() {
    slots = .allocate(capacity: 1024)
    slots.initialize(repeating: .none, count: 1024)
  }

  func destroy() { slots.deallocate() }

  private static func hash(_ string: Value, _ cage: Cage) -> UInt32 {
    let bytes = cage.string(string)
    return TernLua.hash(bytes.baseAddress.unsafelyUnwrapped, bytes.count)
  }

  func find(_ bytes: UnsafeRawBufferPointer, _ cage: Cage) -> Value? {
    let empty: UInt8 = 0
    return withUnsafePointer(to: empty) { empty in
      var i = TernLua.hash(bytes.baseAddress ?? UnsafeRawPointer(empty), bytes.count) & mask
      while !slots[Int(i)].isNil {
        let known = cage.string(slots[Int(i)])
        if known.count == bytes.count, tern_memcmp(known.baseAddress, bytes.baseAddress, bytes.count) == 0 {
          return slots[Int(i)]
        }
        i = (i &+ 1) & mask
      }
      return nil
    }
  }

  /// A string that is not there yet.
  mutating func enter(_ string: Value, _ cage: Cage) {
    if count * 2 > mask { rebuild(mask * 2 + 1, cage) { _ in true } }
    insert(string, cage)
  }

  private mutating func insert(_ string: Value, _ cage: Cage) {
    var i = InternedStrings.hash(string, cage) & mask
    while !slots[Int(i)].isNil { i = (i &+ 1) & mask }
    slots[Int(i)] = string
    count += 1
  }

  private mutating func rebuild(_ newMask: UInt32, _ cage: Cage, keeping isKept: (Value) -> Bool) {
    let old = slots
    let oldCount = Int(mask) + 1
    slots = .allocate(capacity: Int(newMask) + 1)
    slots.initialize(repeating: .none, count: Int(newMask) + 1)
    mask = newMask
    count = 0
    for i in 0..<oldCount where !old[i].isNil && isKept(old[i]) { insert(old[i], cage) }
    old.deallocate()
  }

  /// Drops strings that are about to be freed. Called between the collector's two phases.
  mutating func removeUnmarked(above libraryEnd: UInt32, _ cage: Cage) {
    rebuild(mask, cage) { $0.handle < libraryEnd || cage.load($0.handle, as: Header.self).isMarked }
  }
}
