/// A descriptor that a reactor monitors, and that stays open until it is closed here. Used on the reactor's thread.
class EventSource: @unchecked Sendable {
  final let reactor: Reactor
  /// -1 after it was closed.
  @exclusivity(unchecked) final private(set) var descriptor: Int32
  @exclusivity(unchecked) final private(set) var interest: Readiness = []
  /// See `Reactor.serveAgain`.
  final var isServedAgain = false

  /// Takes ownership of the descriptor. The reactor monitors it after `begin`.
  init(_ reactor: Reactor, _ descriptor: Int32) {
    self.reactor = reactor
    self.descriptor = descriptor
  }

  /// `begin` was never called.
  deinit { if descriptor >= 0 { Descriptor.close(descriptor) } }

  final var isOpen: Bool { descriptor >= 0 }

  final func begin(for readiness: Readiness) {
    reactor.add(self)
    monitor(for: readiness)
  }

  /// Changes the events to monitor. With none, even a closed connection is not noticed.
  final func monitor(for readiness: Readiness) {
    guard readiness != interest, isOpen else { return }
    let code = reactor.monitor(self, for: readiness, insteadOf: interest)
    let beginsToRead = readiness.contains(.reading) && !interest.contains(.reading)
    interest = readiness
    if beginsToRead, holdsInput { reactor.serveAgain(self) }
    // No events would arrive.
    if code != 0 { reactor.execute { self.monitoringFailed(SystemError(code)) } }
  }

  /// Closes the descriptor. There are no further events.
  final func closeDescriptor() {
    guard isOpen else { return }
    monitor(for: [])
    let closed = descriptor
    descriptor = -1
    reactor.remove(closed)
  }

  /// Passes the open descriptor on. This source gets no further events.
  final func handOver() -> Int32? {
    guard isOpen else { return nil }
    monitor(for: [])
    let given = descriptor
    descriptor = -1
    reactor.forget(given)
    return given
  }

  // MARK: for subclasses

  /// The descriptor is ready, perhaps for more events than are monitored: errors and closed connections are always
  /// reported.
  func isReady(_ readiness: Readiness) {}
  /// Whether input has been read from the descriptor, but not yet received.
  var holdsInput: Bool { false }
  /// The system refuses to monitor the descriptor.
  func monitoringFailed(_ error: SystemError) { closeDescriptor() }
  /// The reactor has stopped.
  func reactorEnded() { closeDescriptor() }
}
