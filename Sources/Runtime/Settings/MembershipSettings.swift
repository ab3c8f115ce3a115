package import TernQuorum
package import TernReplication
package import TernWire

/// The directives of a cluster that runs itself. Times are milliseconds.
package struct MembershipSettings: Equatable, Sendable {
  package var join: JoinList = JoinList()
  package var size: Int = 3
  package var votes: Bool = true
  package var keepsSeat: Bool = true
  package var replaceAfter: Int = 10_000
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
  /// Whether the node is part of a cluster, whose members are found by `tern-join`, and known by their ids.
  package var isMember: Bool { !membership.join.entries.isEmpty }

  /// Whether there are others from whom a member can get lost data.
  package var hasFellowMembers: Bool { isMember && (membership.size > 1 || !membership.votes) }

  /// Acknowledged writes are on disk.
  package var acknowledgesDisk: Bool { appendonly && appendfsync == .always }

  /// The data survive a restart.
  package var keepsData: Bool { appendonly || !savePoints.points.isEmpty }

  package var quorumMachine: QuorumConfiguration? {
    guard isMember, membershipProblem == nil else { return nil }
    var machine = QuorumConfiguration(own: membership.newID)
    machine.adopt(self)
    return machine
  }

  /// The members of a directory that release 0.7 has made for a fixed list, which only the configuration contained.
  ///
  /// If `tern-join` omitted former members, the listed ones would be the only voters, and could elect a leader that
  /// lacks acknowledged writes. So this is empty unless a stated `tern-size` confirms the number of entries. The two
  /// differ by one if the list had an even length.
  package var formerMembers: [MemberName] {
    let names: [MemberName] = membership.join.addresses(port: announcedPort).map(\.bracketed)
    let isList: Bool = Set(names).count == names.count && names.count <= MemberNames.countMax
    return isList && states("tern-size") && abs(names.count - membership.size) <= 1 ? names : []
  }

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
  package var announcedHost: String? { ServerAddress(ternMember.lowercased())?.host ?? replicaAnnounceIP }

  /// The words after AUTH for other members.
  package var memberLogin: [[UInt8]]? { linkPassword.map { (masteruser.map { [$0] } ?? []) + [$0] } }

  /// Why the node cannot be a member with these settings; nil if it can, or is not meant to be one.
  package var membershipProblem: (name: String, reason: String)? {
    guard isMember else {
      if !membership.votes { return ("tern-votes", "only an instance with 'tern-join' can do without a vote") }
      guard ternDurability == .quorum else { return nil }
      return (
        "tern-durability", "'quorum' needs 'tern-join'. With sentinels, delete this line: they form a quorum anyway"
      )
    }
    if membership.size.isMultiple(of: 2) {
      return ("tern-size", "must be odd: \(membership.size) voters survive no more than one fewer")
    }
    if !ternMember.isEmpty, ownMember == nil {
      return ("tern-member", "'\(ternMember)' is not an address: use host:port")
    }
    return announcedPort > 0 ? nil : ("port", "'tern-join' needs a fixed port")
  }
}
