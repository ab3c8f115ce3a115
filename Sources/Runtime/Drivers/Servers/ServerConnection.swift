package import TernEngine

/// A `ServerLink` without a greeting, for the samples, which have no reactor. From any thread. The connection closes
/// with this object.
package final class ServerConnection: Sendable {
  private static let reactor: Reactor = Reactor()
  private let link: ServerLink

  /// Connects at the first request. The closures are called on another thread.
  package init(
    _ address: ServerAddress, onPush: @escaping @Sendable ([RESPValue]) -> Void,
    onEnd: @escaping @Sendable (String) -> Void
  ) {
    var access = ServerAccess(name: "")
    access.connectMilliseconds = .max
    link = ServerLink(Self.reactor, address, access, greetings: [])
    (link.onPush, link.onEnd) = (onPush, onEnd)
  }

  deinit { close() }

  /// Reaching the limit closes the connection.
  ///
  /// - Parameter completion: `isLate` says that a failure is due to the limit
  package func send(
    _ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>, _ isLate: Bool) -> Void
  ) {
    let request = LinkRequest(bytes, replies: count) { [link] result in
      guard case .failure(let failure) = result, !link.isOver else { return completion(result, false) }
      link.close(failure.reason)
      completion(result, true)
    }
    Self.reactor.execute { [link] in
      link.send(request, withinMilliseconds: limit, else: "\(link.address) did not answer in time")
    }
  }

  package func close() { Self.reactor.execute { [link] in link.close("the connection to \(link.address) was closed") } }
}
