/// A descriptor that a reactor watches, and that stays open until it is closed here. Used on the reactor's thread.
class EventSource: @unchecked Sendable {
  final let reactor: Reactor
  /// -1 after it was closed.
  @exclusivity(unchecked) final private(set) var descriptor: Int32
  @exclusivity(unchecked) final private(set) var interest: Readiness = []
  /// See `Reactor.serveAgain`.
  final var isServedAgain = false

  /// Takes ownership of the descriptor. It is watched after `begin`.
  init(_ reactor: Reactor, _ descriptor: Int32) {
    self.reactor = reactor
    self.descriptor = descriptor
  }

  /// `begin` was never called.
  deinit { if descriptor >= 0 { Descriptor.close(descriptor) } }

  final var isOpen: Bool { descriptor >= 0 }

  final func begin(for readiness: Readiness) {
    reactor.add(self)
    watch(for: readiness)
  }

  /// Changes the events to watch for. With none, even a closed connection is not noticed.
  final func watch(for readiness: Readiness) {
    guard readiness != interest, isOpen else { return }
    let code = reactor.watch(self, for: readiness, insteadOf: interest)
    let beginsToRead = readiness.contains(.reading) && !interest.contains(.reading)
    interest = readiness
    if beginsToRead, holdsInput { reactor.serveAgain(self) }
    // No events would arrive.
    if code != 0 { reactor.execute { self.watchFailed(SystemError(code)) } }
  }

  /// Closes the descriptor. There are no further events.
  final func closeDescriptor() {
    guard isOpen else { return }
    watch(for: [])
    let closed = descriptor
    descriptor = -1
    reactor.remove(closed)
  }

  /// Passes the open descriptor on. This source gets no further events.
  final func handOver() -> Int32? {
    guard isOpen else { return nil }
    watch(for: [])
    let given = descriptor
    descriptor = -1
    reactor.forget(given)
    return given
  }

  // MARK: for subclasses

  /// The descriptor is ready, perhaps for more than it is watched for: errors and closed connections are always
  /// reported.
  func isReady(_ readiness: Readiness) {}
  /// Whether input has been read from the descriptor, but not yet received.
  var holdsInput: Bool { false }
  /// The system refuses to watch the descriptor.
  func watchFailed(_ error: SystemError) { closeDescriptor() }
  /// The reactor has stopped.
  func reactorEnded() { closeDescriptor() }
}
