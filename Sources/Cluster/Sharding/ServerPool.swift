package import TernEngine

/// Why a server or a cluster cannot be used.
package struct ServerFailure: Error, Hashable, Sendable, CustomStringConvertible {
  package let description: String
  /// A server has answered, and refuses: another attempt would not help.
  package var isFinal: Bool

  package init(description: String, isFinal: Bool = false) {
    self.description = description
    self.isFinal = isFinal
  }
}

/// The connections to the servers of a cluster, or to a single server, and what is known of its slots. On the network's
/// thread.
package final class ServerPool: @unchecked Sendable {
  private struct LinkKey: Hashable {
    let address: ServerAddress
    let readsReplica: Bool
    var order: (String, Int, Int) { (address.host, address.port, readsReplica ? 1 : 0) }
  }

  package let network: any ServerNetwork
  private let seeds: [ServerAddress]
  package private(set) var map: SlotMap?
  private var links: [LinkKey: any ServerChannel] = [:]
  private var waiting: [@Sendable (Result<SlotMap, ServerFailure>) -> Void] = []
  /// The position of the server that is asked first for the slot map. It rotates, so that one node with outdated
  /// knowledge does not decide alone.
  private var firstToAsk = 0
  private var isClosed = false
  private static let questionMilliseconds: Int64 = 2000
  private static let checkMilliseconds: Int64 = 100

  package init(_ network: any ServerNetwork, _ seeds: [ServerAddress]) {
    self.network = network
    self.seeds = seeds
    checkTime()
  }

  package func link(to address: ServerAddress, readsReplica: Bool = false) -> any ServerChannel {
    let key = LinkKey(address: address, readsReplica: readsReplica)
    if let link = links[key], !link.isOver { return link }
    let link = network.connection(to: address, readsReplica: readsReplica)
    if isClosed { link.close("the client is closed") } else { links[key] = link }
    return link
  }

  private var orderedLinks: [any ServerChannel] { links.sorted { $0.key.order < $1.key.order }.map(\.value) }

  private func checkTime() {
    network.schedule(inMilliseconds: Self.checkMilliseconds) { [weak self] in
      guard let self, !isClosed else { return }
      let now = network.monotonicNanoseconds
      for link in orderedLinks { link.checkTime(now) }
      links = links.filter { !$0.value.isOver }
      checkTime()
    }
  }

  package func close(_ reason: String) {
    isClosed = true
    let open = orderedLinks
    links = [:]
    for link in open { link.close(reason) }
  }

  // MARK: slots

  package func note(_ slot: Int, movedTo address: ServerAddress) { map?.move(slot, to: address) }

  /// Asks which server has which slots. Questions at the same time share one answer.
  package func refresh(_ completion: @escaping @Sendable (Result<SlotMap, ServerFailure>) -> Void) {
    waiting.append(completion)
    guard waiting.count == 1 else { return }
    var known: [ServerAddress] = []
    for address in (map?.shards.flatMap { [$0.primary] + $0.replicas } ?? []) + seeds where !known.contains(address) {
      known.append(address)
    }
    guard !known.isEmpty else {
      return finish(.failure(ServerFailure(description: "no addresses to connect to", isFinal: true)))
    }
    firstToAsk = (firstToAsk + 1) % known.count
    ask(Array(known[firstToAsk...] + known[..<firstToAsk]), [])
  }

  private func ask(_ addresses: [ServerAddress], _ problems: [String]) {
    guard let address = addresses.first else {
      return finish(.failure(ServerFailure(description: problems.sorted().joined(separator: "; "))))
    }
    let others = Array(addresses.dropFirst())
    let request = RESPCommand.encode("CLUSTER", "SLOTS")
    self.link(to: address).send(request, replies: 1, withinMilliseconds: Self.questionMilliseconds) { [self] in
      switch $0 {
      case .failure(.refused(let line)):
        finish(
          .failure(
            ServerFailure(
              description: "\(address) refuses the connection: \(line)", isFinal: !line.hasPrefix("LOADING"))))
      case .failure(.notSent(let reason)), .failure(.lost(let reason)): ask(others, problems + [reason])
      case .success(let replies): take(replies.first ?? .null, address, others, problems)
      }
    }
  }

  private func take(_ reply: RESPValue, _ address: ServerAddress, _ others: [ServerAddress], _ problems: [String]) {
    if case .error = reply, let line = reply.text {
      if line.contains("cluster support disabled") { return finish(.success(.single(address))) }
      guard Redirection(error: line, from: address) == nil, !line.hasPrefix("NOAUTH") else {
        return ask(others, problems + ["\(address): \(line)"])
      }
      return askForMode(address, after: line, others, problems)
    }
    do throws(Malformed) {
      let found = try SlotMap(reply, from: address)
      // A node that was reset or has just joined knows no slots.
      if found.shards.isEmpty, !others.isEmpty { return ask(others, problems + ["\(address) knows no slots"]) }
      finish(.success(found))
    } catch {
      ask(others, problems + ["\(address): \(error)"])
    }
  }

  /// Managed services forbid or remove CLUSTER. That only matters if the server is part of a cluster.
  private func askForMode(
    _ address: ServerAddress, after refusal: String, _ others: [ServerAddress], _ problems: [String]
  ) {
    self.link(to: address).send(
      RESPCommand.encode("INFO", "cluster"), replies: 1, withinMilliseconds: Self.questionMilliseconds
    ) {
      [self] in
      guard case .success(let replies) = $0, let reply = replies.first else {
        return ask(others, problems + ["\(address): \(refusal)"])
      }
      let isSingle: Bool =
        reply.isError ? refusal.hasPrefix("ERR unknown command") : reply.text?.contains("cluster_enabled:1") == false
      if isSingle { return finish(.success(.single(address))) }
      finish(
        .failure(
          ServerFailure(
            description: "\(address) forbids CLUSTER SLOTS, which a cluster needs: \(refusal)", isFinal: true)))
    }
  }

  private func finish(_ outcome: Result<SlotMap, ServerFailure>) {
    if case .success(let found) = outcome { map = found }
    let tell = waiting
    waiting = []
    for completion in tell { completion(outcome) }
  }
}
