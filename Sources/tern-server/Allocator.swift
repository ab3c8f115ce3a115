#if canImport(Glibc)
  import Glibc
#endif

/// Settings of the C library's allocator, which belongs to the whole process.
enum Allocator {
  /// Long replies need large buffers for a moment. At first glibc returns free memory to the system as soon as there are 128 KB of it, and
  /// each reply then pays for new pages: that doubles the time of a GET of 64 KB.
  ///
  /// After a large block was freed, glibc keeps up to twice its size (see `M_MMAP_THRESHOLD` in mallopt(3)). Setting the limits with
  /// `mallopt` would stop them from growing for larger values.
  static func keepFreedBuffers() {
    #if canImport(Glibc)
      guard let block = malloc(8 << 20) else { return }
      // Otherwise the compiler removes the unused block.
      explicit_bzero(block, 1)
      free(block)
    #endif
  }
}
