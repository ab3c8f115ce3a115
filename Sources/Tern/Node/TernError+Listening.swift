internal import TernDrivers

extension TernError {
  /// The error of a node that cannot open its port or socket, or cannot load its certificates.
  init(listening error: ListenError) {
    switch error.subject {
    case .certificates:
      self.init(.configuration, error.description)
    case .port where error.code == Errno.addressInUse:
      let remedy: String = "Stop the program that uses this port, or choose another with `port` or TERN_PORT"
      self.init(.addressUnavailable, "\(error.description). \(remedy)")
    case .port, .unixSocket:
      self.init(.addressUnavailable, error.description)
    }
  }
}
