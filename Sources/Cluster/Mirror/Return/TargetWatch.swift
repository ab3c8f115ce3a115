internal import TernEngine
internal import TernSharding

/// A connection to one server of the target after a switch, which reports the names of keys that change.
final class TargetWatch: @unchecked Sendable {
  /// A search for all names, as some changes were not reported.
  struct Search {
    /// A reply for an earlier search is ignored.
    let number: Int
    /// Those that are left, the present one last.
    var databases: [Int]
    var searched: Set<Int>
    var cursor = "0"
    var isAsking = false
    /// Hashes of the names that were found.
    var seen: Set<UInt64> = []
    /// The server has reported that everything was removed.
    let followsRemoval: Bool

    init(_ number: Int, _ databases: some Collection<Int>, followsRemoval: Bool) {
      self.number = number
      self.followsRemoval = followsRemoval
      self.databases = databases.sorted(by: >)
      searched = Set(databases)
    }

    static func hash(_ key: MirrorKey) -> UInt64 {
      key.name.withUnsafeBytes { XXH3.hash($0) } ^ UInt64(truncatingIfNeeded: key.database) &* 0x9E37_79B9_7F4A_7C15
    }
  }

  let address: ServerAddress
  let link: any ServerChannel
  private(set) var runID: String?
  /// It reports every change from now on.
  private(set) var isOn = false
  var search: Search?
  /// The keys that it has reported, until they are read.
  var reported: Set<MirrorKey> = []
  /// How many keys it had evicted when it was last asked.
  var evictionCount: Int64?

  /// - Parameters:
  ///   - changed: the name of a changed key; nil: everything was removed
  ///   - ended: called once
  init(
    _ address: ServerAddress, _ network: any ServerNetwork, changed: @escaping @Sendable ([UInt8]?) -> Void,
    ended: @escaping @Sendable (String) -> Void
  ) {
    self.address = address
    link = network.connection(to: address, readsReplica: false)
    link.onPush = { parts in
      guard parts.count > 1, parts[0].text == "invalidate" else { return }
      guard let names = parts[1].elements else { return changed(nil) }
      for name in names.compactMap(\.bytes) { changed(name) }
    }
    link.onEnd = ended
  }

  /// - Parameters:
  ///   - tracks: false for an audit of a server that forbids it
  ///   - completion: takes the server's INFO, or why it does not report changes
  func start(tracks: Bool, _ completion: @escaping @Sendable (Result<InfoText, ServerFailure>) -> Void) {
    ask((tracks ? [["CLIENT", "TRACKING", "ON", "BCAST"]] : []) + [["INFO"]]) { [self] outcome in
      completion(
        outcome.map { replies in
          let facts: InfoText = InfoText(replies.last ?? .null)
          runID = facts["run_id"]
          evictionCount = facts.integer("evicted_keys")
          isOn = true
          return facts
        })
    }
  }

  func ask(_ commands: [[String]], _ completion: @escaping @Sendable (Result<[RESPValue], ServerFailure>) -> Void) {
    send(commands.flatMap { RESPCommand.encode($0.map { Array($0.utf8) }) }, replies: commands.count) {
      if case .success(let replies) = $0, let error = replies.first(where: \.isError)?.text {
        completion(.failure(ServerFailure(description: error)))
      } else {
        completion($0)
      }
    }
  }

  /// Replies come after the reports of all changes before the command.
  func send(_ bytes: [UInt8], replies: Int, _ completion: @escaping @Sendable (Result<[RESPValue], ServerFailure>) -> Void) {
    link.send(bytes, replies: replies, withinMilliseconds: 60_000) {
      switch $0 {
      case .success(let replies): completion(.success(replies))
      case .failure(.refused(let reason)), .failure(.notSent(let reason)), .failure(.lost(let reason)):
        completion(.failure(ServerFailure(description: reason)))
      }
    }
  }

  func checkTime(_ now: Int64) { link.checkTime(now) }

  func close() {
    link.onEnd = nil
    link.close("the way back is closed")
  }
}
