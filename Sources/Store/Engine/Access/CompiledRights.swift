/// A user's own rules, compiled so that checking a request costs next to nothing: a byte for each command, and the
/// first prefixes of the user's key patterns.
///
/// This can only confirm that a call is allowed. All other calls need `User.denial`, which checks all rules and knows
/// the reason.
///
/// ```
/// 4 × 4 slots of 32 bytes     four for each set of required permissions: a prefix's length plus 1,
///                             then its bytes; 0 ends the four
/// 1 byte for each command     unknown │ allowed │ keyed + the permissions that its only key needs
/// ```
///
/// Sessions have a plain pointer to it, so that requests do no reference counting. It lives as long as the user, which
/// sessions retain.
struct CompiledRights {
  private static let slots = 4
  private static let slotBytes = 32
  private static let prefixesBytes = 4 * slots * slotBytes

  private enum Verdict {
    static let unknown: UInt8 = 0
    static let allowed: UInt8 = 1
    static let keyed: UInt8 = 4
  }

  private let memory: UnsafeMutableRawPointer

  init(_ rules: AccessRules, _ table: CommandTable) {
    memory = .allocate(byteCount: Self.prefixesBytes + table.capacity, alignment: 8)
    update(rules, table)
  }

  func destroy() { memory.deallocate() }

  func update(_ rules: AccessRules, _ table: CommandTable) {
    memory.initializeMemory(as: UInt8.self, repeating: 0, count: Self.prefixesBytes + table.capacity)
    for needed in 0..<4 {
      let prefixes = rules.keys.prefixes(KeyPermissions(rawValue: UInt8(needed))).lazy.filter {
        $0.count < Self.slotBytes
      }
      for (i, prefix) in prefixes.prefix(Self.slots).enumerated() {
        let slot = slot(needed, i)
        slot.storeBytes(of: UInt8(prefix.count + 1), as: UInt8.self)
        prefix.withUnsafeBytes { UnsafeMutableRawBufferPointer(start: slot + 1, count: $0.count).copyMemory(from: $0) }
      }
    }
    for i in 0..<table.records.count {
      (memory + (Self.prefixesBytes + i)).storeBytes(of: Self.verdict(rules, table.storage + i), as: UInt8.self)
    }
  }

  private static func verdict(_ rules: AccessRules, _ record: UnsafeMutablePointer<CommandRecord>) -> UInt8 {
    let isAllowed = record.pointee.flags.contains(.noAuth) || rules.commands.contains(record.pointee.id)
    guard isAllowed, rules.channels.allowsAll || !record.pointee.flags.contains(.pubsub) else { return Verdict.unknown }
    if rules.keys.allowsAll || !record.pointee.touchesKeys { return Verdict.allowed }
    if let only = record.pointee.onlyKey { return Verdict.keyed + only.permissions.rawValue }
    // The permissions that SET needs depend on its options. All of them are certainly enough.
    return record.pointee.changedKey == nil ? Verdict.unknown : Verdict.keyed + KeyPermissions.all.rawValue
  }

  @inline(__always)
  private func slot(_ needed: Int, _ i: Int) -> UnsafeMutableRawPointer {
    memory + (needed &* Self.slots &+ i) &* Self.slotBytes
  }

  /// Whether the rules certainly allow the call. The number of arguments must have been checked.
  @inline(__always)
  func allow(_ record: UnsafeMutablePointer<CommandRecord>, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> Bool
  {
    let verdict = memory.load(fromByteOffset: Self.prefixesBytes &+ record.pointee.id, as: UInt8.self)
    if verdict < Verdict.keyed { return verdict == Verdict.allowed }
    guard let index = record.pointee.onlyKey?.index ?? record.pointee.changedKey?.index(count) else { return false }
    return allowKey(arguments[index], Int(verdict &- Verdict.keyed))
  }

  @inline(__always)
  private func allowKey(_ key: ArgumentView, _ needed: Int) -> Bool {
    // As in `Glob`, where a star does not match an empty text.
    if key.count == 0 { return false }
    for i in 0..<Self.slots {
      let slot = slot(needed, i)
      let count = Int(slot.load(as: UInt8.self)) &- 1
      if count < 0 { return false }
      if count <= key.count, bytesEqual(slot + 1, key.bytes, count) { return true }
    }
    return false
  }
}
