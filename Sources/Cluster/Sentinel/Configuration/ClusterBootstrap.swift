package import TernWire

/// Decides whether a starting node leads, in a cluster with sentinels in the nodes' own processes and without
/// `tern-durability quorum`.
///
/// A Redis node that was a primary starts as a primary again. That can lose data in two ways: a primary that missed its
/// own replacement accepts writes that are lost later, and one that comes back empty empties its replicas as well. So
/// here a node asks the others before it leads:
///
/// 1. The newest configuration that any member knows (the greatest config epoch) names the primary. If that is another
///    node, it is followed.
/// 2. If it is this node, or if no member knows any and this one is the first of the list, it leads as soon as a
///    majority of the members has answered: no failover that a majority voted for can have escaped all of them.
/// 3. A node without data leads only if all members have answered and none of them has any either, which is a first
///    start. While another member has data, this one waits to be replaced in a failover.
package struct ClusterBootstrap: Hashable, Sendable {
  /// The primary's address as a sentinel knows it.
  package struct View: Hashable, Sendable {
    package var primary: ServerAddress
    package var configEpoch: UInt64
    package init(primary: ServerAddress, configEpoch: UInt64) {
      self.primary = primary
      self.configEpoch = configEpoch
    }
  }

  /// The answer of another member. Each half may be missing.
  package struct Answer: Hashable, Sendable {
    /// From its sentinel.
    package var view: View?
    /// From its node: whether it holds keys, or a history that had some.
    package var hasData: Bool?
    package init(view: View? = nil, hasData: Bool? = nil) {
      self.view = view
      self.hasData = hasData
    }
    package var isNone: Bool { view == nil && hasData == nil }
  }

  package enum Decision: Hashable, Sendable {
    case lead(String)
    case follow(ServerAddress)
    /// Neither lead nor follow; ask again soon.
    case wait(String)
  }

  package let own: ServerAddress
  package let members: [ServerAddress]
  /// The view that this node's own sentinel had saved.
  package let saved: View?
  package let hasData: Bool

  package init(own: ServerAddress, members: [ServerAddress], saved: View?, hasData: Bool) {
    self.own = own
    self.members = members
    self.saved = saved
    self.hasData = hasData
  }

  package var others: [ServerAddress] { members.filter { $0 != own } }

  /// - Parameter answers: in the order of `others`
  package func decide(_ answers: [Answer]) -> Decision {
    // If two views have the same epoch, another member's is newer than the one that was saved here.
    let newest = (answers.map(\.view) + [saved]).compactMap(\.self).reduce(nil as View?) { best, view in
      best.map {
        view.configEpoch > $0.configEpoch || view.configEpoch == $0.configEpoch && $0.primary == own && view != saved
      } ?? true
        ? view : best
    }
    guard let named = newest?.primary ?? members.first else { return .lead("it is alone") }
    guard named == own else { return .follow(named) }
    let missing = zip(others, answers).filter { $0.1.hasData == nil }.map(\.0.bracketed)
    guard hasData || others.isEmpty else {
      if let holder = zip(others, answers).first(where: { $0.1.hasData == true })?.0 {
        return .wait("this node is empty and \(holder.bracketed) is not; a failover must pass it by")
      }
      guard missing.isEmpty else {
        return .wait("this node is empty, and has no answer from \(missing.joined(separator: ", "))")
      }
      return .lead("first start, no member has data")
    }
    let count = 1 + answers.filter { $0.view != nil }.count
    let needed = members.count / 2 + 1
    guard count >= needed else {
      let silent = zip(others, answers).filter { $0.1.view == nil }.map(\.0.bracketed)
      return .wait(
        "\(count) of \(members.count) members known, \(needed) needed; no answer from \(silent.joined(separator: ", "))"
      )
    }
    return .lead(
      newest == nil ? "it is the first of the members" : "it was the primary, and no member reports a newer one")
  }
}
