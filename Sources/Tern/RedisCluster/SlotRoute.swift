internal import TernEngine

/// Where commands are sent.
enum SlotRoute {
  case slot(Int)
  /// No keys: any server can answer.
  case anywhere
  /// The command concerns all keys, such as `DBSIZE` and `FLUSHALL`, or all servers, such as `SCRIPT LOAD`.
  case everywhere(Summary)

  /// How the replies of all servers become one.
  enum Summary {
    case sum, least
    /// Lists become one list.
    case joined
    /// Each element is 1 if it is on all servers.
    case all
    /// Any reply that is not null.
    case found
    /// One server has to succeed.
    case one
    /// All servers have to succeed.
    case last
    /// `SCAN` goes through one server after the other.
    case pages
  }

  /// - Throws: ``TernError/Code/severalSlots``.
  init(_ commands: [KeyspaceRequest], in table: CommandTable) throws(TernError) {
    var first: (key: [UInt8], slot: Int)?
    var summary: Summary?
    for command in commands {
      let (keys, spec) = command.keys(in: table)
      for key in keys {
        let slot = HashSlot.of(key)
        guard let known = first else {
          first = (key, slot)
          continue
        }
        if known.slot != slot { throw .severalSlots(known.key, key) }
      }
      if keys.isEmpty, let spec { summary = summary ?? Summary(command.name, spec.tips.map { "\($0)" }) }
    }
    if let summary { self = .everywhere(summary) } else { self = first.map { .slot($0.slot) } ?? .anywhere }
  }
}

extension SlotRoute.Summary {
  /// Nil: one server can answer.
  ///
  /// - Parameter tips: as `COMMAND INFO` returns them. Source: https://valkey.io/topics/command-tips/
  init?(_ command: String, _ tips: [String]) {
    if command == "SCAN" {
      self = .pages
      return
    }
    guard tips.contains("request_policy:all_shards") || tips.contains("request_policy:all_nodes") else { return nil }
    switch tips.first(where: { $0.hasPrefix("response_policy:") })?.dropFirst("response_policy:".count) {
    case "agg_sum": self = .sum
    case "agg_min": self = .least
    case "agg_logical_and": self = .all
    case "one_succeeded": self = .one
    case "all_succeeded": self = .last
    case nil: self = .joined
    default:
      // The others are figures of one server, such as INFO.
      guard command == "RANDOMKEY" else { return nil }
      self = .found
    }
  }

  func reply(_ replies: [Reply]) -> Reply {
    switch self {
    case .sum: .integer(replies.reduce(0) { $0 &+ ($1.integer ?? 0) })
    case .least: .integer(replies.compactMap(\.integer).min() ?? 0)
    case .joined: .array(replies.flatMap { $0.elements ?? [] })
    case .all:
      .array(
        (replies.first?.elements ?? []).indices.map { i in .integer(replies.allSatisfy { $0[i].integer == 1 } ? 1 : 0) }
      )
    case .found: replies.shuffled().first { !$0.isNull } ?? .null
    case .one, .last, .pages: replies.last ?? .null
    }
  }
}

extension KeyspaceRequest {
  /// The keys among the arguments.
  func keys(in table: CommandTable) -> (keys: [[UInt8]], spec: CommandSpec?) {
    withViews { views in
      guard let spec = (try? table.hostCommand(views))?.pointee.spec, let first = views.baseAddress else {
        return ([], nil)
      }
      return (KeyReference.find(spec, first, views.count).map { Array(views[$0.index].buffer) }, spec)
    }
  }
}

extension TernError {
  static func severalSlots(_ first: [UInt8], _ second: [UInt8]) -> TernError {
    let isAboutRecords: Bool = [first, second].contains {
      $0.starts(with: "{~".utf8) || $0.starts(with: "tern:ids:".utf8)
    }
    let advice: String =
      isAboutRecords
      ? "put them into one Partition, and give their types a partition key"
      : "give them the same hash tag, as in '{tag}:name'"
    return TernError(
      .severalSlots,
      "the keys '\(printable(first))' and '\(printable(second))' are in different slots of a Redis Cluster: \(advice)")
  }
}
