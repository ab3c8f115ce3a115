internal import TernEngine
internal import TernNode
internal import TernSharding

/// After a switch.
extension Mirror {
  /// Marks the target as the place where the clients of this history are, so that no mirror overwrites their data, not even that of a node
  /// which has lost its own.
  func markSwitched(_ completion: @escaping @Sendable (_ isMarked: Bool) -> Void) {
    guard let line = line(for: HashSlot.of(Self.placeKey)) else { return completion(false) }
    let mark = host.withCore { $0.switchMark }
    line.ask([Array("SET".utf8), Self.placeKey, Array(mark.utf8)], in: 0) { completion($0?.text == "OK") }
  }

  /// - Parameters:
  ///   - limit: for all of it. If it takes longer, clients stay there.
  ///   - hold: for this long afterwards, clients that still write to the target wait.
  ///   - completion: takes for how many milliseconds writes were paused
  func returnHere(
    withinMilliseconds limit: Int64, holdingMilliseconds hold: Int64,
    _ completion: @escaping @Sendable (Result<Int64, ServerFailure>) -> Void
  ) {
    reactor.execute { [self] in
      guard let returnPath else {
        return completion(.failure(ServerFailure(description: "clients are served here; nothing has to return")))
      }
      if let obstacle = returnObstacle { return completion(.failure(ServerFailure(description: obstacle))) }
      guard returnPath.attempt == nil else { return completion(.failure(ServerFailure(description: "a return is under way"))) }
      returnPath.attempt = ReturnAttempt(
        deadline: now + min(limit, Self.millisecondsMax) * 1_000_000, holdMilliseconds: min(hold, Self.millisecondsMax), completion)
      returnPath.advance()
    }
  }

  func hasReturned(pauseMilliseconds: Int64, holdMilliseconds: Int64) {
    host.log(.notice, "Clients are served here again. Writes to \(status.target) were paused for \(pauseMilliseconds) ms.")
    closeReturnPath()
    status.phase = .connecting
    status.pauseMilliseconds = pauseMilliseconds
    status.problem = holdMilliseconds == 0 ? nil : "writes to the target are paused for clients that have not returned yet"
    nextAttempt = now + holdMilliseconds * 1_000_000
    publish()
  }

  func closeReturnPath() {
    guard let returnPath else { return }
    self.returnPath = nil
    returnPath.close()
    status.canReturn = false
  }
}
