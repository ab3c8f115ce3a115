internal import TernEngine

/// Sends a few commands to another Tern on a separate connection, and returns all replies together, or none.
enum PeerQuestion {
  /// Call this on `loop`. `completion` is called there once, after this method has returned.
  ///
  /// - Parameter logins: the words after AUTH; the last one that succeeds counts
  static func ask(
    _ commands: [[String]], logins: [[[UInt8]]], host: String, port: Int, source: String?, identity: TLSClient?,
    withinMilliseconds limit: Int64, on loop: Reactor, _ completion: @escaping ([RESPValue]?) -> Void
  ) {
    let requests: [[[UInt8]]] = logins.map { [Array("AUTH".utf8)] + $0 } + commands.map { $0.map { Array($0.utf8) } }
    var access = ServerAccess(name: "", identity: identity)
    access.source = source
    access.connectMilliseconds = limit
    access.probe = logins.isEmpty ? nil : .tern
    var limits = RESPReplyParser.Limits()
    (limits.bulkBytesMax, limits.elementsMax) = (1 << 20, 4096)
    let link = ServerLink(loop, ServerAddress(host: host, port: port), access, greetings: [], limits: limits)
    nonisolated(unsafe) let completion: ([RESPValue]?) -> Void = completion
    let request = LinkRequest(requests.flatMap { RESPCommand.encode($0) }, replies: requests.count) {
      link.close("the question is over")
      completion(try? Array($0.get().suffix(commands.count)))
    }
    loop.execute { link.send(request, withinMilliseconds: limit, else: "there is no answer") }
  }
}
