/// The commands that scripts have called lately, by their spelling. This takes a third of the time of the command
/// table, which ignores case.
struct KnownCommands {
  private struct Known {
    var word: UInt64 = 0
    var count: Int = 0
    var record: UnsafeMutablePointer<CommandRecord>?
  }

  private static let bits: UInt64 = 6
  private let slots: UnsafeMutablePointer<Known> = .allocate(capacity: 1 << Int(bits))

  init() { slots.initialize(repeating: Known(), count: 1 << Int(Self.bits)) }

  func destroy() { slots.deallocate() }

  /// Like `Engine.find`. The name must be in the interpreter's memory, where eight bytes can be read at any string.
  @inline(__always)
  func find(_ arguments: UnsafePointer<ArgumentView>, _ count: Int, _ engine: Engine) -> UnsafeMutablePointer<
    CommandRecord
  >? {
    let name: ArgumentView = arguments[0]
    guard UInt(bitPattern: name.count &- 1) < 8 else { return engine.table.find(arguments, count) }
    let word: UInt64 = load8(name.bytes, 0) &<< UInt64(truncatingIfNeeded: 64 &- name.count &* 8)
    let slot: UnsafeMutablePointer<Known> =
      slots + Int(truncatingIfNeeded: ((word ^ word &>> 32) &* 0x9E37_79B9_7F4A_7C15) &>> (64 - Self.bits))
    if slot.pointee.word == word, slot.pointee.count == name.count { return slot.pointee.record }
    // A subcommand depends on the next argument, and an unknown name may be registered later.
    if let record = engine.table.find(arguments, 1), !record.pointee.hasSubcommands {
      slot.pointee = Known(word: word, count: name.count, record: record)
    }
    return engine.table.find(arguments, count)
  }
}
