import CLibPQ
import Foundation
import Synchronization

/// Suspends tasks until their sockets are ready. One thread waits for all sockets, until the process ends.
final class Poller: Sendable {
  static let readable: UInt32 = EPOLLIN.rawValue, writable: UInt32 = EPOLLOUT.rawValue

  private let descriptor: Int32 = epoll_create1(0)
  /// By socket.
  private let waiters: Mutex<[Int32: CheckedContinuation<Void, any Error>]> = Mutex([:])

  init() throws {
    guard descriptor >= 0 else { throw Failure(reason: "cannot create an epoll instance: errno \(errno)") }
    Thread.detachNewThread { self.run() }
  }

  /// Only one task may wait for a socket at a time.
  func wait(for events: UInt32, on socket: Int32) async throws {
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
      waiters.withLock { $0[socket] = continuation }
      var event = epoll_event(events: events | EPOLLONESHOT.rawValue, data: epoll_data_t(fd: socket))
      if epoll_ctl(descriptor, EPOLL_CTL_MOD, socket, &event) == 0
        || epoll_ctl(descriptor, EPOLL_CTL_ADD, socket, &event) == 0
      {
        return
      }
      resume(socket, with: .failure(Failure(reason: "cannot wait for a socket: errno \(errno)")))
    }
  }

  private func run() {
    var events: [epoll_event] = Array(repeating: epoll_event(), count: 64)
    while true {
      let count: Int32 = epoll_wait(descriptor, &events, Int32(events.count), -1)
      for event in events.prefix(max(0, Int(count))) { resume(event.data.fd, with: .success(())) }
    }
  }

  private func resume(_ socket: Int32, with result: Result<Void, any Error>) {
    waiters.withLock { $0.removeValue(forKey: socket) }?.resume(with: result)
  }
}
