/// The ways in which real clients and sockets are untidy. A trial has all of them; omit some to see a fault that
/// another one masks.
package struct Untidiness: OptionSet, Sendable {
  package let rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// Byte streams are cut anywhere.
  package static let fragments: Untidiness = Untidiness(rawValue: 1 << 0)
  /// Requests are sent without waiting for replies.
  package static let pipelines: Untidiness = Untidiness(rawValue: 1 << 1)
  /// WATCH, MULTI and EXEC.
  package static let transactions: Untidiness = Untidiness(rawValue: 1 << 2)
  /// SELECT.
  package static let databases: Untidiness = Untidiness(rawValue: 1 << 3)
  /// BLPOP, in pipelines and by workers.
  package static let blocking: Untidiness = Untidiness(rawValue: 1 << 4)
  /// A SCAN moves between members.
  package static let scans: Untidiness = Untidiness(rawValue: 1 << 5)
  /// Connections between nodes deliver seconds late, even after the sender has closed them.
  package static let delays: Untidiness = Untidiness(rawValue: 1 << 6)
  /// Connections between nodes fall silent for good, and their close never arrives.
  package static let drops: Untidiness = Untidiness(rawValue: 1 << 7)
  package static let all: Untidiness = Untidiness(rawValue: .max)

  /// For the command line.
  package static let names: KeyValuePairs<String, Untidiness> = [
    "fragments": .fragments, "pipelines": .pipelines, "transactions": .transactions, "databases": .databases,
    "blocking": .blocking,
    "scans": .scans, "delays": .delays, "drops": .drops, "all": .all,
  ]
}
