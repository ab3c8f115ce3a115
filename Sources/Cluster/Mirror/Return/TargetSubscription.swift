internal import TernEngine
internal import TernSharding

/// A connection to one server of the target after a switch, which reports the names of keys that change.
///
/// A mirror copies a node's data to another Redis or Redis Cluster, its *target*. The *switch* sends the clients to the
/// target. From then on the mirror copies changes in the opposite direction, so that the clients can return. A key that
/// changes in the target reaches the node in the first two of these steps, and the third guards the return.
///
/// 1. The target's server reports the key's name (this file), and the mirror reads the key's value from the target
///    (`ReturnPath+Values.swift`).
/// 2. The mirror stores or removes the key on the node (`Adoption.swift`). It does so only after the node's data as of
///    the switch have been saved to a file (`PersistenceDriver+Switch.swift`).
/// 3. The mirror compares each server's INFO with the values that it recorded at the switch (`SwitchRecord.swift`). A
///    difference means that the target may have lost data. The clients are then brought back only if the caller accepts
///    that loss (`ReturnAttempt.swift`).
final class TargetSubscription: @unchecked Sendable {
  /// A search for all names, as some changes were not reported.
  struct Search {
    /// A reply for an earlier search is ignored.
    let number: Int
    /// Those that are left, the present one last.
    var databases: [Int]
    var cursor = "0"
    var isAsking = false
    /// Hashes of the names that were found.
    var seen: Set<UInt64> = []

    static func hash(_ key: MirrorKey) -> UInt64 {
      key.name.withUnsafeBytes { XXH3.hash($0) } ^ UInt64(truncatingIfNeeded: key.database) &* 0x9E37_79B9_7F4A_7C15
    }
  }

  /// Only this form has the counts of commands.
  static let info: [String] = ["INFO", "all"]

  let address: ServerAddress
  let link: any ServerChannel
  /// `SwitchRecord.signs` when the server was last asked.
  var signs: [String] = []
  /// It reports every change from now on.
  private(set) var isOn = false
  var search: Search?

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
    ask((tracks ? [["CLIENT", "TRACKING", "ON", "BCAST"]] : []) + [Self.info]) { [self] outcome in
      if case .success = outcome { isOn = true }
      completion(outcome.map { InfoText($0.last ?? .null) })
    }
  }

  /// Replies come after the reports of all changes before the command. An error among them is a failure.
  func ask(_ commands: [[String]], _ completion: @escaping @Sendable (Result<[RESPValue], ServerFailure>) -> Void) {
    link.ask(commands, withinMilliseconds: 60_000) { outcome in
      if let error: String = (try? outcome.get())?.first(where: \.isError)?.text {
        return completion(.failure(ServerFailure(description: error)))
      }
      completion(outcome.mapError { ServerFailure(description: $0.reason) })
    }
  }

  func close() {
    link.onEnd = nil
    link.close("the way back is closed")
  }
}
