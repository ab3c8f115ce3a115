package import TernQuorum
package import TernWire

/// The directives of a cluster that runs itself. Times are milliseconds.
package struct MembershipSettings: Equatable, Sendable {
  /// Who holds the elections of a quorum.
  package enum Electors: String, CaseIterable, Sendable { case auto, members, sentinels }

  package var join: JoinList = JoinList()
  package var size: Int = 3
  package var votes: Bool = true
  package var keepsSeat: Bool = true
  package var replaceAfter: Int = 10_000
  package var electors: Electors = .auto
  /// Zero: see `Configuration.electionTimeout`.
  package var electionTimeout: Int = 0
  package var forwards: Bool = true
  package var usesReadLeases: Bool = true
  /// The id for a directory that has none. The node draws it at its start.
  package var newID: MemberName = "new"

  package init() {}
}

/// `tern-join`: names and addresses, with or without a port.
package struct JoinList: SpecialSetting, Equatable {
  /// The only entry if the embedding program finds the instances.
  package static let byProgram: String = "program.invalid"

  package private(set) var entries: [String] = []

  mutating func assign(_ arguments: [[UInt8]], _ context: AssignmentContext) throws(ConfigurationReason) {
    let names: [ArraySlice<UInt8>] = arguments.flatMap {
      $0.split { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: " ") }
    }
    guard names.count <= 64 else { throw ConfigurationReason("more than 64 names") }
    guard !names.isEmpty || arguments.allSatisfy(\.isEmpty) else { throw ConfigurationReason("it names no instance") }
    entries = []
    for argument in names {
      let entry: String = Directive.lowercased(argument)
      let isHost: Bool =
        Self.address(entry, port: 1)?.host.allSatisfy { $0.isLetter || $0.isNumber || ".-_:%".contains($0) } == true
      guard isHost, MemberNames.isPlain(entry) else {
        throw ConfigurationReason("'\(printable(argument))' is not a name or an address, with or without :port")
      }
      entries.append(entry)
    }
  }

  /// - Parameter port: for entries without one
  package func addresses(port: Int) -> [ServerAddress] { entries.compactMap { Self.address($0, port: port) } }

  package static func address(_ entry: String, port: Int) -> ServerAddress? {
    let colons: Int = entry.utf8.count { $0 == UInt8(ascii: ":") }
    return ServerAddress(colons == 1 || entry.hasPrefix("[") && !entry.hasSuffix("]") ? entry : "\(entry):\(port)")
  }

  var text: String { entries.joined(separator: " ") }

  func lines(_ name: String, default fallback: Self) -> [RewriteLine] {
    entries.isEmpty ? [] : [RewriteLine("\(name) \(text)", isForced: true)]
  }
}

extension Configuration {
  /// Whether the node is part of a cluster, with or without a quorum.
  package var isMember: Bool { ternDurability == .quorum || !ternCluster.isEmpty }

  /// The members are found by `tern-join`, and known by their ids.
  package var discovers: Bool { !membership.join.entries.isEmpty }

  /// Whether there are others from whom a member can get lost data.
  package var hasFellowMembers: Bool {
    ternDurability == .quorum && (discovers ? membership.size > 1 || !membership.votes : ternMembers.names.count > 1)
  }

  /// A node whose list has only itself may be waiting to be added to another group, so it does not elect itself without
  /// `tern-cluster`.
  package var membersElect: Bool {
    guard ternDurability == .quorum, membership.electors != .sentinels else { return false }
    return discovers || membership.electors == .members
      || hasDefaultCopies && (ternMembers.names.count > 1 || !ternCluster.isEmpty)
  }

  private var hasDefaultCopies: Bool { ternCopies == 0 || ternCopies == ternMembers.names.count / 2 + 1 }

  /// The setting, or else the limit for silent connections and for a leader without a quorum. Without the setting,
  /// the time after which a silent leader is replaced is derived by `PauseRecord`, and not from this value.
  package var electionTimeout: Int { membership.electionTimeout > 0 ? max(membership.electionTimeout, 50) : 1400 }

  /// The time after which a script that keeps a cluster waiting is stopped.
  package var clusterScriptMillisecondsMax: Int {
    ternScriptTimeLimit > 0 ? min(ternScriptTimeLimit, 1 << 40) : max(10_000, electionTimeout)
  }

  /// A member that is busy for longer counts as hanging. A script reaches its own limit first, with time to be undone.
  package var busyMillisecondsMax: Int { clusterScriptMillisecondsMax + 20_000 }

  /// The port at which the others reach this node.
  package var announcedPort: Int {
    ServerAddress(ternMember)?.port ?? (replicaAnnouncePort > 0 ? replicaAnnouncePort : linkPort)
  }

  /// The host at which the others reach this node; nil: where its connections come from.
  package var announcedHost: String? {
    discovers
      ? ServerAddress(ternMember.lowercased())?.host ?? replicaAnnounceIP
      : ownMember.flatMap { ServerAddress($0)?.host }
  }

  /// The words after AUTH for other members.
  package var memberLogin: [[UInt8]]? { linkPassword.map { (masteruser.map { [$0] } ?? []) + [$0] } }

  var membershipProblem: (name: String, reason: String)? {
    if membership.electors == .members, !hasDefaultCopies {
      return ("tern-elections", "members can only elect with the default tern-copies")
    }
    guard discovers else { return nil }
    if membership.size.isMultiple(of: 2) {
      return ("tern-size", "must be odd: \(membership.size) voters survive no more than one fewer")
    }
    if ternCopies != 0 { return ("tern-copies", "with 'tern-join', a majority of the voters holds each write") }
    if membership.electors == .sentinels { return ("tern-elections", "with 'tern-join', the members elect") }
    if !ternMember.isEmpty, ownMember == nil {
      return ("tern-member", "'\(ternMember)' is not an address: use host:port")
    }
    return announcedPort > 0 ? nil : ("port", "'tern-join' needs a fixed port")
  }
}
