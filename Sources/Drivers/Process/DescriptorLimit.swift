#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

package enum DescriptorLimit {
  /// Descriptors for files, listeners and links, in addition to clients.
  private static let spare: Int = 64
  /// A poller and both ends of a pipe.
  private static let perLoop: Int = 3

  /// Raises the soft limit on open files until `clients` fit. Returns how many do.
  @discardableResult
  package static func raise(for clients: Int, loops: Int) -> Int {
    let reserved: Int = spare + perLoop * (loops - 1)
    var limit = rlimit()
    #if canImport(Glibc)
      let resource = RLIMIT_NOFILE
      guard getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0 else { return clients }
    #else
      let resource = RLIMIT_NOFILE
      guard getrlimit(resource, &limit) == 0 else { return clients }
    #endif
    let wanted = rlim_t(clamping: clients + reserved)
    if limit.rlim_cur < wanted {
      limit.rlim_cur = min(wanted, limit.rlim_max)
      #if canImport(Glibc)
        _ = setrlimit(__rlimit_resource_t(resource.rawValue), &limit)
      #else
        _ = setrlimit(resource, &limit)
      #endif
    }
    return max(1, min(clients, Int(clamping: limit.rlim_cur) - reserved))
  }
}
