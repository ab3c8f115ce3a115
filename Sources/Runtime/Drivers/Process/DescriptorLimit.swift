package enum DescriptorLimit {
  /// Descriptors for files, listeners and links, in addition to clients.
  private static let spare: Int = 64
  /// A poller and both ends of a pipe.
  private static let perLoop: Int = 3

  /// Raises the soft limit on open files until `clients` fit. Returns how many do.
  @discardableResult
  package static func raise(for clients: Int, loops: Int) -> Int {
    let reserved: Int = spare + perLoop * (loops - 1)
    return max(1, CurrentProcess.raiseDescriptorLimit(to: clients + reserved) - reserved)
  }

  /// For every node. macOS begins with 256. A higher limit could break a program that uses select(2).
  static func raiseToUsualDefault() { _ = CurrentProcess.raiseDescriptorLimit(to: 1024) }
}
