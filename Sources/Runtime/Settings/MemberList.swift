package import TernQuorum
package import TernReplication
internal import TernWire

/// `tern-members`: the data nodes of a quorum as `host:port`, including this one.
package struct MemberList: SpecialSetting, Equatable {
  package private(set) var names: [MemberName] = []

  package init() {}

  mutating func assign(_ arguments: [[UInt8]], _ context: AssignmentContext) throws(ConfigurationReason) {
    guard arguments.count <= MemberNames.countMax else {
      throw ConfigurationReason("more than \(MemberNames.countMax) members")
    }
    var given: [MemberName] = []
    for argument in arguments == [[]] ? [] : arguments {
      let name = try Self.checked(Directive.cString(argument))
      guard !given.contains(name) else { throw ConfigurationReason("member '\(name)' is named twice") }
      given.append(name)
    }
    names = given
  }

  /// Returns the name in lower case, since host names ignore case.
  package static func checked(_ bytes: some Collection<UInt8>) throws(ConfigurationReason) -> MemberName {
    let name = Directive.lowercased(bytes)
    guard let colon = name.lastIndex(of: ":"), colon != name.startIndex,
      let port = ConfigurationNumbers.integer(Array(name[name.index(after: colon)...].utf8)),
      (1...65535).contains(port),
      bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ",") })
    else { throw ConfigurationReason("'\(printable(Array(bytes)))' is not a member: use host:port") }
    return name
  }

  /// Checks addresses that are separated by spaces or commas. Returns the error, or nil.
  static func complaint(about text: String) -> String? {
    for word in text.split(whereSeparator: { $0 == " " || $0 == "," }) where (try? checked(word.utf8)) == nil {
      return "'\(word)' is not host:port"
    }
    return nil
  }

  var text: String { names.joined(separator: " ") }

  func lines(_ name: String, default fallback: Self) -> [RewriteLine] {
    names.isEmpty ? [] : [RewriteLine("\(name) \(text)", isForced: true)]
  }
}

extension Configuration {
  /// Why `tern-durability quorum` or `tern-votes no` is impossible with these settings; nil if it works or is not
  /// requested.
  package var quorumProblem: (name: String, reason: String)? {
    guard membership.votes || discovers else {
      return ("tern-votes", "only an instance with 'tern-join' can do without a vote")
    }
    guard ternDurability == .quorum else { return nil }
    if let problem = membershipProblem { return problem }
    guard !discovers else { return nil }
    guard !ternMembers.names.isEmpty else {
      return ("tern-members", "'tern-durability quorum' needs the list of its members (host:port each), or 'tern-join'")
    }
    guard let own = ownMember else { return ("tern-member", "'\(ternMember)' is not a member: use host:port") }
    guard ternMembers.names.contains(own) else {
      return (
        "tern-member",
        """
        this node is \(own), which 'tern-members' (\(ternMembers.text)) does not name; say which of them it is by \
        'tern-member host:port'
        """
      )
    }
    let count = ternMembers.names.count
    if ternCopies != 0, ternCopies <= count / 2 || ternCopies > count {
      return (
        "tern-copies",
        "must be more than half of the \(count) members, and not more than all: \(count / 2 + 1) to \(count)"
      )
    }
    return nil
  }

  /// The name of this node among the members; nil if it is invalid.
  package var ownMember: MemberName? {
    let name: String
    if !ternMember.isEmpty {
      name = ternMember
    } else {
      let first = bind.addresses.first.map { $0.hasPrefix("-") ? String($0.dropFirst()) : $0 } ?? "*"
      let host = replicaAnnounceIP ?? (first == "*" || first == "::*" ? "127.0.0.1" : first)
      name = "\(host):\(replicaAnnouncePort > 0 ? replicaAnnouncePort : linkPort)"
    }
    return try? MemberList.checked(Array(name.utf8))
  }

  /// Acknowledged writes are on disk.
  package var acknowledgesDisk: Bool { appendonly && appendfsync == .always }

  /// The data survive a restart.
  package var keepsData: Bool { appendonly || !savePoints.points.isEmpty }

  package var quorumMachine: QuorumConfiguration? {
    guard ternDurability == .quorum, quorumProblem == nil, let own = discovers ? membership.newID : ownMember else {
      return nil
    }
    var machine = QuorumConfiguration(
      members: discovers ? [] : ternMembers.names, own: own, copies: ternCopies == 0 ? nil : ternCopies)
    machine.adopt(self)
    return machine
  }
}
