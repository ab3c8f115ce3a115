/// The keys that a user may access with a command that finds its keys while it runs. It can be used on any thread.
package struct KeyFilter: Sendable {
  /// For each user, those of its sets of rules.
  fileprivate let rights: [[KeyRights]]
  fileprivate let needed: KeyPermissions

  package func allows(_ key: UnsafeRawBufferPointer) -> Bool {
    rights.allSatisfy { $0.contains { $0.allows(key, needed) } }
  }

  package func allowsKeys(beginningWith prefix: [UInt8]) -> Bool {
    rights.allSatisfy { $0.contains { $0.allowsKeys(beginningWith: prefix, needed) } }
  }
}

extension Call {
  /// nil if the client may read all keys.
  package var readableKeys: KeyFilter? { keyFilter(.read) }
  /// nil if the client may change all keys.
  package var writableKeys: KeyFilter? { keyFilter(.write) }

  /// Only the sets of rules that allow the command count.
  private func keyFilter(_ needed: KeyPermissions) -> KeyFilter? {
    guard session.user?.isRestricted == true || session.secondUser != nil,
      session.gates.isDisjoint(with: [.primaryLink, .loader])
    else {
      return nil
    }
    let rights: [[KeyRights]] = users.map {
      $0.rights.all.filter { $0.commands.allows(command, arguments, count) }.map(\.keys)
    }
    return rights.allSatisfy { $0.contains { $0.allowsEveryKey(needed) } }
      ? nil : KeyFilter(rights: rights, needed: needed)
  }
}
