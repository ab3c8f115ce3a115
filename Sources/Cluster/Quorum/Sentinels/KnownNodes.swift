package import TernWire

/// The last known addresses of a group's nodes. Sentinels tell them to each member, which stores them. A sentinel that
/// has lost its state can then find all nodes from any one of them.
package struct KnownNodes: Hashable, Sendable, CustomStringConvertible {
  package struct Entry: Hashable, Sendable {
    /// A member id, `KnownNodes.plain` or `KnownNodes.unknown`.
    package let name: MemberName
    package let address: ServerAddress

    package init(name: MemberName, address: ServerAddress) {
      self.name = name
      self.address = address
    }
  }

  /// Stands for a node that takes no part in the quorum.
  package static let plain: MemberName = "-"
  /// Stands for a node that has not answered the sentinel.
  package static let unknown: MemberName = "?"
  private static let countMax: Int = 2 * MemberNames.countMax

  package private(set) var entries: [Entry]

  package init(_ entries: [Entry] = []) { self.entries = Array(entries.prefix(Self.countMax)) }

  /// Parses a `description`, and leaves out malformed entries.
  package init(text: some StringProtocol) {
    self.init(
      text.split(separator: ",").compactMap { word in
        let parts: [String] = word.split(separator: "@").map { String($0) }
        guard parts.count == 2, MemberNames.isPlain(parts[1]), let address = ServerAddress(parts[1]) else { return nil }
        let isName: Bool = MemberNames.isID(parts[0]) || parts[0] == Self.plain || parts[0] == Self.unknown
        return isName ? Entry(name: parts[0], address: address) : nil
      })
  }

  /// `<name>@<host>:<port>,…`
  package var description: String { entries.map { "\($0.name)@\($0.address)" }.joined(separator: ",") }

  package func address(of name: MemberName) -> ServerAddress? { entries.first { $0.name == name }?.address }

  /// The address of a member for people to read, or its id if the address is unknown.
  package func describe(_ name: MemberName) -> String { address(of: name)?.description ?? name }

  /// Returns these entries, updated by a sentinel's list. An entry that the list neither repeats nor contradicts stays
  /// if the sentinel has not reached its address, or if it is one of `members`.
  package func updated(by list: KnownNodes, members: [MemberName]) -> KnownNodes {
    let named: [Entry] = list.entries.filter { MemberNames.isID($0.name) }
    let kept: [Entry] = entries.filter { old in
      guard !named.contains(where: { $0.name == old.name }) else { return false }
      guard let new: Entry = list.entries.first(where: { $0.address == old.address }) else {
        return members.contains(old.name)
      }
      return new.name == Self.unknown
    }
    return KnownNodes((named + kept).sorted { ($0.name, $0.address.description) < ($1.name, $1.address.description) })
  }
}
