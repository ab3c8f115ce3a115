internal import CTern

/// Free blocks. AddressSanitizer knows only malloc, so with `TERN_POISON_HEAP` the heap tells it which bytes are not in
/// use. In any other build these calls are empty. Tests/Scripts/sanitizers.sh sets the option.
///
/// The sanitizer tracks groups of 8 bytes, and blocks are aligned to 4. So it may miss an access to the first or last 4
/// bytes of a free block. It also misses one that comes after the block was allocated again.
extension Block {
  /// The link of a block on a free list. It follows the birth, which a renewal overwrites.
  @inline(__always)
  var nextFree: Block? {
    get {
      #if TERN_POISON_HEAP
        tern_link_load(self + 4)
      #else
        loadUnaligned(fromByteOffset: 4, as: Block?.self)
      #endif
    }
    nonmutating set {
      #if TERN_POISON_HEAP
        tern_link_store(self + 4, newValue)
      #else
        storeBytes(of: newValue, toByteOffset: 4, as: Block?.self)
      #endif
    }
  }

  /// From now on, any access to these bytes is reported, except through `nextFree`.
  @inline(__always)
  func poison(_ size: Int) {
    #if TERN_POISON_HEAP
      tern_poison(self, size)
    #endif
  }

  @inline(__always)
  func unpoison(_ size: Int) {
    #if TERN_POISON_HEAP
      tern_unpoison(self, size)
    #endif
  }
}
